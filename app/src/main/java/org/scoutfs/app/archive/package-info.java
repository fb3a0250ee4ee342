/**
 * {@code scoutfs archive} with its subcommands. They parse and print, and {@link org.scoutfs.archive} does the work.
 * What users ask of the agent without root is in {@code org.scoutfs.app.requests}.
 *
 * <p>A command finds its stores through one of three classes. {@code ArchiveTarget} opens a mounted volume with the
 * stores that it knows, or with those after {@code --store}. {@code StoresOrVolume} serves the commands that also work
 * without a mount, such as {@code restore}. {@code VolumeStores} serves those that change the stores and settings.
 */
@NullMarked
package org.scoutfs.app.archive;

import org.jspecify.annotations.NullMarked;

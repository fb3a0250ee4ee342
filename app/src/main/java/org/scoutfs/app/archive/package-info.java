/**
 * The command {@code scoutfs archive} and its subcommands. They parse arguments and print results, while
 * {@link org.scoutfs.archive} does the work. The requests that users make of the agent without root are in
 * {@code org.scoutfs.app.usercommands}.
 *
 * <p>A command finds its stores through one of three classes. {@code ArchiveTarget} opens a mounted volume with the
 * stores that it knows, or with those given by {@code --store}. {@code StoresOrVolume} serves the commands that also
 * work without a mount, such as {@code restore}. {@code VolumeStores} serves the commands that change the stores and
 * settings.
 */
@NullMarked
package org.scoutfs.app.archive;

import org.jspecify.annotations.NullMarked;

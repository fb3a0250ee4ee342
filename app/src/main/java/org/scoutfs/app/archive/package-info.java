/**
 * The command {@code scoutfs archive} and its subcommands. They parse arguments and print results, while
 * {@link org.scoutfs.archive} does the work. The requests that users make of the agent without root are in
 * {@code org.scoutfs.app.usercommands}.
 *
 * <p>{@code ArchiveTarget} is the options {@code -p} and {@code --store}. It finds the volume, also from the operands,
 * and opens its stores or the named ones. {@code VolumeStores} serves the commands that change the stores and settings.
 */
@NullMarked
package org.scoutfs.app.archive;

import org.jspecify.annotations.NullMarked;

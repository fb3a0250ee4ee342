/**
 * What an agent knows about a shortage of space on the data device (docs/dev/archive-store.md#space).
 *
 * <p>Mounts and agents communicate through marks of the root directory, which {@code SpaceMarks} reads and writes.
 * {@code Pressure} holds what was last read, for the threads that archive, release and stage. It also collects how much
 * room this agent's own staging needs.
 */
@NullMarked
package org.scoutfs.archive.space;

import org.jspecify.annotations.NullMarked;

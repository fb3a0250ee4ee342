/**
 * What an agent knows of the lack of space on the data device (docs/dev/archive-store.md#space).
 *
 * <p>Mounts and agents meet in marks of the root directory, which {@code SpaceMarks} reads. {@code Pressure} has what
 * was read last, for the threads that archive, release and stage. It also gathers the room that this agent's own
 * staging lacks.
 */
@NullMarked
package org.scoutfs.archive.space;

import org.jspecify.annotations.NullMarked;

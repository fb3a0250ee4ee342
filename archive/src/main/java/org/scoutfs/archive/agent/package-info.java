/**
 * The archive agent, {@code scoutfs archive run}. It works in sessions. A session lasts until the mount ends, the
 * settings of the volume change, or a missing store comes back.
 *
 * <p>All long-running work runs as tasks in {@code SessionThreads.loop}. Each store has its own tasks and threads
 * ({@code StoreTasks}), so a store that hangs blocks only its own work. Releasing and staging serve all stores, and
 * reach them only through calls that time out. The code for stores with tape drives is behind {@code Devices}.
 * {@code SpaceWork} tracks the demand for free space, and the other tasks speed up while there is such a demand.
 */
@NullMarked
package org.scoutfs.archive.agent;

import org.jspecify.annotations.NullMarked;

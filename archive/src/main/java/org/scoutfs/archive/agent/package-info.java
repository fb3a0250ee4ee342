/**
 * The agent, {@code scoutfs archive run}. It works in sessions: one lasts until the mount ends, the settings of the
 * volume change, or a store that was missing is back.
 *
 * <p>All lasting work is a task in the one loop of {@code SessionThreads}. Each store has tasks and threads of its own
 * ({@code StoreTasks}), so a store that hangs stops only these. Releasing and staging work for all stores, and reach
 * them only through calls that time out. What is special to stores with drives is behind {@code Devices}.
 * {@code SpaceWork} follows the demand for space, which hurries all the others.
 */
@NullMarked
package org.scoutfs.archive.agent;

import org.jspecify.annotations.NullMarked;

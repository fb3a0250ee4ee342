/**
 * {@code scoutfs mount} and {@code scoutfs umount}: the daemon that holds one mount, and the commands that start and
 * end it (spec/interfaces/mounting.md).
 *
 * <p>{@link org.scoutfs.app.mount.MountCommand} runs either as the daemon itself ({@code -f}) or starts one and waits
 * for its word on a pipe: {@code ready} or {@code failed}.
 *
 * <p>A mount can outlive its daemon (spec/fuse/restarts.md). Begin at {@code Successor.takeOver}, which has the steps
 * of the new daemon in their order. {@code RestartCoordinator} is the old daemon's part, and {@code Guardian} starts
 * the new one after a crash.
 *
 * <p>The daemon that leads has the metadata read once a month: see {@link org.scoutfs.app.mount.LeaderScrub}.
 */
@NullMarked
package org.scoutfs.app.mount;

import org.jspecify.annotations.NullMarked;

/**
 * {@code scoutfs top}: what happens in the mounts of this host, and in their clusters as far as one host can know it.
 *
 * <pre>
 *   MountReader ── Activity   what a daemon says: sums since somebody began to ask, and who waits now
 *                  │
 *                Period      what a mount did between two polls
 *                  │
 *          TopText, PeriodRow     for people, for programs
 *                  │
 *              Terminal      keys, size, and its state as it was at the end
 * </pre>
 *
 * <p>Daemons collect for it only while they are asked. Of other hosts one sees what they write to the metadata device,
 * and what the leader knows of their cluster locks: the protocol has no question for more.
 */
@NullMarked
package org.scoutfs.app.top;

import org.jspecify.annotations.NullMarked;

/**
 * Releasing: files whose copies are durable and sound give up their space on the data device.
 *
 * <p>{@code OnlineFiles}, {@code ReleaseRequests} and {@code NamedReleases} find candidates, and on a volume of format
 * version 1 {@code ReleaseWalk} and {@code AgedFiles} do. All of them go through the one {@code Releaser}, and each
 * file through the one {@code CopyCheck}. So do the {@code ReadParts} of files that programs are reading.
 */
@NullMarked
package org.scoutfs.archive.release;

import org.jspecify.annotations.NullMarked;

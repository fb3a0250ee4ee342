/**
 * Releasing: frees the space on the data device of files whose copies are durable and sound.
 *
 * <p>{@code OnlineFiles}, {@code ReleaseRequests} and {@code NamedReleases} find the candidates. Every release goes
 * through {@code Releaser}, and every file must have enough {@code LastingCopies} and pass {@code CopyCheck}. The same
 * holds for the {@code ReadParts} of files that programs are still reading.
 */
@NullMarked
package org.scoutfs.archive.release;

import org.jspecify.annotations.NullMarked;

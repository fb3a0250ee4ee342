/**
 * Releasing: frees the space on the data device of files whose copies are durable and sound.
 *
 * <p>{@code OnlineFiles}, {@code ReleaseRequests} and {@code NamedReleases} find the candidates. Every release goes
 * through {@code Releaser}, and every file must have enough {@code LastingCopies} and pass {@code CopyCheck}. The same
 * holds for the {@code ReadParts} of files that programs are still reading.
 *
 * <p>A {@code CopyCheck} covers a batch of files, and gives a finding for each copy. {@code CheckResults} reports the
 * findings in the turn of each file. A file is freed only if each of its copies has the finding that it is safe, or if
 * an administrator has named a file that differs from its sound copies.
 */
@NullMarked
package org.scoutfs.archive.release;

import org.jspecify.annotations.NullMarked;

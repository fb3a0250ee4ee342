/**
 * What a file has in the stores, and what it still needs. Archiving, releasing, {@code state}, {@code explain} and
 * {@code status} all decide by one {@link org.scoutfs.archive.files.FileStatus}, so they cannot disagree.
 */
@NullMarked
package org.scoutfs.archive.files;

import org.jspecify.annotations.NullMarked;

/**
 * Which copies a file has in the stores, and which it still needs. Archiving, releasing, and the commands
 * {@code state}, {@code explain} and {@code status} all use {@link org.scoutfs.archive.files.FileStatus}, so they
 * cannot disagree.
 */
@NullMarked
package org.scoutfs.archive.files;

import org.jspecify.annotations.NullMarked;

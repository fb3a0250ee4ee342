/**
 * The writer of a tape store. Files wait in a queue until a batch is due, and count as archived when the drive has
 * confirmed that they are on tape. This package also decides when the catalog is written to tape.
 */
@NullMarked
package org.scoutfs.archive.tape.write;

import org.jspecify.annotations.NullMarked;

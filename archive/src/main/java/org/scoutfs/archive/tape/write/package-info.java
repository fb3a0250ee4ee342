/**
 * The writer of a tape store: files wait in a queue until a batch is due, and are confirmed when the drive has them on
 * tape. The catalog goes to tape, too.
 */
@NullMarked
package org.scoutfs.archive.tape.write;

import org.jspecify.annotations.NullMarked;

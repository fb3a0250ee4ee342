/**
 * A tape store at its drives: {@link org.scoutfs.archive.tape.drives.CartridgeWriter} appends and records,
 * {@link org.scoutfs.archive.tape.drives.CartridgeReader} reads, and {@link org.scoutfs.archive.tape.drives.Libraries}
 * are those of one process. docs/dev/tape-store.md describes the whole.
 */
@NullMarked
package org.scoutfs.archive.tape.drives;

import org.jspecify.annotations.NullMarked;

/**
 * Writes and reads the cartridges of a tape store. {@link org.scoutfs.archive.tape.drives.CartridgeWriter} appends and
 * records tar files, {@link org.scoutfs.archive.tape.drives.CartridgeReader} reads them, and
 * {@link org.scoutfs.archive.tape.drives.Libraries} holds the tape libraries that one process uses. See
 * docs/dev/tape-store.md.
 */
@NullMarked
package org.scoutfs.archive.tape.drives;

import org.jspecify.annotations.NullMarked;

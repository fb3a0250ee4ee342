/**
 * A tape store at its drives: {@link org.scoutfs.archive.tape.CartridgeWriter} appends and records,
 * {@link org.scoutfs.archive.tape.CartridgeReader} reads, and {@link org.scoutfs.archive.tape.Libraries} are those of
 * one process. docs/dev/tape-store.md describes the whole.
 */
@NullMarked
package org.scoutfs.archive.tape;

import org.jspecify.annotations.NullMarked;

/**
 * Lets a tape store survive the loss of its warm place. {@link org.scoutfs.archive.tape.rebuild.CatalogOnTape} writes
 * to the cartridges what their indexes do not contain, and {@link org.scoutfs.archive.tape.rebuild.Rebuild} recreates
 * the warm place from both. docs/dev/tape-store.md has the formats.
 */
@NullMarked
package org.scoutfs.archive.tape.rebuild;

import org.jspecify.annotations.NullMarked;

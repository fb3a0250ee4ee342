/**
 * A tape store without its warm place: {@link org.scoutfs.archive.tape.rebuild.CatalogOnTape} puts on the cartridges
 * what their indexes do not have, and a {@link org.scoutfs.archive.tape.rebuild.Rebuild} makes the warm place anew from
 * both. docs/dev/tape-store.md has the formats.
 */
@NullMarked
package org.scoutfs.archive.tape.rebuild;

import org.jspecify.annotations.NullMarked;

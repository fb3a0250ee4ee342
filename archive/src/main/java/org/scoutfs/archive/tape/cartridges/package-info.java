/**
 * The control data of a tape store, below {@code tape/} in its warm place: which cartridges the store has, what is on
 * them, and where the pieces of each copy are. Everything except the settings can be rebuilt from the cartridges. No
 * class here uses a drive; docs/dev/tape-store.md has the formats.
 */
@NullMarked
package org.scoutfs.archive.tape.cartridges;

import org.jspecify.annotations.NullMarked;

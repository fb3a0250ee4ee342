/**
 * The control data of a tape store, below {@code tape/} in its warm place: which cartridges it has, what is on them,
 * and where the pieces of each copy are. All of it but the settings can be made anew from the cartridges. Nothing here
 * touches a drive; docs/dev/tape-store.md has the formats.
 */
@NullMarked
package org.scoutfs.archive.tape.cartridges;

import org.jspecify.annotations.NullMarked;

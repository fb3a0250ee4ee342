/** Pruning: what neither the volume nor a kept state of the catalog needs is removed from a store. */
@NullMarked
package org.scoutfs.archive.prune;

import org.jspecify.annotations.NullMarked;

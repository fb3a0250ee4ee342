/** Restoring: a state of the catalog becomes a volume, or a tree of files. */
@NullMarked
package org.scoutfs.archive.restore;

import org.jspecify.annotations.NullMarked;

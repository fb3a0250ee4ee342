/** Archiving: changed files are copied into a store, and get their records. */
@NullMarked
package org.scoutfs.archive.copy;

import org.jspecify.annotations.NullMarked;

/**
 * A tape store seen as any other store: its copies are objects with tables of checksums, which need a drive to be read.
 */
@NullMarked
package org.scoutfs.archive.tape.layout;

import org.jspecify.annotations.NullMarked;

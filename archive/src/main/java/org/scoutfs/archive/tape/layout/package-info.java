/**
 * Makes a tape store look like any other store: its copies appear as objects with tables of checksums, though reading
 * their contents needs a drive.
 */
@NullMarked
package org.scoutfs.archive.tape.layout;

import org.jspecify.annotations.NullMarked;

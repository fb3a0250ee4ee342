/**
 * A model of LTO drives and a library, which answers SCSI commands. The tests use it in memory, and
 * {@link org.scoutfs.tape.sim.LibraryFolder} keeps it in a folder for trying tape without hardware. See
 * docs/dev/cartridges.md.
 */
@NullMarked
package org.scoutfs.tape.sim;

import org.jspecify.annotations.NullMarked;

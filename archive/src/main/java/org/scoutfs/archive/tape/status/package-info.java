/** The status of the drives, cartridges and copies of a tape store, for commands on any host. */
@NullMarked
package org.scoutfs.archive.tape.status;

import org.jspecify.annotations.NullMarked;

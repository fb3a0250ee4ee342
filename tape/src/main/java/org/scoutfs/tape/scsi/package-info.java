/**
 * How a command gets to a SCSI device and its answer back, and nothing about what commands mean.
 *
 * <p>{@link org.scoutfs.tape.scsi.ScsiDevice} is the only way to a device, so tests put simulated and emulated devices
 * under all other code. See docs/dev/tape.md.
 */
@NullMarked
package org.scoutfs.tape.scsi;

import org.jspecify.annotations.NullMarked;

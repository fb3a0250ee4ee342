/**
 * Carries commands to a SCSI device and answers back, without knowing what the commands mean.
 *
 * <p>{@link org.scoutfs.tape.scsi.ScsiDevice} is the only way to reach a device, so tests can run all other code on
 * simulated and emulated devices. See docs/dev/tape.md.
 */
@NullMarked
package org.scoutfs.tape.scsi;

import org.jspecify.annotations.NullMarked;

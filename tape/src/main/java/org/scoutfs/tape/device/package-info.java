/**
 * Tape drives (SSC) and changers (SMC): what their commands and answers mean. Knows nothing of what is on a cartridge.
 *
 * <p>A command is sent again only if the device has said that it did not begin it. All failures are
 * {@link org.scoutfs.tape.device.TapeException}s. One thread at a time may use a drive or a changer. See
 * docs/dev/tape.md.
 */
@NullMarked
package org.scoutfs.tape.device;

import org.jspecify.annotations.NullMarked;

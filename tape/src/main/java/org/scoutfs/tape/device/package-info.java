/**
 * Sends commands to tape drives (SSC) and changers (SMC), and interprets their answers. This package knows nothing
 * about the contents of a cartridge.
 *
 * <p>A command is sent again only if the device has said that it did not begin it. All failures are
 * {@link org.scoutfs.tape.device.TapeException}s. One thread at a time may use a drive or a changer. See
 * docs/dev/tape.md.
 */
@NullMarked
package org.scoutfs.tape.device;

import org.jspecify.annotations.NullMarked;

/**
 * The format of a cartridge, and how files are written to it and read back. The format is described in
 * {@code docs/dev/cartridges.md}; {@link org.scoutfs.tape.cartridge.Cartridge} is the entry point.
 *
 * <ul>
 *   <li>Unless labelling is forced, a cartridge is written only if it was proved blank, or has the label of the
 *       caller's store.
 *   <li>A tar file is confirmed only after a synchronous filemark that follows it has succeeded.
 *   <li>Appending overwrites no tape file that has its filemark. Each confirmed tar file has one.
 *   <li>After any failure of the drive, nothing more is written until label and position have been checked again.
 *   <li>No byte of a member reaches a reader before the SHA-256 of its part has been verified.
 * </ul>
 *
 * <p>One thread uses a cartridge. An appender adds two threads of its own: one hashes and one writes.
 */
@NullMarked
package org.scoutfs.tape.cartridge;

import org.jspecify.annotations.NullMarked;

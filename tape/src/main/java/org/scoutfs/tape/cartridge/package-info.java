/**
 * What is on a cartridge, and how it gets there and back. The format is in {@code docs/dev/cartridges.md};
 * {@link org.scoutfs.tape.cartridge.Cartridge} is the entry.
 *
 * <ul>
 *   <li>Only a cartridge that was proved blank, or has the label of the caller's store, is written.
 *   <li>An archive is confirmed only after a synchronous filemark behind it has succeeded.
 *   <li>Appending overwrites no tape file that has its filemark. Each confirmed archive has one.
 *   <li>After any failure of the drive nothing more is written until label and position were checked again.
 *   <li>No byte of a member reaches a reader before the SHA-256 of its part was compared.
 * </ul>
 *
 * <p>One thread uses a cartridge. An appender adds two of its own, one that hashes and one that writes.
 */
@NullMarked
package org.scoutfs.tape.cartridge;

import org.jspecify.annotations.NullMarked;

/**
 * Gets cartridges into drives, by a robot or by an operator. See docs/dev/tape.md.
 *
 * <p>A {@code Bay} is one drive. {@code Bays} has the only lock, which is never held during a command or a call of the
 * user's code. A thread sends commands to a drive only while it has claimed the drive's bay, and to the changer only
 * during its turn at the robot. It claims bays before it takes that turn. The thread that mounts a cartridge also loads
 * it; the library's own thread polls and empties drives.
 */
@NullMarked
package org.scoutfs.tape.library;

import org.jspecify.annotations.NullMarked;

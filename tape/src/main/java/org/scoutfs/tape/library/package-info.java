/**
 * Gets cartridges into drives, by a robot or by an operator. See docs/dev/tape.md.
 *
 * <p>{@code Bays} has the one lock, which is never held during a command or a call of the user's code. A thread sends
 * commands to a drive only while it has claimed its bay, and to the changer only during its turn at the robot. It
 * claims bays first. Loading is done by the thread that mounts; the library's own thread polls and empties drives.
 */
@NullMarked
package org.scoutfs.tape.library;

import org.jspecify.annotations.NullMarked;

/**
 * Numbers and structures of the private ioctls (spec/interfaces/ioctls.md), on floor 12. {@code fuse.ioctl} answers
 * them, {@code common.ioctl} sends them. Nothing here has state or makes a system call.
 */
@NullMarked
package org.scoutfs.ioctl;

import org.jspecify.annotations.NullMarked;

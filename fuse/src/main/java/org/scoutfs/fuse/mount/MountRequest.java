package org.scoutfs.fuse.mount;

/**
 * What mount(2) is asked for.
 *
 * @param source shown as the device
 * @param blockDevice whether the mount is to be one of a block device, which {@code source} is
 * @param flags MS_ flags
 * @param allowOther other users than the one who mounts may look inside
 * @param viaHelper mount with fusermount3 even as root
 * @param labels for the kernel's security module, comma separated
 */
public record MountRequest(
        String source, boolean blockDevice, long flags, boolean allowOther, boolean viaHelper, String labels) {}

package org.scoutfs.app.locks;

import org.jspecify.annotations.Nullable;

/**
 * The part of a volume whose locks are wanted, and where this host has it. Paths are users' text.
 *
 * @param inVolume its path from the root of the volume, with a slash in front; empty for all of it
 * @param onHost its path here
 * @param ino its inode, which may have further names; 0 for all of the volume
 */
record Subtree(String inVolume, String onHost, long ino) {
    static Subtree all(String mountPoint) {
        return new Subtree("", mountPoint, 0);
    }

    boolean isAll() {
        return inVolume.isEmpty();
    }

    /**
     * The path of an inode on this host; null if it is not known to be in this part.
     *
     * @param path in the volume; without a slash in front if it is not known
     */
    @Nullable
    String place(long inode, String path) {
        if (inode == ino || path.equals(isAll() ? "/" : inVolume)) {
            return onHost;
        }
        return path.startsWith(inVolume + "/")
                ? (onHost.equals("/") ? "" : onHost) + path.substring(inVolume.length())
                : null;
    }
}

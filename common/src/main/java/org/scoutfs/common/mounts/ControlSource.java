package org.scoutfs.common.mounts;

import org.jspecify.annotations.Nullable;

/**
 * What mount tables show as the source of a runtime directory. They keep it when the daemon is dead, and nobody else
 * can say then whose directory it was.
 *
 * @param pid the daemon's, as it sees itself
 * @param mountPoint where its volume is mounted or will be; empty if that path is too long for the kernel
 */
public record ControlSource(String pid, String mountPoint) {
    /** What it begins with. */
    public static final String PREFIX = "scoutfs-control:";

    /** The kernel takes a page at most. */
    private static final int LONGEST = 4000;

    /** Null if it is something else's. */
    public static @Nullable ControlSource parse(String source) {
        if (!source.startsWith(PREFIX)) {
            return null;
        }
        String rest = source.substring(PREFIX.length());
        int end = rest.indexOf(':');
        return end < 0
                ? new ControlSource(rest, "")
                : new ControlSource(rest.substring(0, end), rest.substring(end + 1));
    }

    @Override
    public String toString() {
        String text = PREFIX + pid + ":" + mountPoint;
        return text.length() > LONGEST ? PREFIX + pid : text;
    }
}

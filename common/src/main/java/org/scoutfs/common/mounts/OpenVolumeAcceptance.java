package org.scoutfs.common.mounts;

import java.util.List;

/** Whether a volume is secure or open, and whether an administrator has accepted that it is open. */
public enum OpenVolumeAcceptance {
    SECURE,
    /** The volume is open, and {@code mkfs --open} or {@code secure off} has chosen so. */
    ACCEPTED,
    /** The volume is open, and nobody has accepted that. */
    OPEN,
    /** The daemon has not answered, or could not read the metadata device. */
    UNKNOWN;

    /**
     * Returns what the daemon of a mount has said in its roster, which all users may read. It reads nothing itself, so
     * the answer is {@link #UNKNOWN} for facts that were collected without the roster.
     */
    public static OpenVolumeAcceptance of(MountFacts mount) {
        List<String> lines = mount.get(Roster.FILE).lines().toList();
        if (lines.isEmpty()) {
            return UNKNOWN;
        }
        if (lines.contains(Roster.SECURE)) {
            return SECURE;
        }
        return lines.contains(Roster.ACCEPTED_OPEN) ? ACCEPTED : OPEN;
    }
}

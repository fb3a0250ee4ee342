package org.scoutfs.archive.release;

import org.scoutfs.archive.volume.Volume;

/**
 * What is released.
 *
 * @param afterSeconds files that were not changed, archived or staged for so long; negative: none by age
 * @param highPercent if the data device is fuller than this; above 100: never
 * @param lowPercent the least recently used are released until it is this full
 * @param keepSeconds even then, files that were archived or staged within this time stay
 */
public record ReleasePolicy(long afterSeconds, int highPercent, int lowPercent, long keepSeconds) {

    /** Nothing but what rules and users ask for. */
    public static final ReleasePolicy NEVER = new ReleasePolicy(-1, 101, 101, 0);

    public boolean byAge() {
        return afterSeconds >= 0;
    }

    /** How many bytes are to be freed, 0 if the device is not too full. */
    public long excess(Volume.Space space) {
        long used = space.totalBytes() - space.freeBytes();
        long low = (long) (space.totalBytes() / 100.0 * lowPercent);
        long forWatermark = space.usedPercent() >= highPercent ? Math.max(0, used - low) : 0;
        // recalls stop at the reserve, which may come before the watermark
        boolean tight = highPercent <= 100 && space.freeBytes() < 2 * space.reserveBytes();
        return forWatermark == 0 && tight ? 3 * space.reserveBytes() - space.freeBytes() : forWatermark;
    }
}

package org.scoutfs.archive.release;

import org.scoutfs.archive.space.Pressure;
import org.scoutfs.archive.volume.Volume;

/**
 * What is released.
 *
 * @param afterSeconds files that were not changed, archived or staged for so long; negative: none by age
 * @param highPercent if the data device is fuller than this; above 100: never
 * @param lowPercent the least recently used are released until it is this full
 * @param keepSeconds even then, files that were archived or staged within this time stay
 * @param keepYields whether those are released, too, while programs wait for space
 */
public record ReleasePolicy(long afterSeconds, int highPercent, int lowPercent, long keepSeconds, boolean keepYields) {

    /** Nothing but what rules and users ask for. */
    public static final ReleasePolicy NEVER = new ReleasePolicy(-1, 101, 101, 0);

    /** Each mount holds some mebibytes of the free space, which writers on other hosts cannot get. */
    private static final long MIN_URGENT_BYTES = 64L << 20;

    /** Makes a policy whose time to keep files always holds. */
    public ReleasePolicy(long afterSeconds, int highPercent, int lowPercent, long keepSeconds) {
        this(afterSeconds, highPercent, lowPercent, keepSeconds, false);
    }

    public boolean byAge() {
        return afterSeconds >= 0;
    }

    public boolean hasWatermarks() {
        return highPercent <= 100;
    }

    /** Returns how many bytes are to be freed; 0 if the device is not too full with all that is demanded. */
    public long excess(Volume.Space space, Pressure pressure) {
        if (!hasWatermarks()) {
            return 0;
        }
        long total = space.totalBytes();
        long free = space.freeBytes() - Math.min(total, pressure.demandedBytes());
        long goal = 0;
        if (pressure.isUrgent() || new Volume.Space(total, free).usedPercent() >= highPercent) {
            goal = total - (long) (total / 100.0 * lowPercent);
        }
        if (pressure.isUrgent()) {
            goal = Math.max(goal, Math.min(total / 2, MIN_URGENT_BYTES));
        }
        // Recalls stop at the reserve, which may come before the watermark.
        if (goal <= free && free < 2 * space.reserveBytes()) {
            goal = 3 * space.reserveBytes();
        }
        return Math.max(0, Math.min(goal - free, total - space.freeBytes()));
    }
}

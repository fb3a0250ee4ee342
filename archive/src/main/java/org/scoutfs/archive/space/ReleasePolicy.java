package org.scoutfs.archive.space;

import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.volume.Pressure;
import org.scoutfs.archive.volume.Volume;

/**
 * The policy for releasing files by age and for space.
 *
 * @param afterSeconds files that were not changed, archived or staged for this long are released; negative for no
 *     release by age
 * @param highPercent releasing for space starts when the data device is this full; above 100 for never
 * @param lowPercent the least recently used files are released until the data device is only this full
 * @param keepSeconds files that were archived or staged within this time are not released for space
 * @param keepYields whether {@code keepSeconds} is ignored while programs wait for space
 */
public record ReleasePolicy(long afterSeconds, int highPercent, int lowPercent, long keepSeconds, boolean keepYields) {

    /** The policy that releases only what rules and users ask for. */
    public static final ReleasePolicy NEVER = new ReleasePolicy(-1, 101, 101, 0);

    /**
     * The minimum free space to aim for while programs wait. Each mount holds some mebibytes of the free space, which
     * writers on other hosts cannot use.
     */
    private static final long MIN_URGENT_BYTES = 64L << 20;

    /** The default low watermark is this number of percentage points below the high watermark. */
    private static final int WATER_PERCENT = 10;

    /** Creates a policy whose {@code keepSeconds} applies even while programs wait for space. */
    public ReleasePolicy(long afterSeconds, int highPercent, int lowPercent, long keepSeconds) {
        this(afterSeconds, highPercent, lowPercent, keepSeconds, false);
    }

    /** Returns the policy that the settings of a volume describe. */
    public static ReleasePolicy of(ArchiveSettings settings) {
        int high = Math.clamp(settings.value(Setting.HIGH_WATER), 0, Integer.MAX_VALUE);
        long low = settings.value(Setting.LOW_WATER);
        return new ReleasePolicy(
                settings.value(Setting.RELEASE_AFTER),
                high,
                Math.clamp(low < 0 ? high - WATER_PERCENT : low, 0, high),
                settings.value(Setting.KEEP),
                !settings.values().containsKey(Setting.KEEP));
    }

    public boolean byAge() {
        return afterSeconds >= 0;
    }

    public boolean hasWatermarks() {
        return highPercent <= 100;
    }

    /** Returns how many bytes have to be freed; 0 if the data device has enough room even for all demanded bytes. */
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
        // Also release if the free space nears the reserve for writers: recalls stop there, which may be before the
        // high watermark.
        if (goal <= free && free < 2 * space.reserveBytes()) {
            goal = 3 * space.reserveBytes();
        }
        return Math.max(0, Math.min(goal - free, total - space.freeBytes()));
    }
}

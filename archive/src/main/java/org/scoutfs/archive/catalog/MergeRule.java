package org.scoutfs.archive.catalog;

import java.util.List;

/**
 * Decides which segments to merge. Sizes fall into tiers, each {@code similar} times as large as the one below. The
 * newest segments are merged when there are {@code similar} of them, counted from the newest segment of the largest
 * tier among them. So no tier collects more than that, and a record is rewritten about once per tier.
 */
public record MergeRule(int similar) {
    private static final long SMALLEST = 16 << 10;

    /** Returns how many of the newest segments to merge; 0 if no merge is due. */
    public int segmentsToMerge(List<Segment> newestFirst) {
        int due = 0;
        int largest = -1;
        int from = 0;
        for (int i = 0; i < newestFirst.size(); i++) {
            int tier = tier(newestFirst.get(i).bytes());
            if (tier > largest) {
                largest = tier;
                from = i;
            }
            if (i - from + 1 >= similar) {
                due = i + 1;
            }
        }
        return due;
    }

    private int tier(long bytes) {
        int tier = 0;
        for (long size = bytes / SMALLEST; size >= similar; size /= similar) {
            tier++;
        }
        return tier;
    }
}

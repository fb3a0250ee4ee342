package org.scoutfs.srch;

import java.util.ArrayList;
import java.util.List;
import org.scoutfs.format.SrchEntry;

/**
 * Collects entries in any order and keeps the least of those that occur an odd number of times, up to a limit: what a
 * search remembers, and what a compaction of logs sorts at once. Memory is bounded by twice the limit, 44 bytes each.
 *
 * <p>When there are more than fit, those above some {@link #bound} are dropped, and everything above it is ignored from
 * then on. So the entries that are kept are exactly right for the range up to the bound: whoever wants the rest looks
 * again from there.
 */
final class EntryWindow {
    private final int limit;
    private final List<SrchEntry> entries = new ArrayList<>();
    private SrchEntry bound;
    private boolean truncated;

    /**
     * @param limit most entries kept, above 0
     * @param bound greatest entry wanted
     */
    EntryWindow(int limit, SrchEntry bound) {
        this.limit = limit;
        this.bound = bound;
    }

    /** Greatest entry that is complete; entries above it need not be added. */
    SrchEntry bound() {
        return bound;
    }

    /** Whether the bound is lower than it was at first. */
    boolean isTruncated() {
        return truncated;
    }

    /** Adds one occurrence. */
    void add(SrchEntry entry) {
        if (entries.size() == 2 * limit && entry.compareTo(bound) <= 0) {
            finish();
        }
        if (entry.compareTo(bound) <= 0) {
            entries.add(entry);
        }
    }

    /** Sorts, cancels pairs and drops what is too much. Before {@link #entries}. */
    void finish() {
        entries.sort(null);
        int kept = 0;
        for (int i = 0; i < entries.size(); i++) {
            if (kept > 0 && entries.get(kept - 1).equals(entries.get(i))) {
                kept--;
            } else {
                entries.set(kept++, entries.get(i));
            }
        }
        entries.subList(Math.min(kept, limit), entries.size()).clear();
        if (kept > limit) {
            bound = entries.getLast();
            truncated = true;
        }
    }

    /** Returns the entries that are kept, in ascending order. */
    List<SrchEntry> entries() {
        return entries;
    }
}

package org.scoutfs.archive.space;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.volume.VolumeFile;

/**
 * The order of the parts: from the one that a program waits for to the end, and then those before it. When a program
 * waits for another part, staging continues from there. It holds ranges, because a file may have too many parts to
 * list.
 */
final class StagePlan {
    private static final long PART = ArchiveStore.PART_BYTES;

    /** A range of part numbers, from {@code first} inclusive to {@code end} exclusive. */
    record Parts(long first, long end) {}

    /** The ranges of parts that are left, as a map from first part to end. The ranges neither overlap nor touch. */
    private final TreeMap<Long, Long> left = new TreeMap<>();

    private long next;

    /** Adds the parts that a byte range touches. Ranges must be added in ascending order. */
    void add(VolumeFile.Range bytes) {
        long first = bytes.from() / PART;
        long end = (bytes.to() - 1) / PART + 1;
        Map.Entry<Long, Long> before = left.lastEntry();
        if (before != null && before.getValue() >= first) {
            before = left.pollLastEntry();
            first = before.getKey();
            end = Math.max(end, before.getValue());
        }
        left.put(first, end);
    }

    /**
     * Returns the next range of consecutive parts to stage; null if all are {@link #done}.
     *
     * @param wantedByte the offset that a program waits for; -1 if none does
     */
    @Nullable
    Parts next(long wantedByte) {
        if (wantedByte >= 0) {
            Parts wanted = from(wantedByte / PART);
            if (wanted != null && wanted.first() == wantedByte / PART) {
                return wanted;
            }
        }
        Parts following = from(next);
        return following != null ? following : from(0);
    }

    private @Nullable Parts from(long part) {
        Map.Entry<Long, Long> around = left.floorEntry(part);
        if (around != null && around.getValue() > part) {
            return new Parts(part, around.getValue());
        }
        Map.Entry<Long, Long> after = left.ceilingEntry(part);
        return after == null ? null : new Parts(after.getKey(), after.getValue());
    }

    /**
     * Removes parts from the plan that are staged or cannot be staged. They must lie within a range that {@link #next}
     * has returned.
     */
    void done(Parts parts) {
        Map.Entry<Long, Long> around = left.floorEntry(parts.first());
        if (around == null || around.getValue() < parts.end()) {
            throw new IllegalArgumentException(parts + " are not among the parts that are left to stage");
        }
        left.remove(around.getKey());
        if (around.getKey() < parts.first()) {
            left.put(around.getKey(), parts.first());
        }
        if (parts.end() < around.getValue()) {
            left.put(parts.end(), around.getValue());
        }
        next = parts.end();
    }

    /** Returns the part that follows the last staged one. */
    long position() {
        return next;
    }

    boolean isDone() {
        return left.isEmpty();
    }
}

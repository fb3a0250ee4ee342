package org.scoutfs.archive.stage;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.VolumeFile;

/**
 * In which order the parts of one file are staged: from the one that is waited for to the end, then those before it;
 * and whenever somebody waits for another one, from there on. Holds ranges of parts, since a file may have more of them
 * than anything can count one by one. Not thread-safe.
 */
final class StagePlan {
    /** Parts from {@code first} up to {@code end}, which is not among them. */
    record Parts(long first, long end) {}

    private final long partBytes;
    /** Ends by beginnings; they neither overlap nor touch. */
    private final TreeMap<Long, Long> left = new TreeMap<>();

    private long next;

    StagePlan(long partBytes) {
        this.partBytes = partBytes;
    }

    /** Adds the parts that some bytes touch. Bytes come in ascending order. */
    void add(VolumeFile.Range bytes) {
        long first = bytes.from() / partBytes;
        long end = (bytes.to() - 1) / partBytes + 1;
        Map.Entry<Long, Long> before = left.lastEntry();
        if (before != null && before.getValue() >= first) {
            before = left.pollLastEntry();
            first = before.getKey();
            end = Math.max(end, before.getValue());
        }
        left.put(first, end);
    }

    /**
     * The next parts, all that follow one another; null if all were {@link #done}.
     *
     * @param wantedByte offset that somebody waits for; -1 if nobody does
     */
    @Nullable
    Parts next(long wantedByte) {
        if (wantedByte >= 0) {
            Parts wanted = from(wantedByte / partBytes);
            if (wanted != null && wanted.first() == wantedByte / partBytes) {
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

    /** These are back, or cannot be; a part of what {@link #next} gave. */
    void done(Parts parts) {
        Map.Entry<Long, Long> around = left.floorEntry(parts.first());
        if (around == null || around.getValue() < parts.end()) {
            throw new IllegalArgumentException(parts + " are not to be done");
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

    boolean isDone() {
        return left.isEmpty();
    }
}

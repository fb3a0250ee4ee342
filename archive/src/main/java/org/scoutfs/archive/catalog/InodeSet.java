package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.roaringbitmap.RoaringBitmap;
import org.scoutfs.error.FsException;

/**
 * A set of inode numbers, in unsigned order. It takes two bytes for a member, but no more than a bit for each number of
 * a stretch of 65536 that has members. Volumes assign numbers in sequence, so a billion files take about 128 MiB. Not
 * thread-safe.
 */
public final class InodeSet {
    /** The low halves of the numbers, by their high halves. */
    private final NavigableMap<Long, RoaringBitmap> groups = new TreeMap<>();

    public boolean contains(long ino) {
        RoaringBitmap group = groups.get(ino >>> Integer.SIZE);
        return group != null && group.contains((int) ino);
    }

    /** Adds an inode number. Returns whether it was new to the set. */
    public boolean add(long ino) {
        return groups.computeIfAbsent(ino >>> Integer.SIZE, _ -> new RoaringBitmap())
                .checkedAdd((int) ino);
    }

    public boolean isEmpty() {
        return groups.values().stream().allMatch(RoaringBitmap::isEmpty);
    }

    /** Visits the members in lists of a limited length. */
    public void forEach(int limit, Batches visitor) throws FsException, IOException {
        for (List<Long> some = list(0, limit); !some.isEmpty(); some = list(some.getLast() + 1, limit)) {
            visitor.batch(some);
        }
    }

    /** Receives some members. */
    @FunctionalInterface
    public interface Batches {
        void batch(List<Long> inos) throws FsException, IOException;
    }

    public void remove(long ino) {
        RoaringBitmap group = groups.get(ino >>> Integer.SIZE);
        if (group != null) {
            group.remove((int) ino);
        }
    }

    /** Returns the lowest number in the set that is at least {@code from}, or 0 if there is none. */
    public long next(long from) {
        long high = from >>> Integer.SIZE;
        for (Map.Entry<Long, RoaringBitmap> group : groups.tailMap(high, true).entrySet()) {
            long low = group.getValue().nextValue(group.getKey() == high ? (int) from : 0);
            if (low >= 0) {
                return group.getKey() << Integer.SIZE | low;
            }
        }
        return 0;
    }

    /** Returns the lowest numbers in the set that are at least {@code from}. */
    public List<Long> list(long from, int limit) {
        List<Long> inos = new ArrayList<>();
        for (long ino = next(from); ino != 0 && inos.size() < limit; ino = ino == -1 ? 0 : next(ino + 1)) {
            inos.add(ino);
        }
        return inos;
    }
}

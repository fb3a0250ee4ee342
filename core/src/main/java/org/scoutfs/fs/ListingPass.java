package org.scoutfs.fs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.scoutfs.format.Dirent;
import org.scoutfs.format.Limits;

/**
 * One pass of a reader over a directory: which positions belong to it. Safe for all threads; its monitor is held for
 * memory accesses only.
 *
 * <p>Each new entry gets a position behind all others, also one that is renamed. A reader that renames what it meets
 * would meet it again for ever; so a pass ends at the position that was the next one when it began. What would be lost
 * by that belongs to the pass at its new position, too:
 *
 * <ul>
 *   <li>a name whose file is replaced, and a file that gets another name, before the reader has come to it;
 *   <li>what other mounts have named until the reader reaches the end, since nobody here knows what of it is new. They
 *       may move such a name again, so this goes on until the reader has had somewhat more names than the directory
 *       had.
 * </ul>
 *
 * <p>A reader may not take all that it was given, and ask for the rest again: what is moved meanwhile is remembered
 * until it asks.
 */
final class ListingPass {
    /** No position: there is nothing more. */
    static final long NOTHING = 0;

    /** Of a reader that takes more than this at once it is believed that it has taken the first half. */
    private static final int MAX_MOVED = 1 << 16;

    /** The directory's next position when the pass began. */
    private final long end;

    /** Whoever got a position before this one is known. */
    @GuardedBy("this")
    private long known;

    /** The reader has come to {@link #end}. */
    @GuardedBy("this")
    private boolean ending;

    /** The reader was told that there is nothing more. */
    @GuardedBy("this")
    private boolean finished;

    /** Where the last request began, and up to where entries were given since. */
    @GuardedBy("this")
    private long asked;

    @GuardedBy("this")
    private long given;

    /** What belongs to the pass behind {@link #end}: last positions of ranges by their first ones. */
    @GuardedBy("this")
    private final TreeMap<Long, Long> later = new TreeMap<>(Long::compareUnsigned);

    /** Entries that were given to the last request and moved since: where they were by where they are. */
    @GuardedBy("this")
    private final TreeMap<Long, Long> moved = new TreeMap<>(Long::compareUnsigned);

    @GuardedBy("this")
    private final ListedNames names = new ListedNames();

    /** The pass takes further entries of other mounts until it has given names of so many bytes. */
    private final long enoughBytes;

    /** @param bytes the size of the directory */
    ListingPass(long end, long bytes) {
        this.enoughBytes = bytes + bytes / 4 + Limits.NAME_MAX;
        this.end = end;
        this.known = end;
    }

    /** The reader wants to go on from here. */
    synchronized void ask(long position) {
        moved.forEach((now, before) -> {
            if (Long.compareUnsigned(before, position) >= 0) {
                add(now, now);
            }
        });
        moved.clear();
        names.forgetFrom(position);
        finished = false;
        ending &= Long.compareUnsigned(position, end) >= 0;
        asked = position;
        given = position;
    }

    /** Removes from the next entries those whose names the reader has had in this pass, and remembers the others. */
    synchronized void removeRepeated(List<Dirent> entries) {
        for (Iterator<Dirent> all = entries.iterator(); all.hasNext(); ) {
            Dirent entry = all.next();
            if (Long.compareUnsigned(entry.pos(), end) >= 0 && names.contains(entry)) {
                all.remove();
            } else {
                names.add(entry);
            }
        }
    }

    /** The reader was given everything before this position. */
    synchronized void give(long position) {
        given = position;
    }

    /** Whether a reader that has left this pass may have got this position in it. */
    synchronized boolean reached(long position) {
        return Long.compareUnsigned(position, given) <= 0;
    }

    /** Whether its reader can go on from here in this pass; else it has the position from another one. */
    synchronized boolean contains(long position) {
        return Long.compareUnsigned(position, end) <= 0 || reached(position);
    }

    synchronized void finish() {
        finished = true;
    }

    synchronized boolean isFinished() {
        return finished;
    }

    /** Whether {@link #end(long)} has to be called before the pass can go on from here. */
    synchronized boolean ends(long position) {
        return !ending && Long.compareUnsigned(position, end) >= 0;
    }

    /** The reader has come to the end; {@code next} is the directory's next position now. */
    synchronized void end(long next) {
        others(next);
        ending = true;
    }

    /** The first position from {@code position} on that belongs to the pass, or {@link #NOTHING}. */
    synchronized long first(long position) {
        if (Long.compareUnsigned(position, end) < 0) {
            return position;
        }
        Map.Entry<Long, Long> range = later.floorEntry(position);
        if (range != null && Long.compareUnsigned(position, range.getValue()) <= 0) {
            return position;
        }
        Long next = later.higherKey(position);
        return next == null ? NOTHING : next;
    }

    /** The last position of the range that {@link #first} has found. */
    synchronized long last(long first) {
        Map.Entry<Long, Long> range = Long.compareUnsigned(first, end) < 0 ? null : later.floorEntry(first);
        return range == null ? end - 1 : range.getValue();
    }

    /**
     * This mount has given a position to an entry; what it takes the place of is still there.
     *
     * @param before position of the entry whose name it takes, else of the one that it was in this directory; 0 if it
     *     is new here
     */
    synchronized void named(long position, long before) {
        others(position);
        known = position + 1;
        if (before == 0) {
            return;
        }
        Long origin = moved.remove(before);
        if (origin != null) {
            moved.put(position, origin);
        } else if (first(before) != before || Long.compareUnsigned(before, asked) < 0) {
            return;
        } else if (Long.compareUnsigned(before, given) >= 0) {
            add(position, position);
        } else {
            moved.put(position, before);
            if (moved.size() > MAX_MOVED) {
                moved.headMap(position - MAX_MOVED / 2).clear();
            }
        }
    }

    /** Positions before {@code next} that nobody here has given to anything are other mounts'. */
    @GuardedBy("this")
    private void others(long next) {
        if (Long.compareUnsigned(known, next) < 0) {
            if (!ending || !names.isFull() && names.bytes() < enoughBytes) {
                add(known, next - 1);
                names.refresh();
            }
            known = next;
        }
    }

    @GuardedBy("this")
    private void add(long from, long to) {
        Map.Entry<Long, Long> before = later.floorEntry(from);
        if (before != null && before.getValue() + 1 == from) {
            later.put(before.getKey(), to);
        } else {
            later.put(from, to);
        }
    }
}

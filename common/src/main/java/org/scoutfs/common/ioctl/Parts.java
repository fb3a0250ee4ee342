package org.scoutfs.common.ioctl;

import java.util.List;
import java.util.function.Consumer;
import org.scoutfs.error.FsException;

/**
 * Long lists of a mount, which gives one part at a time: each is asked for from the place where the last one has ended.
 * A place is some unsigned numbers, the one that counts most first.
 */
public final class Parts {
    /** Not a place: the list is over. */
    public static final long[] END = {};

    private Parts() {}

    /** Asks for a part of a list; an empty one ends it. */
    @FunctionalInterface
    public interface Part<T> {
        List<T> from(long[] place) throws FsException;
    }

    /** Says from which place to go on after the last entry of a part; {@link #END} if there cannot be more. */
    @FunctionalInterface
    public interface Next<T> {
        long[] after(T last);
    }

    /** Takes all entries of a list from a place on. */
    public static <T> void forEach(long[] first, Part<T> part, Next<T> next, Consumer<T> entry) throws FsException {
        long[] place = first;
        while (place.length > 0) {
            List<T> found = part.from(place);
            found.forEach(entry);
            place = found.isEmpty() ? END : next.after(found.getLast());
        }
    }

    /** The first place behind one. */
    public static long[] behind(long... place) {
        long[] next = place.clone();
        for (int i = next.length - 1; i >= 0; i--) {
            if (++next[i] != 0) {
                return next;
            }
        }
        return END;
    }
}

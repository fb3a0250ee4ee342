package org.scoutfs.archive.catalog;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Decides which states prune keeps: all of the last day, the last one of each hour for a month, and the last one of
 * each day after that. {@link EndedNames} keeps the removed files of the others.
 *
 * <p>The time of a state comes from an agent's clock, which may have been wrong. A time is implausible if it is in the
 * future, well after the store received the state, or before the plausible time of an earlier state. Such a state
 * counts as being as young as the next plausible one, and is never thinned out. No state counts as older than its
 * object in the store.
 */
final class Retention {
    static final long HOUR = 3600;
    static final long DAY = 24 * HOUR;
    static final long MONTH = 30 * DAY;

    private Retention() {}

    /**
     * A state with the time of its object.
     *
     * @param storedSeconds when it was written, by the clock of the store
     */
    record Stored(CatalogState state, long storedSeconds) {}

    /**
     * Returns the states that are not needed to restore any moment of the last {@code keepSeconds}, or are thinned out.
     * The age of a state counts from the time of the next state, because it describes the volume until then.
     *
     * @param begins the numbers of the states with which histories begin
     */
    static List<CatalogState> unneeded(List<Stored> oldestFirst, List<Integer> begins, long keepSeconds, long now) {
        return select(oldestFirst, begins, keepSeconds, now, true);
    }

    /** Returns the states that are not needed to restore any moment of the last {@code keepSeconds}. */
    static List<CatalogState> expired(List<Stored> oldestFirst, long keepSeconds, long now) {
        return select(oldestFirst, List.of(), keepSeconds, now, false);
    }

    private static List<CatalogState> select(
            List<Stored> oldestFirst, List<Integer> begins, long keepSeconds, long now, boolean thins) {
        boolean[] plausible = plausible(oldestFirst, now);
        List<CatalogState> unneeded = new ArrayList<>();
        long end = now;
        for (int i = oldestFirst.size() - 2; i >= 0; i--) {
            CatalogState state = oldestFirst.get(i).state;
            Stored next = oldestFirst.get(i + 1);
            end = plausible[i + 1] ? next.state.unixSeconds() : end;
            long age = Math.max(0, now - Math.max(end, next.storedSeconds));
            long unit = age < DAY ? 0 : age < MONTH ? HOUR : DAY;
            boolean thinned = thins
                    && unit > 0
                    && plausible[i]
                    && plausible[i + 1]
                    && state.unixSeconds() / unit == end / unit
                    && isOneHistory(state, next.state, begins);
            if (thinned || age >= keepSeconds) {
                unneeded.add(state);
            }
        }
        return unneeded.reversed();
    }

    /**
     * Returns those of the missing states that may describe a moment of the last {@code keepSeconds}. Each has ended by
     * the next state that is there.
     */
    static BitSet unexpired(BitSet missing, List<Stored> oldestFirst, long keepSeconds, long now) {
        BitSet left = (BitSet) missing.clone();
        oldestFirst.stream()
                .filter(one -> Math.max(0, now - Math.max(one.state.unixSeconds(), one.storedSeconds)) >= keepSeconds)
                .mapToInt(one -> one.state.number())
                .max()
                .ifPresent(number -> left.clear(0, number));
        return left;
    }

    private static boolean[] plausible(List<Stored> oldestFirst, long now) {
        boolean[] plausible = new boolean[oldestFirst.size()];
        long last = 0;
        for (int i = 0; i < plausible.length; i++) {
            Stored one = oldestFirst.get(i);
            long time = one.state.unixSeconds();
            plausible[i] = time >= last && time <= now && time <= one.storedSeconds + HOUR;
            last = plausible[i] ? time : last;
        }
        return plausible;
    }

    /**
     * Whether two consecutive states belong to one history. A store may have no record of its histories, so a falling
     * seq also counts as a new one.
     */
    static boolean isOneHistory(CatalogState state, CatalogState next, List<Integer> begins) {
        return Long.compareUnsigned(state.seq(), next.seq()) <= 0
                && begins.stream().noneMatch(begin -> state.number() < begin && begin <= next.number());
    }
}

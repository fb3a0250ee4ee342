package org.scoutfs.archive.catalog;

import java.util.ArrayList;
import java.util.List;

/**
 * Which states stay: all of the last day, the last one of each hour for a month, and of each day after that.
 *
 * <p>The time of a state is that of an agent's clock, which may have been wrong. A time is implausible if it is in the
 * future, well after the store got the state, or before the plausible time of an earlier state. Such a state is as
 * young as the next plausible one, and is never thinned out. No state is older than the store says.
 */
final class Retention {
    static final long HOUR = 3600;
    static final long DAY = 24 * HOUR;
    static final long MONTH = 30 * DAY;

    private Retention() {}

    /** @param storedSeconds when it was written, by the clock of the store */
    record Stored(CatalogState state, long storedSeconds) {}

    /**
     * States that are not needed to know how it was at any moment within a time. A state counts as old from the moment
     * of the next one on: until then it was how things are.
     *
     * @param begins the numbers of the states with which histories begin
     */
    static List<CatalogState> unneeded(List<Stored> oldestFirst, List<Integer> begins, long keepSeconds, long now) {
        boolean[] plausible = plausible(oldestFirst, now);
        List<CatalogState> unneeded = new ArrayList<>();
        long end = now;
        for (int i = oldestFirst.size() - 2; i >= 0; i--) {
            CatalogState state = oldestFirst.get(i).state;
            Stored next = oldestFirst.get(i + 1);
            end = plausible[i + 1] ? next.state.unixSeconds() : end;
            long age = Math.max(0, now - Math.max(end, next.storedSeconds));
            long unit = age < DAY ? 0 : age < MONTH ? HOUR : DAY;
            boolean thinned = unit > 0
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

    /** Earlier releases noted no histories: there only a seq that goes back shows one. */
    private static boolean isOneHistory(CatalogState state, CatalogState next, List<Integer> begins) {
        return Long.compareUnsigned(state.seq(), next.seq()) <= 0
                && begins.stream().noneMatch(begin -> state.number() < begin && begin <= next.number());
    }
}

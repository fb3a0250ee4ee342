package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetentionTest {
    private static final long START = 20_000 * Retention.DAY;
    private static final long YEAR = 365 * Retention.DAY;

    private static CatalogState state(long seconds) {
        return new CatalogState(seconds, 0, 0, 0);
    }

    /** As if the clocks of agent and store agreed. */
    private static List<CatalogState> unneeded(List<CatalogState> states, long keepSeconds, long now) {
        return Retention.unneeded(
                states.stream()
                        .map(state -> new Retention.Stored(state, state.unixSeconds()))
                        .toList(),
                List.of(),
                keepSeconds,
                now);
    }

    /** A state each minute, pruned once an hour. */
    private static List<CatalogState> after(long days, long keepSeconds) {
        List<CatalogState> states = new ArrayList<>();
        for (long now = START; now < START + days * Retention.DAY; now += 60) {
            states.add(state(now));
            if (now % Retention.HOUR == 0) {
                states.removeAll(new HashSet<>(unneeded(states, keepSeconds, now)));
            }
        }
        return states;
    }

    @Test
    void olderStatesAreFurtherApart() {
        List<CatalogState> states = after(50, Long.MAX_VALUE);
        long end = START + 50 * Retention.DAY;
        assertThat(states.stream().filter(state -> state.unixSeconds() >= end - Retention.DAY))
                .hasSize(1440);
        assertThat(states.stream()
                        .filter(state -> state.unixSeconds() < end - 2 * Retention.DAY
                                && state.unixSeconds() >= end - 29 * Retention.DAY))
                .hasSize(27 * 24);
        assertThat(states.stream().filter(state -> state.unixSeconds() < end - 31 * Retention.DAY))
                .hasSize(19)
                .allMatch(state -> state.unixSeconds() % Retention.DAY == Retention.DAY - 60);
    }

    @Test
    void theStateOfEveryMomentWithinTheTimeStays() {
        List<CatalogState> states = List.of(state(100), state(200), state(300), state(1000));
        assertThat(unneeded(states, 800, 1050)).containsExactly(state(100));
        assertThat(unneeded(states, 750, 1050)).containsExactly(state(100), state(200));
        assertThat(unneeded(states, 0, 5000)).containsExactly(state(100), state(200), state(300));
        assertThat(unneeded(List.of(state(1)), 0, START)).isEmpty();
        assertThat(unneeded(List.of(), 0, START)).isEmpty();
    }

    /** The numbers of the unneeded ones of states that the store got a minute apart, from {@link #START} on. */
    private static List<Integer> unneededOf(List<Integer> begins, long keepSeconds, long now, long... clockErrors) {
        List<Retention.Stored> states = new ArrayList<>();
        for (int i = 0; i < clockErrors.length; i++) {
            long time = START + 60L * i;
            states.add(new Retention.Stored(new CatalogState(time + clockErrors[i], i, i, 0), time));
        }
        return Retention.unneeded(states, begins, keepSeconds, now).stream()
                .map(CatalogState::number)
                .toList();
    }

    @Test
    void aClockThatWasBehindMakesNoStateOld() {
        assertThat(unneededOf(List.of(), Retention.DAY, START + 600, 0, -YEAR, -YEAR, 0))
                .isEmpty();
        assertThat(unneededOf(List.of(), Retention.DAY, START + 600, -YEAR, -YEAR, -YEAR))
                .isEmpty();
    }

    @Test
    void statesWithAWrongTimeAreAsYoungAsTheNextPlausibleOne() {
        for (long error : new long[] {YEAR, -YEAR}) {
            assertThat(unneededOf(List.of(), 421, START + 600, 0, error, error, 0, 0))
                    .isEmpty();
            assertThat(unneededOf(List.of(), 420, START + 600, 0, error, error, 0, 0))
                    .containsExactly(0, 1, 2);
            // also when the wrong time has passed
            assertThat(unneededOf(List.of(), 3 * YEAR, START + 2 * YEAR, 0, error, error, 0, 0))
                    .containsExactly(3);
        }
    }

    @Test
    void theLastStateOfAnEarlierHistoryIsNotThinnedOut() {
        long now = START + 3 * Retention.DAY;
        assertThat(unneededOf(List.of(2), YEAR, now, 0, 0, 0, 0)).containsExactly(0, 2);
        assertThat(unneededOf(List.of(2), Retention.DAY, now, 0, 0, 0, 0)).containsExactly(0, 1, 2);
    }
}

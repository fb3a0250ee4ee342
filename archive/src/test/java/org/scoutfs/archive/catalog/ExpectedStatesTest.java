package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The dropped numbers that the volume keeps. */
class ExpectedStatesTest {
    @Test
    void theTextFitsIntoAnAttributeAndHasTheExpiredStates() {
        BitSet numbers = new BitSet();
        numbers.set(0, 10_000_000);
        for (int number = 10_000_001; number < 10_100_000; number += 2) {
            numbers.set(number);
        }
        ExpectedStates expected = new ExpectedStates();
        for (int history = 1; history <= 30; history++) {
            expected.drop(new HistoryId(history, 0), numbers);
        }

        String text = expected.droppedText();

        assertThat(text.length()).isLessThan(60 << 10);
        BitSet kept = new ExpectedStates().addDropped(text).dropped(new HistoryId(30, 0));
        assertThat(kept.nextClearBit(0)).isEqualTo(10_000_000);
        assertThat(kept.stream().filter(number -> !numbers.get(number)).count()).isZero();
    }

    @Test
    void theTextMakesNoStateExpected() {
        HistoryId history = new HistoryId(1, 0);
        ExpectedStates pruned = new ExpectedStates();
        pruned.drop(new CatalogState(history, 0, 0, 0, 0));

        ExpectedStates read = new ExpectedStates().addDropped(pruned.droppedText());

        assertThat(read.missing(Map.of(history, 5), List.of(new CatalogState(history, 0, 5, 0, 0))))
                .isEmpty();
    }
}

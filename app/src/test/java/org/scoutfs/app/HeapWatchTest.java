package org.scoutfs.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapWatchTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @CsvSource({"100, 196, 90", "200, 300, 90", "4000, 6016, 6"})
    void garbageIsBoundedAndALargeHeapIsCollectedSeldom(long liveMib, long maxMib, int maxCollections) {
        AtomicLong usedMib = new AtomicLong(liveMib);
        AtomicInteger collections = new AtomicInteger();
        HeapWatch watch = new HeapWatch(() -> usedMib.get() * MIB, () -> {
            usedMib.set(liveMib);
            collections.incrementAndGet();
        });

        for (int poll = 0; poll < 600; poll++) {
            assertThat(usedMib.addAndGet(16)).isLessThanOrEqualTo(maxMib + 16);
            watch.poll();
        }

        assertThat(collections).hasValueBetween(1, maxCollections);
    }

    @Test
    void memoryThatWasNeededIsUsedUntilTheNextCollectionByTime() {
        AtomicLong usedMib = new AtomicLong(300);
        AtomicLong liveMib = new AtomicLong(200);
        HeapWatch watch = new HeapWatch(() -> usedMib.get() * MIB, () -> usedMib.set(liveMib.get()));
        watch.poll();
        liveMib.set(50);
        long[] peakMib = new long[2];
        for (long poll = 1; poll < 2 * HeapWatch.MAX_POLLS; poll++) {
            usedMib.incrementAndGet();
            watch.poll();
            peakMib[(int) (poll / HeapWatch.MAX_POLLS)] =
                    Math.max(peakMib[(int) (poll / HeapWatch.MAX_POLLS)], poll < 200 ? 0 : usedMib.get());
        }
        assertThat(peakMib).containsExactly(200 + 100, 50 + 96);
    }

    @Test
    void garbageThatGathersSlowlyIsCollectedAllTheSame() {
        AtomicInteger collections = new AtomicInteger();
        HeapWatch watch = new HeapWatch(() -> 50 * MIB, collections::incrementAndGet);

        for (long poll = 0; poll < 3 * HeapWatch.MAX_POLLS; poll++) {
            watch.poll();
        }

        assertThat(collections).hasValue(3);
    }
}

package org.scoutfs.srch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.format.SrchEntry;

class EntryWindowTest {
    @Test
    void keepsWhatOccursAnOddNumberOfTimes() {
        EntryWindow window = new EntryWindow(100, SrchEntry.MAX);
        List<SrchEntry> added = SrchFiles.random(new Random(1), 90, 5);
        added.forEach(window::add);
        window.finish();
        assertThat(window.entries()).isEqualTo(SrchFiles.odd(added));
        assertThat(window.isTruncated()).isFalse();
        assertThat(window.bound()).isEqualTo(SrchEntry.MAX);
    }

    @Test
    void isExactUpToItsBound() {
        long seed = Seeds.next("EntryWindowTest.isExact");
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            int limit = 1 + random.nextInt(60);
            EntryWindow window = new EntryWindow(limit, SrchEntry.MAX);
            List<SrchEntry> added = SrchFiles.random(random, random.nextInt(800), 1 + random.nextInt(60));
            added.forEach(window::add);
            window.finish();
            List<SrchEntry> expected = SrchFiles.odd(added).stream()
                    .filter(entry -> entry.compareTo(window.bound()) <= 0)
                    .toList();
            assertThat(window.entries()).isEqualTo(expected);
            assertThat(window.entries()).hasSizeLessThanOrEqualTo(limit);
            assertThat(window.isTruncated()).isEqualTo(!window.bound().equals(SrchEntry.MAX));
        }
    }
}

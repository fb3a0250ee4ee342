package org.scoutfs.app.bulk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Contents that do not come are named. */
class SlowReadsTest {
    @Test
    void aReadThatLastsIsToldNowAndThen() {
        List<String> reported = new ArrayList<>();
        long start = System.nanoTime() + TimeUnit.DAYS.toNanos(1);
        try (SlowReads reads = new SlowReads(reported::add)) {
            reads.poll(start);
            reads.begin("/mnt/a", start);
            reads.poll(start + TimeUnit.SECONDS.toNanos(9));
            assertThat(reported).isEmpty();
            for (int seconds = 10; seconds < 60; seconds++) {
                reads.poll(start + TimeUnit.SECONDS.toNanos(seconds));
            }
        }
        assertThat(reported).hasSize(3);
        assertThat(reported.getFirst())
                .startsWith("waits for the contents of '/mnt/a', 10 s so far. If they are in an archive");
    }
}

package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MergeRuleTest {
    private static final MergeRule RULE = new MergeRule(4);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void segmentsStayFewAndAreNotWrittenOften(long seed) {
        Random random = new Random(seed);
        List<Segment> newestFirst = new ArrayList<>();
        newestFirst.add(new Segment(0, 10_000_000_000L, 0, 0));
        long added = 0;
        long written = 0;
        int most = 0;
        for (int i = 0; i < 100_000; i++) {
            long bytes = 30_000L << random.nextInt(seed == 1 ? 1 : 12);
            newestFirst.addFirst(new Segment(0, bytes, 0, 0));
            added += bytes;
            int due = RULE.segmentsToMerge(newestFirst);
            if (due > 0) {
                List<Segment> some = newestFirst.subList(0, due);
                long sum = some.stream().mapToLong(Segment::bytes).sum();
                some.clear();
                newestFirst.addFirst(new Segment(0, sum, 0, 0));
                written += sum;
            }
            most = Math.max(most, newestFirst.size());
        }
        assertThat(most).isLessThan(30);
        assertThat(written / added).isLessThan(12);
    }
}

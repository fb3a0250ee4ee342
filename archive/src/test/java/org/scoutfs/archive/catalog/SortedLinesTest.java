package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SortedLinesTest {
    @ParameterizedTest
    @ValueSource(longs = {1000, 100_000, 100_000_000})
    void givesEachLineOnceAndInOrder(long memoryBytes) throws IOException {
        System.out.println("seed " + memoryBytes);
        Random random = new Random(memoryBytes);
        TreeSet<String> model = new TreeSet<>();
        try (SortedLines lines = new SortedLines(memoryBytes)) {
            for (int i = 0; i < 20_000; i++) {
                String line = random.nextInt(15_000) + " x";
                model.add(line);
                lines.add(line);
            }
            SortedLines.Cursor all = lines.cursor();
            SortedLines.Cursor seeking = lines.cursor();
            for (String line : model) {
                assertThat(all.next()).isEqualTo(line);
                assertThat(seeking.seek(line.replace("x", ""))).isTrue();
                assertThat(seeking.seek(line + "x")).isFalse();
            }
            assertThat(all.next()).isNull();
            assertThatThrownBy(() -> seeking.seek("0")).isInstanceOf(IllegalStateException.class);
        }
    }
}

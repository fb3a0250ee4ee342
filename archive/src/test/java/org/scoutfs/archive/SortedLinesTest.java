package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Random;
import java.util.Set;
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

    @ParameterizedTest
    @ValueSource(ints = {300, 5000, 1 << 20})
    void findsLinesByPrefixInAnyOrder(int memoryBytes) throws IOException {
        Random random = new Random(memoryBytes);
        Set<String> model = new TreeSet<>();
        try (SortedLines lines = new SortedLines(memoryBytes)) {
            for (int round = 0; round < 2; round++) {
                for (int i = 0; i < 500; i++) {
                    String line = random.nextInt(200) + " " + "x".repeat(random.nextInt(600));
                    model.add(line);
                    lines.add(line);
                }
                for (int key = 200; key >= 0; key--) {
                    String prefix = key + " ";
                    assertThat(lines.startingWith(prefix))
                            .isEqualTo(model.stream()
                                    .filter(line -> line.startsWith(prefix))
                                    .toList());
                }
            }
        }
    }
}

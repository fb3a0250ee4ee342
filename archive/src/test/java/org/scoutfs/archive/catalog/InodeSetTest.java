package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InodeSetTest {
    @ParameterizedTest
    @CsvSource({"1, 1000", "2, 1000000", "3, 100000000", "4, 9223372036854775807", "5, 17179869184"})
    void isASortedSet(long seed, long numbers) {
        Random random = new Random(seed);
        InodeSet set = new InodeSet();
        TreeSet<Long> model = new TreeSet<>(Long::compareUnsigned);
        for (int i = 0; i < 3000; i++) {
            long ino = random.nextInt(3) == 0 && !model.isEmpty()
                    ? model.first() + random.nextInt(200)
                    : 1 + random.nextLong(numbers);
            if (random.nextInt(100) == 0) {
                ino = -ino;
            }
            if (random.nextInt(4) == 0) {
                set.remove(ino);
                model.remove(ino);
            } else {
                assertThat(set.add(ino)).isEqualTo(model.add(ino));
            }
            assertThat(set.contains(ino)).isEqualTo(model.contains(ino));
            long from = random.nextBoolean() ? ino + 1 : random.nextLong(numbers);
            Long next = model.ceiling(from);
            assertThat(set.next(from)).isEqualTo(next == null ? 0 : next);
        }
    }
}

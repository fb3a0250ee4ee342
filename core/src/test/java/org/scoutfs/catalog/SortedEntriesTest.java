package org.scoutfs.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.format.Hashes;

@Tag("slow")
class SortedEntriesTest {
    private final long seed = Seeds.next("SortedEntriesTest");
    private final Random random = new Random(seed);

    /** An entry of a directory, all of whose entries are sorted by name, too. */
    private record Placed(long dir, CatalogEntries.Entry entry) {}

    private List<Placed> entries(int count) {
        List<Placed> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] name = ("n" + i + "x".repeat(random.nextInt(250))).getBytes(StandardCharsets.UTF_8);
            // few directories, one inode with many links, and numbers beyond the signed ones
            long ino = random.nextInt(5) == 0 ? 7 : random.nextLong();
            all.add(new Placed(1 + random.nextInt(3), new CatalogEntries.Entry(i, ino, random.nextInt(8), name)));
        }
        return all;
    }

    private static String line(long ino, long second, boolean byName, CatalogEntries.Entry entry) {
        return "%016x %016x %s %d %d %s"
                .formatted(
                        ino,
                        second,
                        byName,
                        entry.pos(),
                        entry.type(),
                        new String(entry.name(), StandardCharsets.UTF_8));
    }

    /** Everything comes once and in order, however little fits into memory. */
    @Test
    void runsInAFileGiveWhatMemoryWould() throws IOException {
        List<Placed> all = entries(1500);
        List<String> expected = new ArrayList<>();
        for (Placed placed : all) {
            CatalogEntries.Entry entry = placed.entry;
            expected.add(line(entry.ino(), placed.dir, false, entry));
            expected.add(line(placed.dir, Hashes.direntHash(entry.name()), true, entry));
        }
        expected.sort(null);
        for (long bytes : new long[] {1000, 20_000, 100_000, 1L << 30}) {
            List<String> found = new ArrayList<>();
            try (SortedEntries entries = new SortedEntries(bytes)) {
                for (Placed placed : all) {
                    entries.addLink(placed.dir, placed.entry);
                    entries.addName(placed.dir, placed.entry);
                }
                entries.sort();
                take(entries, found);
            }
            assertThat(found).isEqualTo(expected);
        }
    }

    private static void take(SortedEntries entries, List<String> into) throws IOException {
        List<String> same = new ArrayList<>();
        while (entries.hasNext(-1L)) {
            SortedEntries.Found found = entries.next();
            long second = found.byName() ? found.entry().hash() : found.dir();
            assertThat(found.ino())
                    .isEqualTo(found.byName() ? found.dir() : found.entry().ino());
            same.add(line(
                    found.ino(),
                    second,
                    found.byName(),
                    new CatalogEntries.Entry(
                            found.entry().pos(),
                            found.entry().ino(),
                            found.entry().type(),
                            found.entry().name())));
        }
        // What has the same place may come in any order.
        List<String> places = same.stream().map(line -> line.substring(0, 33)).toList();
        assertThat(places).isSorted();
        same.sort(null);
        into.addAll(same);
    }
}

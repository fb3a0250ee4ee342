package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.libc.NameText;

@Tag("slow")
class PathHistoryTest {
    private final CatalogFixture clock = new CatalogFixture();

    private static String text(List<byte[]> path) {
        return String.join("/", path.stream().map(NameText::decode).toList());
    }

    /** What people see of an inode. */
    private static String seen(@Nullable InodeItem item, long ino) {
        return item == null
                ? "gone"
                : ino + " " + item.mode() + " " + item.size() + " " + item.dataVersion() + " " + item.mtime();
    }

    @ParameterizedTest
    @ValueSource(longs = {41, 42, 43, 44})
    void saysEachChangeOfAPath(long seed) throws FsException, IOException {
        ModelVolume volume = new ModelVolume(new Random(seed));
        Catalog catalog = clock.catalog(new MemoryStorage(() -> clock.seconds), seed);
        Map<String, List<byte[]>> paths = new HashMap<>();
        List<Map<String, String>> seen = new ArrayList<>();
        CatalogState latest = null;
        for (int i = 0; i < 60; i++) {
            clock.seconds += 60;
            volume.change(8);
            latest = clock.publish(catalog, volume, latest);
            Map<String, String> now = new HashMap<>();
            for (List<byte[]> path : volume.paths()) {
                paths.put(text(path), path);
                now.put(text(path), seen(volume.item(path), volume.ino(path)));
            }
            seen.add(now);
        }
        Set<PathHistory.Change> changes = new HashSet<>();
        for (Map.Entry<String, List<byte[]>> path : paths.entrySet()) {
            List<String> expected = new ArrayList<>();
            String before = "gone";
            for (int i = 0; i < seen.size(); i++) {
                String now = seen.get(i).getOrDefault(path.getKey(), "gone");
                if (!now.equals(before)) {
                    expected.add(i + " " + now);
                }
                before = now;
            }
            List<String> found = new ArrayList<>();
            for (PathHistory.Moment moment : new PathHistory(
                            catalog, path.getValue(), (ino, inode) -> PathHistory.Stored.NOT)
                    .moments(Set.of())) {
                changes.add(moment.change());
                found.add(moment.state().number() + " "
                        + (moment.change() == PathHistory.Change.THERE
                                ? seen(moment.inode().item(), moment.ino())
                                : "gone"));
            }
            assertThat(found).as(path.getKey()).isEqualTo(expected);
        }
        assertThat(changes).containsExactlyInAnyOrder(PathHistory.Change.values());
    }
}

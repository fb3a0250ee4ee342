package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;

/** Prune gets exactly the inodes that exist in some kept state. */
class StateInodesTest {
    private final CatalogFixture clock = new CatalogFixture();
    private final MemoryStorage storage = new MemoryStorage(() -> clock.seconds);

    private static String text(long ino, CatalogInode inode) {
        return ino + " " + Arrays.hashCode(inode.encode(ModelVolume.FORMAT_VERSION));
    }

    private static void walk(Catalog catalog, StateWalk.Visitor visitor) throws FsException, IOException {
        new StateWalk(List.of(catalog), visitor).run(new TreeSet<>(catalog.allStates()));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void theyAreThoseOfAllStatesReadOneByOne(long seed) throws Exception {
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        Catalog catalog = clock.catalog(storage, seed);
        for (int history = 0; history < 2; history++) {
            clock.history = new HistoryId(history + 1, 0);
            ModelVolume volume = new ModelVolume(random);
            volume.change(seed % 2 == 0 ? 6000 : 10);
            CatalogState latest = null;
            for (int round = 0; round < 30; round++) {
                clock.seconds += random.nextInt(1500);
                volume.change(1 + random.nextInt(40));
                latest = clock.publish(catalog, volume, latest);
                latest = random.nextBoolean() ? TestCatalogs.merge(catalog, latest) : latest;
            }
        }
        StateObjects.delete(
                storage,
                catalog.states().stream().filter(_ -> random.nextBoolean()).toList());
        CatalogState thinned = catalog.states().get(3);
        TestCatalogs.thin(catalog, thinned, 1);

        Set<String> expected = new HashSet<>();
        for (CatalogState state : catalog.allStates()) {
            CatalogLookup lookup = catalog.lookup(state);
            catalog.source(state).forEach(record -> {
                if (record.kind() == CatalogRecord.Kind.INODE && lookup.keeps(record.ino())) {
                    expected.add(text(record.ino(), CatalogInode.decode(record.value())));
                }
            });
        }
        Set<String> found = new HashSet<>();
        walk(catalog, (_, ino, inode, _) -> found.add(text(ino, inode)));
        assertThat(found).isEqualTo(expected);
    }

    @Test
    void whatStatesShareIsReadOnce() throws Exception {
        Catalog catalog = clock.catalog(storage, 1);
        ModelVolume volume = new ModelVolume(new Random(1));
        volume.change(6000);
        CatalogState latest = null;
        for (int round = 0; round < 50; round++) {
            volume.change(1);
            latest = clock.publish(catalog, volume, latest);
        }
        List<Long> visits = new ArrayList<>();
        walk(catalog, (_, ino, _, _) -> visits.add(ino));
        assertThat(visits).hasSizeLessThan(2 * Set.copyOf(visits).size());
    }
}

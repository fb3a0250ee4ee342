package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.error.FsException;

/** Each state is what the volume was, whatever is published, merged and pruned. */
@Tag("slow")
class CatalogModelTest {
    private final CatalogFixture clock = new CatalogFixture();

    private static void checkAll(Catalog catalog, Map<CatalogState, List<String>> expected)
            throws FsException, IOException {
        for (CatalogState state : catalog.states()) {
            assertThat(ModelVolume.read(catalog.source(state))).as("%s", state).isEqualTo(expected.get(state));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void everyStateIsWhatTheVolumeWas(long seed) throws FsException, IOException {
        Random random = new Random(seed);
        ModelVolume volume = new ModelVolume(random);
        Catalog catalog = clock.catalog(new MemoryStorage(() -> clock.seconds), seed);
        Map<CatalogState, List<String>> expected = new HashMap<>();
        CatalogState latest = null;
        for (int round = 0; round < 150; round++) {
            clock.seconds += random.nextInt(20_000);
            volume.change(1 + random.nextInt(40));
            latest = clock.publish(catalog, volume, latest);
            expected.put(latest, volume.records());
            if (random.nextInt(3) > 0) {
                latest = TestCatalogs.merge(catalog, latest);
                expected.put(latest, volume.records());
            }
            if (random.nextInt(10) == 0) {
                clock.prune(catalog, 10 * CatalogFixture.DAY);
                checkAll(catalog, expected);
            }
        }
        checkAll(catalog, expected);
        assertThat(catalog.latest()).isEqualTo(latest);
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12})
    void lookupsFindWhatIsThere(long seed) throws FsException, IOException {
        Random random = new Random(seed);
        ModelVolume volume = new ModelVolume(random);
        Catalog catalog = clock.catalog(new MemoryStorage(() -> clock.seconds), seed);
        CatalogState latest = null;
        for (int round = 0; round < 30; round++) {
            volume.change(50);
            latest = TestCatalogs.merge(catalog, clock.publish(catalog, volume, latest));
        }
        CatalogLookup lookup = catalog.lookup(latest);
        for (List<byte[]> path : volume.paths()) {
            var found = lookup.path(path);
            assertThat(found).hasSameSizeAs(path);
            long ino = found.isEmpty() ? 1 : found.getLast().ino();
            var inode = lookup.inode(ino);
            assertThat(inode).isNotNull();
            assertThat(inode.item()).usingRecursiveComparison().isEqualTo(volume.item(path));
            List<byte[]> wrong = new ArrayList<>(path);
            wrong.add(new byte[] {'x'});
            assertThat(lookup.path(wrong)).hasSameSizeAs(path);
        }
    }
}

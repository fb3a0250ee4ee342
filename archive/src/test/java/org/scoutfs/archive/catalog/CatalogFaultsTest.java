package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.error.FsException;

/** Killed agents, damaged objects, agents that should not work at once. */
@Tag("slow")
class CatalogFaultsTest {
    private static final long SEED = 20;

    private final CatalogFixture clock = new CatalogFixture();

    /** What a catalog has to be at its states; also at one that was written when its writer heard of a failure. */
    private final Map<Long, List<String>> expectedBySeq = new HashMap<>();

    private void checkAll(Catalog catalog) throws FsException, IOException {
        for (CatalogState state : catalog.states()) {
            assertThat(ModelVolume.read(catalog.source(state)))
                    .as("%s", state)
                    .isEqualTo(expectedBySeq.get(state.seq()));
        }
    }

    /** Changes, publishes, merges and prunes. */
    private void work(Catalog catalog, ModelVolume volume, int rounds) throws FsException, IOException {
        @Nullable CatalogState latest = catalog.latest();
        for (int i = 0; i < rounds; i++) {
            clock.seconds += CatalogFixture.DAY / 2;
            volume.change(20);
            expectedBySeq.put(volume.seq, volume.records());
            latest = TestCatalogs.merge(catalog, clock.publish(catalog, volume, latest));
            clock.prune(catalog, 3 * CatalogFixture.DAY);
        }
    }

    @Test
    void everyStateIsWholeWhereverAnAgentIsKilled() throws FsException, IOException {
        MemoryStorage calm = new MemoryStorage(() -> clock.seconds);
        work(clock.catalog(calm, SEED), new ModelVolume(new Random(SEED)), 12);
        assertThat(calm.calls).isGreaterThan(200);
        for (int calls = 0; calls < calm.calls; calls++) {
            expectedBySeq.clear();
            MemoryStorage storage = new MemoryStorage(() -> clock.seconds);
            storage.failAfter(calls);
            ModelVolume volume = new ModelVolume(new Random(SEED));
            assertThatThrownBy(() -> work(clock.catalog(storage, SEED), volume, 12))
                    .hasMessageContaining("killed");

            Catalog next = clock.catalog(new MemoryStorage(storage), SEED + 1);
            checkAll(next);
            work(next, volume, 3);
            checkAll(next);
        }
    }

    @Test
    void damagedBytesAreToldAndNeverTakenForRecords() throws FsException, IOException {
        MemoryStorage storage = new MemoryStorage(() -> clock.seconds);
        Catalog catalog = clock.catalog(storage, SEED);
        work(catalog, new ModelVolume(new Random(SEED)), 7);
        // leaves no segment that no state needs
        clock.prune(catalog, Long.MAX_VALUE);
        Random random = new Random(SEED);
        int reported = 0;
        for (String name : storage.objects.keySet().stream()
                .filter(one -> one.startsWith(Catalog.FOLDER))
                .toList()) {
            byte[] sound = storage.objects.get(name);
            for (int i = 0; i < 60; i++) {
                byte[] damaged = sound.clone();
                damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
                reported += checkDamaged(
                        catalog, storage, name, i < 50 ? damaged : Arrays.copyOf(sound, i % 10 * sound.length / 10));
            }
            storage.objects.remove(name);
            reported += name.startsWith(Segment.FOLDER) ? readAll(catalog, name) : 0;
            storage.objects.put(name, sound);
        }
        assertThat(reported).isGreaterThan(60);
        checkAll(catalog);
    }

    private int checkDamaged(Catalog catalog, MemoryStorage storage, String name, byte[] damaged)
            throws FsException, IOException {
        storage.objects.put(name, damaged);
        int reported = readAll(catalog, name);
        assertThat(reported).as(name).isPositive();
        return reported;
    }

    /** How many states say that an object is damaged; all others are right. */
    private int readAll(Catalog catalog, String damaged) throws FsException, IOException {
        int reported = 0;
        for (CatalogState state : catalog.states()) {
            try {
                assertThat(ModelVolume.read(catalog.source(state))).isEqualTo(expectedBySeq.get(state.seq()));
            } catch (DamagedObjectException e) {
                assertThat(e).hasMessageContaining(damaged).hasMessageContaining("memory");
                reported++;
            }
        }
        return reported;
    }

    @Test
    void laterFormatsAreRefusedWithWhatToDo() throws FsException, IOException {
        MemoryStorage storage = new MemoryStorage(() -> clock.seconds);
        Catalog catalog = clock.catalog(storage, SEED);
        work(catalog, new ModelVolume(new Random(SEED)), 1);
        CatalogState latest = catalog.latest();
        assertThat(latest).isNotNull();
        storage.objects.replaceAll((name, bytes) -> {
            byte[] later = bytes.clone();
            if (name.startsWith(Segment.FOLDER)) {
                later[later.length - 1] = 2;
            }
            return later;
        });
        assertThatThrownBy(() -> ModelVolume.read(catalog.source(latest)))
                .hasMessageContaining("format version 2")
                .hasMessageContaining("use a newer one");
        storage.objects.put(
                latest.name(), "scoutfs-catalog-state 2\nanything".getBytes(java.nio.charset.StandardCharsets.UTF_8));
        assertThatThrownBy(() -> catalog.source(latest))
                .hasMessageContaining("format version 2")
                .hasMessageContaining("use a newer one");
    }

    @Test
    void twoAgentsThatPublishAtOnceDoNotHarmEachOther() throws FsException, IOException {
        MemoryStorage storage = new MemoryStorage(() -> clock.seconds);
        Catalog one = clock.catalog(storage, 1);
        Catalog other = clock.catalog(new MemoryStorage(storage), 2);
        ModelVolume volume = new ModelVolume(new Random(SEED));
        CatalogState first = clock.publish(one, volume, null);
        expectedBySeq.put(first.seq(), volume.records());
        CatalogState ofOne = first;
        CatalogState ofOther = first;
        List<CatalogState> published = new ArrayList<>(List.of(first));
        for (int i = 0; i < 20; i++) {
            volume.change(10);
            expectedBySeq.put(volume.seq, volume.records());
            ofOne = TestCatalogs.merge(one, clock.publish(one, volume, ofOne));
            if (i % 3 == 0) {
                volume.change(10);
                expectedBySeq.put(volume.seq, volume.records());
            }
            ofOther = TestCatalogs.merge(other, clock.publish(other, volume, ofOther));
            published.addAll(List.of(ofOne, ofOther));
        }
        assertThat(one.states()).containsAll(published);
        checkAll(one);
    }

    @Test
    void anUpdateOfAPrunedStateIsWithdrawn() throws FsException, IOException {
        Catalog catalog = clock.catalog(new MemoryStorage(() -> clock.seconds), SEED);
        ModelVolume volume = new ModelVolume(new Random(SEED));
        work(catalog, volume, 1);
        CatalogState old = catalog.latest();
        assertThat(old).isNotNull();
        try (CatalogUpdate update = catalog.update(old.history(), old)) {
            volume.read(old.seq(), update::add);
            work(catalog, volume, 20);
            List<CatalogState> states = catalog.states();
            assertThat(states).doesNotContain(old);
            assertThatThrownBy(() -> update.publish(volume.seq, clock.seconds))
                    .isInstanceOf(DamagedObjectException.class)
                    .hasMessageContaining("begin again with the latest state");
            assertThat(catalog.states()).isEqualTo(states);
        }
    }
}

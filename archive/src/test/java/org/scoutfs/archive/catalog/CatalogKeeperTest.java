package org.scoutfs.archive.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.volume.VolumeChanges;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;
import org.scoutfs.catalog.CommittedCatalog;
import org.scoutfs.error.FsException;

class CatalogKeeperTest {
    private final CatalogFixture clock = new CatalogFixture();
    private final MemoryStorage storage = new MemoryStorage(() -> clock.seconds);
    private final Catalog catalog = clock.catalog(storage, 1);

    private void check(ModelVolume volume) throws FsException, IOException {
        CatalogState latest = catalog.latest();
        assertThat(latest).isNotNull();
        assertThat(ModelVolume.read(catalog.source(latest))).isEqualTo(volume.records());
    }

    @ParameterizedTest
    @ValueSource(longs = {31, 32, 33})
    @Tag("slow")
    void followsAVolumeThroughFailures(long seed) throws FsException, IOException {
        Random random = new Random(seed);
        ModelVolume volume = new ModelVolume(random);
        VolumeChanges moving = (afterSeq, visitor) -> {
            CommittedCatalog.Progress progress = volume.read(afterSeq, visitor);
            if (random.nextInt(4) > 0) {
                return progress;
            }
            volume.change(5);
            return new CommittedCatalog.Progress(progress.seq(), false);
        };
        MemoryStorage unsteady = new MemoryStorage(storage);
        try (CatalogKeeper keeper = TestCatalogs.keeper(clock.catalog(unsteady, 2), moving, clock)) {
            for (int i = 0; i < 300; i++) {
                clock.seconds += 60;
                volume.change(random.nextInt(10));
                unsteady.failAfter(random.nextInt(3) == 0 ? random.nextInt(12) : Long.MAX_VALUE);
                try {
                    if (TestCatalogs.update(keeper) != null) {
                        check(volume);
                    }
                    keeper.merge();
                } catch (IOException e) {
                    assertThat(e).hasMessageContaining("killed");
                }
            }
            unsteady.failAfter(Long.MAX_VALUE);
            volume.change(3);
            assertThat(TestCatalogs.update(keeper)).isNotNull();
            check(volume);

            assertThat(keeper.writtenRecords()).isPositive();
        }
    }

    @Test
    void aVolumeWithoutQuotaRulesGetsNoStateForACommitThatChangesNothing() throws FsException, IOException {
        long[] seq = {0};
        VolumeChanges changes = (_, visitor) -> {
            visitor.record(new CatalogRecord(0, CatalogRecord.Kind.VOLUME, 1, new byte[0]));
            return new CommittedCatalog.Progress(++seq[0], true);
        };
        try (CatalogKeeper keeper = TestCatalogs.keeper(catalog, changes, clock)) {
            assertThat(TestCatalogs.update(keeper)).isNotNull();
            assertThat(TestCatalogs.update(keeper)).isNull();
        }
    }

    @Test
    void aStateIsReadOnlyOnceToDecideOnAMerge() throws FsException, IOException {
        try (CatalogKeeper keeper = TestCatalogs.keeper(catalog, new ModelVolume(new Random(1)), clock)) {
            assertThat(TestCatalogs.update(keeper)).isNotNull();
            keeper.merge();
            long calls = storage.calls;
            keeper.merge();
            assertThat(storage.calls).isEqualTo(calls);
        }
    }

    @Test
    void runsThatAreAsBeforeAreLeftOut() throws FsException, IOException {
        List<CatalogRecord> given = new ArrayList<>();
        long[] seq = {1};
        VolumeChanges changes = (afterSeq, visitor) -> {
            for (CatalogRecord record : given) {
                visitor.record(record);
            }
            return new CommittedCatalog.Progress(seq[0], true);
        };
        try (CatalogKeeper keeper = TestCatalogs.keeper(catalog, changes, clock)) {
            given.add(new CatalogRecord(0, Kind.VOLUME, 0, new byte[10]));
            given.add(new CatalogRecord(2, Kind.ENTRIES, 0, new byte[10]));
            given.add(new CatalogRecord(2, Kind.ENTRIES, 1, new byte[10]));
            assertThat(TestCatalogs.update(keeper)).isNotNull();
            assertThat(keeper.writtenRecords()).isEqualTo(2);
            given.set(0, new CatalogRecord(0, Kind.VOLUME, 0, new byte[] {1}));
            assertThat(TestCatalogs.update(keeper))
                    .as("only the super block is another one")
                    .isNull();
            given.set(2, new CatalogRecord(2, Kind.ENTRIES, 1, new byte[11]));
            assertThat(TestCatalogs.update(keeper)).isNotNull();
            assertThat(keeper.writtenRecords()).isEqualTo(3);
        }
    }

    @Test
    void buildsOnNoStateThatWasPruned() throws FsException, IOException {
        ModelVolume volume = new ModelVolume(new Random(5));
        try (CatalogKeeper keeper = TestCatalogs.keeper(catalog, volume, clock)) {
            TestCatalogs.update(keeper);
            for (int i = 0; i < 5; i++) {
                clock.seconds += CatalogFixture.DAY;
                volume.change(10);
                clock.publish(catalog, volume, catalog.latest());
            }
            clock.prune(catalog, CatalogFixture.DAY);
            volume.change(10);
            assertThatThrownBy(() -> TestCatalogs.update(keeper))
                    .hasMessageContaining("begin again with the latest state");
            assertThat(TestCatalogs.update(keeper)).isNotNull();
            check(volume);
        }
    }

    @Test
    void buildsOnNoStateThatIsAheadOfTheVolume() throws FsException, IOException {
        ModelVolume first = new ModelVolume(new Random(5));
        // as if a copy of the metadata had been brought back: it goes on in another way
        ModelVolume second = new ModelVolume(new Random(5));
        first.change(50);
        second.change(50);
        VolumeChanges[] volume = {first};
        VolumeChanges changes = (afterSeq, visitor) -> volume[0].read(afterSeq > second.seq ? 0 : afterSeq, visitor);
        try (CatalogKeeper keeper = TestCatalogs.keeper(catalog, changes, clock)) {
            for (int i = 0; i < 20; i++) {
                first.change(10);
                TestCatalogs.update(keeper);
                keeper.merge();
            }
            check(first);
            second.change(20);
            volume[0] = second;
            assertThat(keeper.read()).isEqualTo(CatalogKeeper.Read.WENT_BACK);
        }
    }

    @Test
    void followsAVolumeThatWasMadeOfAnEarlierState() throws FsException, IOException {
        ModelVolume lost = new ModelVolume(new Random(5));
        ModelVolume made = new ModelVolume(new Random(5));
        lost.change(100);
        made.change(100);
        CatalogState early;
        try (CatalogKeeper keeper = TestCatalogs.keeper(catalog, lost, clock)) {
            early = TestCatalogs.update(keeper);
            assertThat(early).isNotNull();
            lost.change(50);
            assertThat(TestCatalogs.update(keeper)).isNotNull();
        }
        CatalogState renewed = catalog.republish(early, new HistoryId(2, 0), 0, clock.seconds);
        assertThat(catalog.latest()).isEqualTo(renewed);
        check(made);
        // it may have come further than the lost one ever did
        made.seq = lost.seq + 10;
        made.change(5);
        try (CatalogKeeper keeper = TestCatalogs.keeper(catalog, made, clock)) {
            assertThat(TestCatalogs.update(keeper)).isNotNull();
            check(made);
        }
    }
}

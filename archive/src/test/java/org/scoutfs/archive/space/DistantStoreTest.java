package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.Workers;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.archive.past.Outcome;
import org.scoutfs.archive.past.StoredBytes;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Read;
import org.scoutfs.archive.store.StagedParts;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.Traffic;
import org.scoutfs.archive.upkeep.CopyScan;
import org.scoutfs.archive.upkeep.Findings;
import org.scoutfs.archive.upkeep.Retirement;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.format.InodeItem;
import org.scoutfs.host.HostClock;

/**
 * Work with a bucket whose requests each take 100 ms of simulated time, however many are in flight. One request after
 * the other would take that time for each part or file.
 */
@Tag("slow")
class DistantStoreTest {
    private static final long REQUEST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int PART = ArchiveStore.PART_BYTES;
    private static final int UNPACKED = PackWriter.FILE_BYTES + 1;
    /** An object ends with its table, which is read with the bytes before it. */
    private static final int END_BYTES = 64 << 10;

    private RecallFixture f;

    @BeforeEach
    void mount(@TempDir Path directory) throws Exception {
        f = new RecallFixture(directory, true);
    }

    /** Returns how many requests could have followed each other in the time of a step. */
    private long roundTrips(RecallFixture.Step step) throws Exception {
        HostClock clock = f.node.host.clock();
        f.storage.delay = _ -> clock.sleep(REQUEST_NANOS);
        f.storage.readBytes.set(0);
        long start = clock.nanoTime();
        step.run();
        f.storage.delay = _ -> {};
        return (clock.nanoTime() - start) / REQUEST_NANOS;
    }

    private void stage(List<Long> files) throws Exception {
        try (BulkStage stage = new BulkStage(f.staging.context(), false)) {
            for (long ino : files) {
                stage.add(ino, null);
            }
            assertThat(stage.finish()).isZero();
        }
    }

    private ArchiveContext otherProcess(Traffic traffic) throws Exception {
        ArchiveStore store = f.openAgain();
        KnownStore known = new KnownStore(store.id(), "far", "far", KnownStore.State.ACTIVE, 0, 0).withTraffic(traffic);
        ArchiveSettings settings = TestContexts.ONE_COPY.with(known);
        StoreSet stores =
                new StoreOpener(_ -> store, f.node.host, 0).openKnown(settings).toSet(settings);
        return new ArchiveContext(f.volume, stores, f.log);
    }

    private List<Releaser.Outcome> release(List<Long> files, Traffic traffic) throws Exception {
        Releaser releaser = new Releaser(otherProcess(traffic), _ -> false, false);
        return releaser.releaseAll(releaser.statuses().read(files), _ -> 0, Long.MAX_VALUE).stream()
                .map(Releaser.Result::outcome)
                .toList();
    }

    private void requireReleased(List<Long> files, Traffic traffic) throws Exception {
        assertThat(release(files, traffic)).as("%s", f.lines).containsOnly(Releaser.Outcome.RELEASED);
    }

    @Test
    void thePartsOfALargeFileAreInFlightTogetherAndComeOnce() throws Exception {
        f.run(() -> {
            List<Long> file = f.released(1, 24 * PART);

            assertThat(roundTrips(() -> stage(file))).as("staging").isLessThan(10);
            assertThat(f.storage.readBytes).hasValue(24L * PART + END_BYTES);
            assertThat(f.online(file)).isEqualTo(file);

            assertThat(roundTrips(() -> requireReleased(file, Traffic.UNLIMITED)))
                    .as("release")
                    .isLessThan(10);
            assertThat(f.storage.readBytes).hasValue(24L * PART + END_BYTES);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeFileEndsItsTurnOnlyIfAnotherWaits(boolean othersWait) throws Exception {
        f.run(() -> {
            StageJob job = new StageJob(
                    f.staging, OfflineFile.unknown(f.released(1, 33 * PART).getFirst()));
            assertThat(job.stageSlice(() -> othersWait)).isEqualTo(othersWait ? null : new RecallResult.Staged());
        });
    }

    @Test
    void manyFilesAreInFlightTogether() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(48, UNPACKED);

            assertThat(roundTrips(() -> stage(files))).as("staging").isLessThan(12);
            assertThat(f.storage.reads).hasSameSizeAs(files);
            assertThat(f.online(files)).isEqualTo(files);

            assertThat(roundTrips(() -> assertThat(verify().summary())
                            .startsWith("verified 48 objects")
                            .contains("damaged or missing 0")))
                    .as("verify")
                    .isLessThan(12);
            assertThat(roundTrips(() -> requireReleased(files, Traffic.UNLIMITED)))
                    .as("release")
                    .isLessThan(12);
            assertThat(f.storage.reads).hasSize(3 * files.size());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1000, UNPACKED})
    void filesThatAreRestoredInTurnAreReadAhead(int size) throws Exception {
        f.run(() -> {
            SequencedMap<Long, ContentsChoice.Choice> files = new LinkedHashMap<>();
            for (long ino : f.released(48, size)) {
                InodeItem item = new InodeItem();
                item.setSize(size);
                ContentsChoice.Copy copy =
                        new ContentsChoice.Copy(f.store, ArchiveRecord.of(f.facts(ino), f.store), false);
                files.put(
                        ino,
                        new ContentsChoice.Choice(
                                Outcome.EXACT, new CatalogInode(item, List.of(), null, null), List.of(copy)));
            }

            assertThat(roundTrips(() -> restore(files, size))).isLessThan(10);
            assertThat(f.storage.reads).hasSize(size == UNPACKED ? files.size() : 1);
        });
    }

    private void restore(SequencedMap<Long, ContentsChoice.Choice> files, int size) throws Exception {
        SequencedMap<Long, BatchReader.Item> items = new LinkedHashMap<>();
        files.forEach((ino, chosen) -> items.put(ino, StoredBytes.item(chosen)));
        try (BatchReader<Long, Read> ahead = BatchReader.of(f.staging.stores(), CopyAccess.EARLIER, items)) {
            int number = 0;
            for (long ino : files.keySet()) {
                byte[] bytes = new byte[size];
                try (StoredBytes stored = new StoredBytes(files.get(ino), () -> ahead.take(ino))) {
                    assertThat(stored.nextData(0)).isZero();
                    assertThat(stored.read(0, MemorySegment.ofArray(bytes))).isEqualTo(size);
                }
                assertThat(bytes).isEqualTo(AgentFixture.bytes(number++, size));
            }
        }
    }

    @Test
    void theCopiesOfARetiringStoreAreInFlightTogether(@TempDir Path directory) throws Exception {
        f.run(() -> {
            List<Long> files = f.released(48, UNPACKED);
            TestStores.createPacked(directory.resolve("heir"), 9, f.volume.fsid());
            ArchiveStore heir = new TestStorage(directory.resolve("heir")).open();
            ArchiveContext context = TestContexts.of(f.volume, List.of(f.store, heir), f.node.host, f.log);

            assertThat(roundTrips(() -> assertThat(
                                    new Retirement(context, f.store, heir).run().copies())
                            .isEqualTo(48)))
                    .isLessThan(24);
            for (long ino : files) {
                assertThat(ArchiveRecord.of(f.facts(ino), heir)).isNotNull();
            }
        });
    }

    @Test
    void aDamagedCopyAmongThoseInFlightIsFoundAndKeepsItsFile() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(6, UNPACKED);
            stage(files);
            damage(files.get(4));

            assertThat(release(files, Traffic.UNLIMITED))
                    .containsOnlyOnce(Releaser.Outcome.REFUSED)
                    .element(4)
                    .isEqualTo(Releaser.Outcome.REFUSED);

            assertThat(verify().damaged()).isOne();
            assertThat(f.online(files)).containsExactly(files.get(4));
        });
    }

    private Findings verify() throws Exception {
        return TestUpkeep.verify(f.staging.context(), f.store, new Verification.Options(false, true, null));
    }

    private void damage(long ino) throws Exception {
        byte[] bytes = f.storage.storage.get(f.place(ino).object());
        bytes[5]++;
        f.storage.storage.put(f.place(ino).object(), bytes);
    }

    @Test
    void aProgramThatReadsLargerFilesInTurnFindsTheNextOnesOnline() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(48, UNPACKED);
            RecallQueue.Capacity capacity = new RecallQueue.Capacity(8, 32);
            try (Workers threads =
                    new Workers("stage", capacity.threads(f.staging.stores()), f.node.host.threads()::platform)) {
                ProgramRecalls recalls =
                        new ProgramRecalls(new RecallQueue(f.staging, threads, capacity, RecallLane.NONE), true);

                assertThat(f.serve(recalls, f.program(1, files.subList(0, 1)))).isEqualTo("done");
                f.pause(1);
                assertThat(f.online(files)).as("after one file").hasSize(1);

                assertThat(roundTrips(() -> assertThat(f.serve(recalls, f.program(1, files)))
                                .isEqualTo("done")))
                        .isLessThan(16);
                f.pause(1);
                assertThat(f.storage.reads).hasSameSizeAs(files);
            }
        });
    }

    @Test
    void otherHostsVerifyAStoreOnlyInThePlaceThatTheVolumeKnows() throws Exception {
        f.run(() -> {
            StoreSet known = otherProcess(Traffic.UNLIMITED).stores();
            StoreSet replica = new StoreOpener(_ -> f.store, f.node.host, 0)
                    .openNamed(List.of("replica"), known.settings())
                    .toSet(known.settings());

            assertThat(CopyScan.isShared(known, known.all().getFirst())).isTrue();
            assertThat(CopyScan.isShared(replica, f.store)).isFalse();
        });
    }

    @Test
    void readingAheadOrdersNoRestore() throws Exception {
        f.run(() -> {
            List<Long> files = f.released(6, UNPACKED);
            String cold = f.place(files.get(3)).object();
            f.storage.cold = cold::equals;
            ProgramRecalls recalls = new ProgramRecalls(TestContexts.queue(f.staging), true);

            assertThat(f.serve(recalls, f.program(1, files.subList(0, 2)))).isEqualTo("done");

            assertThat(f.online(files)).contains(files.get(4)).doesNotContain(files.get(3));
            assertThat(f.storage.ordered).isEmpty();
        });
    }

    /** Stages files of each kind with a command. */
    private List<Long> justStaged() throws Exception {
        List<Long> files = new ArrayList<>(f.released(3, 100));
        files.addAll(f.released(2, UNPACKED));
        files.addAll(f.released(1, 2 * PART + 1));
        stage(files);
        f.store.staged().times().saveForCommand();
        f.storage.readBytes.set(0);
        return files;
    }

    @Test
    void whatWasJustStagedIsReleasedWithoutAnotherDownload() throws Exception {
        f.run(() -> {
            requireReleased(justStaged(), Traffic.UNLIMITED);

            assertThat(f.storage.readBytes).hasValue(END_BYTES);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyIsReadBackIfItWasStagedLongAgoOrWrittenSince(boolean written) throws Exception {
        f.run(() -> {
            List<Long> files = justStaged();
            damage(files.getLast());
            long now = f.node.host.clock().wallTime().seconds();
            if (written) {
                f.storage.writtenSeconds = now;
            } else {
                f.store.staged().add(f.place(files.getLast()), 0, now - StagedParts.TRUST_SECONDS);
                f.store.staged().times().save("commands");
            }

            assertThat(release(files, Traffic.UNLIMITED).getLast()).isEqualTo(Releaser.Outcome.REFUSED);
        });
    }

    @Test
    void aStoreMayAcceptTheServersChecksumButNotAnotherOne() throws Exception {
        f.run(() -> {
            List<Long> files = new ArrayList<>(f.released(3, 100));
            files.addAll(f.released(2, PART + 1));
            stage(files);
            Traffic checksum = new Traffic(0, 0, true);
            f.storage.readBytes.set(0);

            requireReleased(files.subList(0, 4), checksum);
            assertThat(f.storage.readBytes).hasValue(0);

            damage(files.getLast());
            assertThat(release(files.subList(4, 5), checksum)).containsExactly(Releaser.Outcome.REFUSED);
        });
    }

    @Test
    void theLimitOfAStoreHoldsForAllItsTransfersTogether() throws Exception {
        f.run(() -> {
            List<Long> files = new ArrayList<>(f.released(8, UNPACKED));
            files.addAll(f.released(1, 4 * PART));
            stage(files);

            long tenths = roundTrips(() -> requireReleased(files, new Traffic(0, 1 << 20, false)));

            // These are 24 MiB. Nothing waits for the last part to be paid.
            assertThat(tenths).isBetween(195L, 250L);
        });
    }
}

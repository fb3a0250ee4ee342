package org.scoutfs.archive.upkeep;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.upkeep.PruneFixture.DAY;
import static org.scoutfs.archive.upkeep.PruneFixture.HOUR;
import static org.scoutfs.archive.upkeep.PruneFixture.LARGE;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.copy.Copier;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.TestRoster;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.Table;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;

/** What nothing needs goes, and nothing else. */
@SuppressWarnings("NullAway.Init")
class PruneTest {
    @TempDir
    private Path dir;

    private PruneFixture f;

    private void make(int version) throws Exception {
        f = new PruneFixture(dir, version);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4})
    void copiesGoWithTheLastStateThatHasThem(int version) throws Exception {
        make(version);
        long small = f.archived(100);
        long large = f.archived(LARGE);
        long removed = f.archived(200);
        f.publish();
        f.rewrite(small);
        f.rewrite(large);
        f.volume.unlink(removed);
        f.publish();
        f.pass(HOUR);

        assertThat(f.prune(0, 2 * HOUR).objects()).isZero();
        f.assertNothingIsLost();
        Prune.Result result = f.prune(0, HOUR);
        // the removed file still is in a segment of the latest state
        assertThat(result.summary(false)).matches("removed 3 objects, 10\\d{5} bytes, and 1 state; kept 2");
        assertThat(result.states()).isOne();
        f.assertNothingIsLost();
        assertThat(f.names("tables/")).hasSize(version == 1 ? 1 : 2);
        assertThat(f.output()).startsWith("cut-off: objects written after 1970-01-");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void youngObjectsStay(int version) throws Exception {
        make(version);
        f.volume.unlink(f.archived(100));
        f.publish();
        f.pass(98);
        assertThat(f.prune(101, 0).objects()).isZero();
        assertThat(f.prune(100, 0).objects()).isOne();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 365 * DAY})
    void aCopyStaysThatTheNextStateOfAnAgentMayName(long skew) throws Exception {
        make(4);
        f.stateSkew = skew;
        f.publish();
        f.volume.unlink(f.archived(100));
        f.pass(10);
        Map<String, String> agent = TestRoster.runningOn(f.volume.ident());

        f.volume.root.moreRecords.putAll(agent);
        assertThat(f.prune().objects()).isZero();
        f.volume.root.moreRecords.keySet().removeAll(agent.keySet());
        assertThat(f.prune().objects()).isOne();
    }

    @Test
    void aClockThatIsAheadRemovesNothingEarly() throws Exception {
        make(4);
        long ino = f.archived(100);
        f.publish();
        f.volume.unlink(ino);
        f.publish();
        f.agent.clock.skew(365 * DAY);

        Prune.Result result = f.run(DAY, DAY, false);
        assertThat(result.objects() + result.states()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void anotherCopyWithTheSameNumberAndVersionGoes(int version) throws Exception {
        make(version);
        long ino = f.archived(LARGE);
        CopyLocation first = f.place(ino);
        FakeVolume.Inode file = f.volume.inode(ino);
        file.version = 0;
        file.record = null;
        file.moreRecords.clear();
        f.rewrite(ino);
        f.publish();
        assertThat(f.place(ino).name().version()).isEqualTo(first.name().version());
        assertThat(f.prune().objects()).isOne();
        assertThat(f.path(first.object())).doesNotExist();
        f.assertNothingIsLost();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aCopyStaysWhileItsRecordOrInterimRecordIsAboutToBeSet(int version) throws Exception {
        make(version);
        f.publish();
        long ino = f.volume.create(AgentFixture.bytes(1, 100));
        List<Long> removed = new ArrayList<>();
        f.volume.meanwhile = (call, _) -> {
            if (call == FakeVolume.Call.SET_RECORD) {
                f.volume.meanwhile = (_, _) -> {};
                removed.add(pruneKeepingNothing(true).objects());
                f.volume.write(ino, AgentFixture.bytes(2, 100));
                removed.add(pruneKeepingNothing(false).objects());
            }
        };
        f.archive();
        assertThat(removed).containsExactly(0L, 0L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aCopyThatWasNeverRecordedGoesAlthoughItsFileGetsNoLaterOne(int version) throws Exception {
        make(version);
        long ino = f.archived(100);
        FakeVolume.Inode file = f.volume.inode(ino);
        file.record = null;
        file.moreRecords.clear();
        f.volume.write(ino, new byte[0]);
        f.publish();

        assertThat(f.prune(DAY, 0).objects()).isZero();
        f.pass(DAY);
        assertThat(f.prune(DAY, 0).objects()).isOne();
    }

    private Prune.Result pruneKeepingNothing(boolean now) {
        try {
            f.keepPast(0);
            return f.run(new Prune.Options(0, 0, false, now, false, false));
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void anInterimCopyStaysForTheFileAndForAState() throws Exception {
        make(4);
        f.publish();
        long ino = f.archived(100);
        Map<String, String> records = f.volume.inode(ino).moreRecords;
        records.put(ArchiveRecord.interimName(f.store), records.remove(f.store.recordName()));
        assertThat(f.prune().objects()).isZero();
        f.publish();
        f.volume.unlink(ino);
        assertThat(f.prune().objects()).isZero();
        f.publish();
        assertThat(f.prune().objects()).isOne();
    }

    @Test
    void theCopyOfARepairStaysUntilItIsRecorded() throws Exception {
        make(4);
        long ino = f.archived(LARGE);
        f.publish();
        CopyLocation second;
        try (VolumeFile file = f.volume.open(ino, Volume.Access.READ)) {
            second = Objects.requireNonNull(new Copier(f.store, () -> false).copy(ino, file, file.state()));
        }
        assertThat(f.prune(HOUR, 0).objects()).isZero();
        f.pass(HOUR);
        assertThat(f.prune(HOUR, 0).objects()).isOne();
        assertThat(f.path(second.object())).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aFileWithoutANameKeepsItsCopies(int version) throws Exception {
        make(version);
        f.volume.inode(f.archived(100)).named = false;
        f.publish();

        Prune.Result result = f.run(0, 0, false);

        assertThat(result.objects() + result.problems()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void aStateThatIsReadBeforePruneAndPublishedAfterItIsWhole(int version) throws Exception {
        make(version);
        try (ObjectStorage.Held _ = f.store.tryLock()) {
            long changing = f.archived(100);
            f.publish();
            f.rewrite(changing);
            long brief = f.archived(200);
            List<CatalogRecord> read = f.read();
            f.rewrite(changing);
            f.volume.unlink(brief);
            f.pass(2 * HOUR);

            assertThat(pruneKeepingNothing(false).objects()).isZero();
            f.publish(read, f.catalog.latest());
            f.pass(PruneFixture.WAIT);
            assertThat(pruneKeepingNothing(false).objects()).isZero();
            f.assertNothingIsLost();

            f.publish();
            assertThat(f.prune().objects()).isEqualTo(3);
            f.assertNothingIsLost();
        }
    }

    @Test
    void besideAnAgentTheCopyOfAFileThatNoStateHadGoes() throws Exception {
        make(4);
        try (ObjectStorage.Held _ = f.store.tryLock()) {
            f.volume.unlink(f.archived(100));
            f.publish();
            f.publish();
            assertThat(f.prune().objects()).isOne();
        }
    }

    @Test
    void anAgentThatStartsAndEndsDuringPruneGetsAWholeState() throws Exception {
        make(4);
        f.publish();
        long ino = f.archived(100);
        f.storage.before = (method, name) -> {
            if (method.equals("list") && name.equals("packs/")) {
                f.storage.before = (_, _) -> {};
                try {
                    f.publish();
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
                f.volume.unlink(ino);
            }
        };
        assertThat(f.run(0, 0, false).objects()).isZero();
        f.assertNothingIsLost();
    }

    @Test
    void aVolumeThatWentBackIsRefusedUntilAnAgentHasRun() throws Exception {
        make(4);
        f.volume.unlink(f.archived(100));
        f.volume.root.moreRecords.clear();
        assertThatThrownBy(() -> f.run(0, 0, false))
                .hasMessageContaining("went back")
                .hasMessageContaining("run --once");
        assertThat(f.names("packs/")).hasSize(1);
        new History(f.volume, f.store, f.agent.host).begin();
        f.publish();
        assertThat(f.prune().objects()).isOne();
    }

    @Test
    void aSecondPruneIsRefused() throws Exception {
        make(4);
        try (ObjectStorage.Held _ = f.storage.tryLock("prune-lock")) {
            assertThatThrownBy(() -> f.run(0, 0, false)).hasMessageContaining("another prune works");
        }
    }

    @Test
    void aStoreThatTakesNoMoreObjectsIsPruned() throws Exception {
        make(4);
        f.volume.unlink(f.archived(LARGE));
        f.publish();
        f.storage.before = (method, _) -> {
            if (Set.of("put", "create", "lock").contains(method)) {
                throw new IOException("No space left on device");
            }
        };

        assertThat(f.prune().objects()).isOne();
    }

    @Test
    void failuresOfSomeObjectsAndFilesDoNotStopTheOthers() throws Exception {
        make(4);
        List<Long> inos = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            inos.add(f.archived(100));
        }
        String unreadable = f.place(inos.get(0)).object();
        String locked = f.place(inos.get(1)).object();
        String sound = f.place(inos.get(3)).object();
        long failing = inos.get(2);
        String failingPack = f.place(failing).object();
        f.rewrite(failing);
        inos.stream().filter(ino -> ino != failing).forEach(f.volume::unlink);
        f.publish();
        f.volume.meanwhile = (_, _) -> {
            throw new FsException(Errno.EIO);
        };
        f.storage.before = (method, name) -> {
            if (method.matches("get|read")
                    ? name.endsWith(unreadable)
                    : method.equals("delete") && name.equals(locked)) {
                throw new IOException("Permission denied");
            }
        };
        Prune.Result result = f.run(0, 0, false);
        assertThat(result.objects()).isOne();
        assertThat(result.problems()).isEqualTo(3);
        assertThat(f.names("packs/")).contains(unreadable, locked, failingPack).doesNotContain(sound);
        assertThat(f.output()).contains(unreadable, locked, "inode " + failing);
    }

    @ParameterizedTest
    @ValueSource(strings = {"catalog/histories/", "catalog/segments/"})
    void aDamagedStateKeepsAllContentsUntilItIsOld(String folder) throws Exception {
        make(4);
        long ino = f.archived(100);
        f.publish();
        f.volume.unlink(ino);
        f.flipByte(f.names(folder).getFirst(), 30);
        f.pass(2 * DAY);
        assertThat(f.run(0, 0, false).problems()).isOne();
        assertThat(f.catalog.isRebuildRequested()).isTrue();
        assertThat(f.output()).contains("nothing is removed", "restart the agent");

        f.publish(f.read(), null);
        assertThat(f.prune(0, HOUR).problems()).isOne();
        assertThat(f.output()).contains("--discard-lost-states");
        assertThat(f.names("packs/")).hasSize(1);
        assertThat(f.names("catalog/segments/")).hasSize(2);
        f.pass(HOUR);
        assertThat(f.prune(0, HOUR).summary(false)).matches("removed 1 objects, \\d+ bytes, and 1 state; kept 0");
        assertThat(f.names("catalog/segments/")).hasSize(1);
    }

    @Test
    void coldObjectsGoUnreadWhenAllOfThemIsDead() throws Exception {
        make(4);
        List<Long> mostlyDead = f.archived(10, 100);
        List<Long> dead = f.archived(3, 100);
        long large = f.archived(LARGE);
        f.storage.cold.addAll(f.names("packs/"));
        f.storage.cold.addAll(f.names("objects/"));
        mostlyDead.subList(1, 10).forEach(f.volume::unlink);
        dead.forEach(f.volume::unlink);
        f.volume.unlink(large);
        f.publish();
        f.storage.keepsDeleted = "the bucket keeps versions";
        assertThat(f.prune().summary(false)).matches("removed 4 objects, \\d+ bytes; kept 1");
        assertThat(f.names("packs/"))
                .containsExactly(f.place(mostlyDead.getFirst()).object());
        assertThat(f.output()).contains("the bytes are not freed: the bucket keeps versions");
    }

    @Test
    void aColdPackWithoutAWarmIndexIsDecidedFromTheRecords() throws Exception {
        make(3);
        long living = f.archived(100);
        long open = f.archived(100);
        f.storage.cold.addAll(f.names("packs/"));
        f.storage.delete(f.names("tables/"));
        f.volume.inode(open).named = false;
        assertThat(f.prune().problems()).isOne();
        assertThat(f.output()).contains("the catalog has no state of this volume yet");

        f.pass(DAY);
        f.publish();
        assertThat(f.run(0, 0, false).objects()).isZero();

        f.volume.unlink(open);
        assertThat(f.prune().objects()).isOne();
        assertThat(f.names("packs/")).containsExactly(f.place(living).object());
    }

    /** Stored catalogs may mix the histories of a volume that had gone back. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCatalogThatTakesAFileForADirectoryCostsItNoCopy(boolean cold) throws Exception {
        make(3);
        long ino = f.archived(100);
        if (cold) {
            f.storage.cold.addAll(f.names("packs/"));
            f.storage.delete(f.names("tables/"));
        }
        f.pass(DAY);
        List<CatalogRecord> mixed = f.read();
        mixed.add(PruneFixture.inode(ino, PruneFixture.item(DirentType.DIRECTORY), Map.of(), List.of()));
        f.publish(mixed, null);
        assertThat(f.prune().objects()).isZero();
    }

    @Test
    void aFifoWithTheNumberOfAFileOfAnEarlierHistoryIsNotOpened() throws Exception {
        make(4);
        long ino = f.archived(100);
        f.publish();
        f.goBack();
        List<CatalogRecord> records = f.read();
        records.add(PruneFixture.inode(ino, PruneFixture.item(DirentType.FIFO), Map.of(), null));
        f.publish(records, null);
        f.volume.inode(ino).fifo = true;
        f.volume.meanwhile = (_, _) -> {
            throw new AssertionError("it is opened");
        };

        assertThat(f.run(0, 0, false).problems()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void leftoversGoAndUnknownNamesStay(int version) throws Exception {
        make(version);
        f.archive();
        f.publish();
        List<String> unknown = List.of("objects/store-0000000000000007", "objects/000/001/notes", "packs/README");
        List<String> leftovers = List.of("objects/probe", "tables/packs/00000/00000000-1.1", "tmp/killed.1");
        for (String name : unknown) {
            f.storage.put(name, new byte[1]);
        }
        for (String name : leftovers) {
            f.storage.put(name, new byte[1]);
        }
        f.pass(DAY);
        f.storage.put("tmp/running.1", new byte[1]);
        f.prune();
        assertThat(f.names("")).containsAll(unknown).contains("tmp/running.1").doesNotContainAnyElementsOf(leftovers);
    }

    @Test
    void aStoreThatIsAwayStopsPrune() throws Exception {
        make(4);
        f.volume.unlink(f.archived(100));
        f.publish();
        f.keepPast(0);
        f.addStore();
        ArchiveSettings settings = ArchiveSettings.read(f.volume);
        StoreOpener opener = new StoreOpener(TestContexts.places(List.of(f.store)), f.agent.host, Long.MAX_VALUE / 2);
        ArchiveContext context =
                new ArchiveContext(f.volume, opener.openKnown(settings).toSet(settings), f.agent.log);

        assertThatThrownBy(() -> TestUpkeep.prune(context, f.store, TestUpkeep.now()))
                .hasMessageContaining("while a store is away");
    }

    @Test
    void aStoreThatIsBehindKeepsItsLastState() throws Exception {
        make(4);
        WatchedStorage behind = f.addStore();
        f.publish();
        f.publish();
        f.copyStates(behind);
        f.archived(100);
        f.publish();
        f.pass(2 * DAY);
        f.keepPast(DAY);

        new Prune(f.agent.context(f.stores), TestUpkeep.now()).run(f.stores);

        assertThat(f.stateNumbers()).containsExactly(2);
        assertThat(new Catalog(behind).states())
                .extracting(CatalogState::number)
                .containsExactly(1);
        assertThat(new Catalog(behind).verify(_ -> {})).isEmpty();
    }

    @Test
    void aStoreWithoutStatesDoesNotCopyOneThatItsPruneHasLetExpire() throws Exception {
        make(4);
        WatchedStorage behind = f.addStore();
        f.publish();
        f.archived(100);
        f.publish();
        f.pass(2 * DAY);
        f.keepPast(DAY);

        new Prune(f.agent.context(f.stores), TestUpkeep.now()).run(List.of(f.stores.getLast()));
        f.copyStates(behind);

        assertThat(new Catalog(behind).states())
                .extracting(CatalogState::number)
                .containsExactly(1);
    }

    @Test
    void aStoreThatIsBehindKeepsTheContentsOfItsLastState() throws Exception {
        make(4);
        WatchedStorage ahead = f.addStore();
        long ino = f.archived(100);
        CopyLocation copy = f.place(ino);
        f.publish();
        f.volume.unlink(ino);
        f.publish();
        f.copyStates(ahead);
        f.storage.delete(List.of(Objects.requireNonNull(f.catalog.latest()).name()));
        f.pass(2 * DAY);
        f.keepPast(DAY);

        new Prune(f.agent.context(f.stores), TestUpkeep.now()).run(f.stores);
        assertThat(f.path(copy.object())).exists();

        new CatalogCopier(f.catalog).catchUp(List.of(new Catalog(ahead)), "", _ -> {});
        f.pass(2 * DAY);
        new Prune(f.agent.context(f.stores), TestUpkeep.now()).run(f.stores);
        assertThat(f.path(copy.object())).doesNotExist();
    }

    @Test
    void aStoreThatIsBehindKeepsTheSegmentsOfALastStateThatCouldBeThinnedOut() throws Exception {
        make(4);
        WatchedStorage ahead = f.addStore();
        f.awaitMidnight();
        for (int i = 0; i < 10; i++) {
            f.publish();
        }
        f.merge();
        f.copyStates(ahead);
        f.storage.delete(List.of(Objects.requireNonNull(f.catalog.latest()).name()));
        f.pass(2 * DAY);

        assertThat(f.usual().condemned().states()).as(f::output).isPositive();

        assertThat(new String(f.storage.get(Condemned.NAME), US_ASCII))
                .doesNotContain(f.catalog
                        .lookup(Objects.requireNonNull(f.catalog.latest()))
                        .segments()
                        .getFirst()
                        .name());
    }

    @Test
    void aCopyOfAPresentVersionWithoutARecordIsNotCondemned() throws Exception {
        make(4);
        long ino = f.archived(PruneFixture.LARGE);
        f.volume.inode(ino).record = null;
        f.volume.inode(ino).moreRecords.clear();
        f.publish();
        f.pass(2 * DAY);
        f.keepPast(DAY);

        assertThat(f.usual().condemned().copies()).as(f::output).isZero();
    }

    @Test
    void segmentsGoAlthoughAnotherStoreStillHasTheirExpiredStates() throws Exception {
        make(4);
        WatchedStorage other = f.addStore();
        f.publish();
        f.publish(f.read(), null);
        f.copyStates(other);
        f.pass(2 * DAY);

        f.prune();

        assertThat(f.names(Segment.FOLDER)).hasSize(1);
        assertThat(new Catalog(other).states()).hasSize(2);
    }

    @Test
    void aRowThatLeadsToAnotherFileCostsNoCopy() throws Exception {
        make(4);
        CopyLocation one = f.place(f.archived(100));
        CopyLocation other = f.place(f.archived(100));
        f.publish();
        try (Table.Rows rows = new Table.Rows()) {
            rows.add(one.name(), other);
            f.store.table().add(rows, 0);
        }

        assertThat(f.run(0, 0, false).problems()).isOne();

        f.assertNothingIsLost();
    }
}

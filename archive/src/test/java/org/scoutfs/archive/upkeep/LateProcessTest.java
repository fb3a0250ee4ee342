package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.upkeep.PruneFixture.DAY;
import static org.scoutfs.archive.upkeep.PruneFixture.LARGE;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume.Call;
import org.scoutfs.archive.SameThread;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.copy.BatchCopies;
import org.scoutfs.archive.hosts.Batch;
import org.scoutfs.archive.hosts.Job;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.FileVersion;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.ObjectWriter;
import org.scoutfs.archive.store.RecordCheck;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreGivenAwayException;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;

/** A process hangs just before a write, while other processes take over its work. When it wakes, it changes nothing. */
class LateProcessTest {
    private PruneFixture f;
    private boolean hung;

    @FunctionalInterface
    private interface Others {
        void work() throws Exception;
    }

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        f = new PruneFixture(directory, 4);
    }

    private void hangOnce(boolean here, Others others) {
        if (here && !hung) {
            hung = true;
            try {
                others.work();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }

    private void hangAt(Call at, Others others) {
        f.volume.meanwhile = (call, _) -> hangOnce(call == at, others);
    }

    private void hangAt(String method, String prefix, Others others) {
        f.storage.before = (called, name) -> hangOnce(called.equals(method) && name.startsWith(prefix), others);
    }

    private Set<Long> move(long ino) throws Exception {
        Batch batch = new Batch(
                new Job(Job.Kind.COPY, f.store.id()), List.of(new Batch.Entry(ino, f.volume.inode(ino).version)));
        return BatchCopies.run(batch, f.agent.staging(List.of(f.store), false), f.store, new SameThread(), 1);
    }

    private void pruneDaysLater() throws Exception {
        f.publish();
        f.pass(2 * DAY);
        assertThat(f.run(0, 0, false).problems()).as(f::output).isZero();
    }

    private long repair(long ino) throws Exception {
        f.volume.batches = true;
        return f.verify(true, ino).damaged();
    }

    private void change(ArchiveSettings.Change change) throws FsException {
        ArchiveSettings.change(f.volume, f.agent.clock, change);
    }

    private void setState(KnownStore.State state) throws FsException {
        change(settings -> settings.with(new KnownStore(f.store.id(), "one", f.store.location(), state, 0, 0)));
    }

    @ParameterizedTest
    @CsvSource({"100, true", "100, false", LARGE + ", true"})
    void aMoverLeavesTheCheckedRecord(int size, boolean batches) throws Exception {
        byte[] contents = AgentFixture.bytes(1, size);
        long ino = f.volume.create(contents);
        f.volume.batches = batches;
        hangAt(Call.SET_RECORD, () -> {
            f.archive();
            assertThat(f.agent.release(ino)).isEqualTo(Releaser.Outcome.RELEASED);
            pruneDaysLater();
        });
        assertThat(move(ino)).isEmpty();
        pruneDaysLater();
        assertThat(f.contents(f.place(ino))).isEqualTo(contents);
        assertThat(f.volume.inode(ino).moreRecords.keySet())
                .filteredOn(name -> name.startsWith(ArchiveStore.RECORD))
                .containsOnly(f.store.recordName());
    }

    @Test
    void aPrunedCopyDoesNotBecomeAnInterimCopy() throws Exception {
        long ino = f.volume.create(AgentFixture.bytes(1, 100));
        hangAt(Call.SET_RECORD, () -> {
            f.volume.write(ino, AgentFixture.bytes(2, 100));
            pruneDaysLater();
        });
        assertThat(move(ino)).isEmpty();
        assertThat(f.volume.inode(ino).moreRecords).isEmpty();
    }

    @Test
    void aWriterReplacesNoObjectInADirectory() throws Exception {
        FileVersion file = new FileVersion(1025, 1, 100, 0, Timespec.ZERO);
        try (ObjectWriter late = begin(f.store, file, 1);
                ObjectWriter other = begin(f.store, file, 2)) {
            CopyLocation checked = other.finish();
            late.finish();
            assertThat(f.contents(checked)).isEqualTo(AgentFixture.bytes(2, 100));
        }
    }

    @Test
    @Tag("slow")
    void aWriterReplacesNoLargeObjectInABucket() throws Exception {
        TestStorage bucket = new TestStorage(f.agent.root);
        bucket.writtenSeconds = 1;
        ArchiveStore store = bucket.open();
        FileVersion file = new FileVersion(1025, 1, 5 * AgentFixture.PART, 0, Timespec.ZERO);
        try (ObjectWriter late = begin(store, file, 1);
                ObjectWriter other = begin(store, file, 2)) {
            CopyLocation checked = other.finish();
            assertThatThrownBy(late::finish).hasMessageContaining("another process has written");
            assertThat(f.contents(checked)).startsWith(AgentFixture.bytes(2, 100));
        }
    }

    private static ObjectWriter begin(ArchiveStore store, FileVersion file, long seed) throws IOException {
        ObjectWriter writer = store.write(file);
        for (long left = file.size(); left > 0; left -= AgentFixture.PART) {
            writer.addPart(MemorySegment.ofArray(AgentFixture.bytes(seed, (int) Math.min(left, AgentFixture.PART))));
        }
        return writer;
    }

    /** Volumes may have such a record, which a mover has set too late. */
    @Test
    void pruneKeepsAndRepairFindsTheCopyOfARecordThatLeadsNowhere() throws Exception {
        long ino = f.archived(LARGE);
        byte[] contents = f.volume.inode(ino).bytes.clone();
        f.agent.release(ino);
        Files.move(f.path(f.place(ino).object()), f.path(f.place(ino).object() + "-ab.1"));
        pruneDaysLater();
        assertThat(repair(ino)).as(f.output()).isZero();
        assertThat(f.contents(f.place(ino))).isEqualTo(contents);
    }

    @Test
    void aRepairLeavesTheRecordOfAnotherRepair() throws Exception {
        long ino = f.archived(100);
        f.flipByte(f.place(ino).object(), 0);
        hangAt(Call.SET_RECORD, () -> {
            assertThat(repair(ino)).isZero();
            pruneDaysLater();
        });
        repair(ino);
        f.assertNothingIsLost();
    }

    @Test
    void aCheckDropsOnlyTheRecordThatItHasChecked() throws Exception {
        long ino = f.archived(100);
        Files.delete(f.path(f.place(ino).object()));
        hangAt(Call.SET_RECORD, () -> f.rewrite(ino));
        assertThat(new RecordCheck(f.volume, f.store).check(List.of(ino))).isEmpty();
        f.assertNothingIsLost();
    }

    @Test
    void damageOfAFormerCopyIsNotNoted() throws Exception {
        long ino = f.archived(100);
        ArchiveRecord former = f.agent.record(ino);
        f.rewrite(ino);
        DamagedCopies.note(f.volume, f.store, former, new DamagedObjectException("cut"));
        assertThat(f.store.damage().inos()).isEmpty();
    }

    @Test
    void aReleaseEndsIfTheCheckedCopyWasReplaced() throws Exception {
        long ino = f.archived(100);
        hangAt(Call.READ, () -> {
            f.flipByte(f.place(ino).object(), 0);
            repair(ino);
        });
        assertThat(f.agent.release(ino)).isEqualTo(Releaser.Outcome.NOT_ARCHIVED);
    }

    @Test
    void aReleaseFreesNoFurtherFileAfterItsStoreWasGivenUp() throws Exception {
        List<Long> inos = f.archived(2, 100);
        hangAt(Call.RELEASE, () -> {
            f.pass(DAY);
            setState(KnownStore.State.LOST);
        });
        Releaser releaser = f.agent.releaser();
        assertThat(releaser.releaseAll(releaser.statuses().read(inos), _ -> 0, Long.MAX_VALUE))
                .extracting(Releaser.Result::outcome)
                .containsExactly(Releaser.Outcome.RELEASED, Releaser.Outcome.NOT_ARCHIVED);
    }

    @Test
    void aChangeOfOneSettingUndoesNoOther() throws Exception {
        change(settings -> {
            hangOnce(true, () -> change(other -> other.with(Setting.KEEP_PAST, 90 * DAY)));
            return settings.with(Setting.SETTLE, 1L);
        });
        assertThat(ArchiveSettings.read(f.volume).values())
                .isEqualTo(Map.of(Setting.KEEP_PAST, 90 * DAY, Setting.SETTLE, 1L));
    }

    @Test
    void aStoreEndsWithTheNewestSettings() throws Exception {
        setState(KnownStore.State.ACTIVE);
        hangAt("put", ArchiveSettings.OBJECT, () -> {
            change(settings -> settings.with(Setting.KEEP_PAST, 90 * DAY));
            ArchiveSettings.copy(f.volume, f.store);
        });
        ArchiveSettings.copy(f.volume, f.store);
        assertThat(ArchiveSettings.read(f.store).value(Setting.KEEP_PAST)).isEqualTo(90 * DAY);
    }

    @ParameterizedTest
    @ValueSource(strings = {"keep-past was raised", "has not renewed", "volume"})
    void aPruneRemovesNoState(String why) throws Exception {
        long ino = f.archived(100);
        f.publish();
        f.volume.unlink(ino);
        f.publish();
        f.pass(2 * DAY);
        hangAt("list", "catalog/histories", () -> {
            switch (why) {
                case "has not renewed" -> f.storage.locks.clear();
                case "volume" -> f.agent.store().giveTo(77);
                default -> change(settings -> settings.with(Setting.KEEP_PAST, 90 * DAY));
            }
        });
        assertThatThrownBy(() -> f.run(DAY, DAY, false)).hasMessageContaining(why);
        assertThat(f.catalog.states()).hasSize(2);
        f.assertNothingIsLost();
    }

    @Test
    void aPruneThatIsStoppedSaysWhatItHasRemoved() throws Exception {
        long ino = f.archived(100);
        f.publish();
        f.volume.unlink(ino);
        f.publish();
        f.pass(2 * DAY);
        hangAt("delete", CatalogState.FOLDER, () -> change(settings -> settings.with(Setting.KEEP_PAST, 90 * DAY)));
        f.keepPast(DAY);
        Prune prune = new Prune(f.agent.context(f.stores), TestUpkeep.now());
        assertThatThrownBy(() -> prune.run(f.stores)).hasMessageContaining("keep-past was raised");

        assertThat(prune.removedSoFar()).contains("has removed at least 1 state and 0 objects");
    }

    @Test
    void aPruneLeavesNoOldNoteOfTheKeptStates() throws Exception {
        f.archived(100);
        f.publish();
        f.publish();
        hangAt("get", ExpectedStates.STATES, () -> {
            f.storage.locks.clear();
            f.publish();
            f.pass(2 * DAY);
            ArchiveStore other = ArchiveStore.open(f.storage, 2);
            TestUpkeep.prune(f.agent.context(List.of(other)), other, TestUpkeep.now());
            f.storage.locks.clear();
        });

        assertThatThrownBy(() -> f.run(DAY, DAY, false)).hasMessageContaining("taken over");

        assertThat(f.catalog.states()).hasSize(1);
        assertThat(f.catalog.missing()).isEmpty();
    }

    @Test
    void aStateWhoseSegmentWasPrunedIsWithdrawn() throws Exception {
        f.archived(100);
        f.publish();
        f.archived(100);
        hangAt("put", "catalog/histories", () -> {
            f.pass(2 * DAY);
            f.run(DAY, 9 * DAY, false);
        });

        assertThatThrownBy(f::publish).hasMessageContaining("may have been pruned");

        assertThat(f.catalog.states()).hasSize(1);
        assertThat(f.catalog.verify(_ -> {})).isEmpty();
    }

    @Test
    void aHistoryIsNotBrokenByTheTokensThatWereWrittenMeanwhile() throws Exception {
        History running = new History(f.volume, f.store, f.agent.host);
        running.begin();
        Volume late = (Volume) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Volume.class}, (_, method, arguments) -> {
                    hangOnce(method.getName().equals("open"), () -> {
                        for (int token = 0; token < 5; token++) {
                            running.confirm();
                        }
                    });
                    return method.invoke(f.volume, arguments);
                });
        assertThat(History.whyBroken(late, f.store)).isNull();
        assertThat(hung).isTrue();
    }

    @Test
    void anAgentLeavesTheTokensOfItsSuccessor() throws Exception {
        History late = new History(f.volume, f.store, f.agent.host);
        late.begin();
        List<StoreHistory> written = new ArrayList<>();
        hangAt("get", "position", () -> {
            f.archived(100);
            written.add(StoreHistory.read(f.storage));
        });
        assertThatThrownBy(late::confirm).hasMessageContaining("another agent");
        assertThat(written).containsExactly(StoreHistory.read(f.storage));
        assertThat(History.whyBroken(f.volume, f.store)).isNull();
    }

    @Test
    void aProcessOfTheFormerOwnerDoesNotTakeTheStoreBack() throws Exception {
        f.agent.store().giveTo(77);
        assertThatThrownBy(() -> Handover.takeFromVolume(f.volume, f.store))
                .isInstanceOf(StoreGivenAwayException.class);
        assertThat(f.agent.store().fsid()).isEqualTo(77);
    }

    @Test
    @Tag("slow")
    void anAgentPublishesNoStateIntoTheStoreOfARestoredVolume(@TempDir Path directory) throws Exception {
        try (StoresFixture site = new StoresFixture(directory)) {
            site.run(() -> {
                ArchiveStore store = site.store(StoresFixture.A);
                WatchedStorage watched = new WatchedStorage(site.path(StoresFixture.A), f.agent.clock);
                watched.before = (method, name) ->
                        hangOnce(method.equals("create") && name.startsWith("catalog/"), () -> store.giveTo(77));
                site.add(StoresFixture.A);
                site.v.start(_ -> ArchiveStore.open(watched, 2));
                site.v.await("the agent writes a segment", () -> hung);
                site.v.pause(5);
                assertThat(new Catalog(store.storage()).states()).isEmpty();
            });
        }
    }

    @Test
    void anAgentThatHasLostItsHistoryDoesNotBlameAnother() throws Exception {
        History history = new History(f.volume, f.store, f.agent.host);
        history.begin();
        history.end();
        assertThatThrownBy(history::confirm).hasMessageContaining("this agent has lost track of");
    }
}

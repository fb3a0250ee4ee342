package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;
import static org.scoutfs.archive.store.StoresFixture.C;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.Catalogs;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.past.RestorePlan;
import org.scoutfs.archive.past.StoredBytes;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.archive.store.Table;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.Vfs;

/** A store is retired beside a running agent, and is then taken away. */
@Tag("slow")
class RetirementTest {
    private StoresFixture f;
    private RuledVolume v;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        f = new StoresFixture(directory);
        v = f.v;
    }

    @AfterEach
    void close() {
        f.close();
    }

    private Retirement.Result retire(long store, long heir) throws Exception {
        ArchiveContext context = f.context();
        return new Retirement(
                        context, context.stores().store(store), context.stores().store(heir))
                .run();
    }

    private KnownStore.State state(long store) throws Exception {
        return ArchiveSettings.read(v.volume).store(store).state();
    }

    /** Reads a file as it was at some time, as {@code undelete} does. */
    private byte[] past(long seconds, long ino) throws Exception {
        StoreSet stores = f.context().stores();
        return Catalogs.of(stores, _ -> {}).use(seconds, (catalog, state) -> {
            ContentsChoice.Choice chosen =
                    RestorePlan.ofVolume(stores, catalog, state).file(ino);
            byte[] bytes = new byte[(int) chosen.inode().item().size()];
            try (StoredBytes stored = new StoredBytes(stores, chosen)) {
                for (long done = 0; done < bytes.length; ) {
                    done += stored.read(done, MemorySegment.ofArray(bytes).asSlice(done));
                }
            }
            return bytes;
        });
    }

    private void prune(long id, long keepSeconds) throws Exception {
        f.keepPast(keepSeconds);
        f.prune(id);
    }

    private long objects(long id) throws IOException {
        List<ObjectStorage.Info> all = new ArrayList<>();
        new DirectoryStorage(f.path(id), 1).forEach(LargeName.PREFIX, all::add);
        return all.size();
    }

    @Test
    void aSuspendedCommandRetiresNoStoreIntoALostHeir() throws Exception {
        f.run(() -> {
            f.add(A, B);
            ArchiveContext context = f.context();
            f.set(B, KnownStore.State.LOST);
            assertThatThrownBy(() -> new Retirement(
                                    context,
                                    context.stores().store(A),
                                    context.stores().store(B))
                            .run())
                    .hasMessageContaining("is lost now");
            assertThat(state(A)).isEqualTo(KnownStore.State.ACTIVE);
        });
    }

    @Test
    void theHeirsHaveThePresentAndThePastUntilThatExpires() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            Map<Long, Integer> deleted = Map.of(v.create("/small", 100), 100, v.create("/large", 2 << 20), 2 << 20);
            long excluded = v.create("/excluded", 2 << 20);
            long plain = v.create("/plain", 100);
            v.awaitCopies(plain, A);
            v.awaitCopies(excluded, A);
            f.release(excluded);
            f.release(plain);
            long then = f.awaitState(A).unixSeconds();
            v.vfs.unlink(CALLER, Vfs.ROOT_INO, RuledVolume.name("/small"));
            v.vfs.unlink(CALLER, Vfs.ROOT_INO, RuledVolume.name("/large"));
            deleted.keySet().forEach(ino -> v.vfs.forget(ino, 1));
            v.setRules("[[rule]];files = 'excluded';archive = false");
            f.awaitState(A);

            for (long[] step : new long[][] {{A, B}, {B, C}}) {
                f.add(step[1]);
                assertThat(retire(step[0], step[1]).failed()).isZero();
                assertThat(state(step[0])).isEqualTo(KnownStore.State.RETIRED);
                assertThat(Ownership.isOwner(v.volume, f.store(step[0])))
                        .as("no agent may archive into it")
                        .isFalse();
                f.switchOff(step[0]);
                f.awaitState(step[1]);
                prune(step[1], 86_400);
                for (Map.Entry<Long, Integer> file : deleted.entrySet()) {
                    assertThat(past(then, file.getKey())).isEqualTo(AgentFixture.bytes(file.getKey(), file.getValue()));
                }
            }

            assertThat(objects(C)).isEqualTo(2);
            v.stop();
            v.pause(2);
            prune(C, 0);
            assertThat(objects(C)).isOne();

            f.start();
            v.read(excluded);
            v.read(plain);
        });
    }

    @Test
    void whatAKilledRunHasCopiedIsNotCopiedAgain() throws Exception {
        f.run(() -> {
            f.add(A, B);
            v.setRules("[[rule]];stores = ['tape']");
            f.start();
            for (int i = 0; i < 5; i++) {
                v.awaitCopies(v.create("/f" + i, 2 << 20), A);
            }
            v.stop();
            f.failing = request -> request.startsWith(B + " create objects/") && objects(B) == 3;
            assertThatThrownBy(() -> retire(A, B)).isInstanceOf(IOException.class);
            f.failing = _ -> false;

            assertThat(retire(A, B).copies()).isEqualTo(2);
            assertThat(objects(B)).isEqualTo(5);
        });
    }

    @Test
    void aDamagedCopyKeepsTheStoreInUseAndTheNextRunCopiesOnlyThat() throws Exception {
        f.run(() -> {
            f.add(A, B);
            v.setRules("[[rule]];stores = ['tape']");
            f.start();
            long sound = v.create("/sound", 2 << 20);
            long damaged = v.create("/damaged", 2 << 20);
            for (long file : List.of(sound, damaged)) {
                v.awaitCopies(file, A);
                f.release(file);
            }
            v.stop();
            Path object = f.path(A)
                    .resolve(ArchiveRecord.of(v.facts(damaged), f.store(A))
                            .location()
                            .object());
            byte[] bytes = Files.readAllBytes(object);
            Files.write(object, new byte[bytes.length]);

            assertThat(retire(A, B))
                    .extracting(Retirement.Result::copies, Retirement.Result::failed)
                    .containsExactly(1L, 1L);
            assertThat(state(A)).isEqualTo(KnownStore.State.RETIRING);
            assertThat(v.lines.toString()).contains("cannot copy /damaged");

            Files.write(object, bytes);
            assertThat(retire(A, B))
                    .extracting(Retirement.Result::copies, Retirement.Result::failed)
                    .containsExactly(1L, 0L);
            f.switchOff(A);
            f.start();
            v.read(sound);
            v.read(damaged);
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {B, C})
    void copiesThatHaveRottedInTheHeirAreMadeAnew(long heir) throws Exception {
        f.run(() -> {
            f.add(A, heir);
            f.start();
            List<Long> files = List.of(v.create("/small", 100), v.create("/large", 2 << 20));
            for (long file : files) {
                v.awaitCopies(file, A, heir);
                f.release(file);
            }
            v.stop();
            for (long file : files) {
                Path object = f.path(heir)
                        .resolve(ArchiveRecord.of(v.facts(file), f.store(heir))
                                .location()
                                .object());
                byte[] bytes = Files.readAllBytes(object);
                bytes[50] ^= 1;
                Files.write(object, bytes);
            }

            assertThat(retire(A, heir))
                    .extracting(Retirement.Result::copies, Retirement.Result::failed)
                    .containsExactly(2L, 0L);
            f.switchOff(A);
            f.start();
            for (long file : files) {
                v.read(file);
            }
        });
    }

    @Test
    void aCopyThatOnlyAStateNamesMayBeNeitherMissingNorDamaged() throws Exception {
        f.run(() -> {
            f.add(A, B);
            v.setRules("[[rule]];stores = ['tape']");
            f.start();
            long file = v.create("/removed", 2 << 20);
            v.awaitCopies(file, A);
            Path object = object(A, file);
            f.awaitState(B);
            v.stop();
            remove("/removed", file);
            Files.write(object, new byte[(int) Files.size(object)]);

            assertThat(retire(A, B).failed()).isOne();
            Files.delete(object);
            assertThat(retire(A, B).failed()).isOne();
        });
    }

    private Path object(long store, long ino) throws Exception {
        ArchiveStore open = f.store(store);
        return TestStores.path(open, ArchiveRecord.of(v.facts(ino), open).location());
    }

    private void remove(String path, long ino) throws FsException {
        v.vfs.unlink(CALLER, Vfs.ROOT_INO, RuledVolume.name(path));
        v.vfs.forget(ino, 1);
    }

    @Test
    void verifyFindsNoDamageInANewOrRetiringStoreThatLacksAReleasedFile() throws Exception {
        f.run(() -> {
            f.add(B);
            f.set(A, KnownStore.State.RETIRING);
            f.start();
            long file = v.create("/file", 100);
            v.awaitCopies(file, B);
            f.release(file);
            v.stop();
            f.add(StoresFixture.C);

            for (long lacking : List.of(A, StoresFixture.C)) {
                assertThat(f.verify(lacking, false, file).summary())
                        .contains("missing 0; not archived at their present version 1");
            }
        });
    }

    @Test
    void aStoreIsNotRetiredWhileAnotherHangs() throws Exception {
        f.run(() -> {
            f.add(A, B, C);
            f.start();
            v.awaitCopies(v.create("/file", 100), A, B, C);
            f.awaitState(C);
            v.stop();
            f.hanging.add(C);

            assertThatThrownBy(() -> retire(A, B))
                    .hasMessageContaining("is not retired yet")
                    .hasMessageMatching(".* is away: .*answer.*");
            assertThat(state(A)).isEqualTo(KnownStore.State.RETIRING);

            f.hanging.remove(C);
            v.pause(2);
            assertThat(retire(A, B).failed()).isZero();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStoreIsNotRetiredWhileItsStatesAreLeftOutAndTheHeirKeepsNoDamage(boolean missing) throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            v.awaitCopies(v.create("/file", 100), A);
            f.awaitState(A);
            v.stop();
            f.add(B);
            Map<Path, byte[]> segments = new HashMap<>();
            try (Stream<Path> all = Files.list(f.path(A).resolve("catalog/segments"))) {
                for (Path segment : all.toList()) {
                    segments.put(segment, Files.readAllBytes(segment));
                    Files.delete(segment);
                    if (!missing) {
                        Files.write(segment, new byte[segments.get(segment).length]);
                    }
                }
            }

            assertThat(retire(A, B).failed()).isPositive();
            assertThat(state(A)).isEqualTo(KnownStore.State.RETIRING);
            assertThat(new Catalog(f.store(B).storage()).verify(_ -> {})).isEmpty();

            for (Map.Entry<Path, byte[]> segment : segments.entrySet()) {
                Files.write(segment.getKey(), segment.getValue());
            }
            Retirement.Result result = retire(A, B);
            assertThat(result.failed()).isZero();
            assertThat(result.states()).isPositive();
        });
    }

    @Test
    void aReleasedFileComesFromTheHeirAfterTheVolumeWentBackToBeforeTheRetirement() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            List<Long> files = List.of(v.create("/read", 100), v.create("/copied", 2 << 20));
            for (long file : files) {
                v.awaitCopies(file, A);
                f.release(file);
            }
            v.stop();
            f.add(B);
            assertThat(retire(A, B).failed()).isZero();
            f.switchOff(A);

            // A snapshot has neither the heir's records nor the retirement. The administrator gives the store up.
            for (long file : files) {
                v.set(file, ArchiveRecord.name(B), null);
            }
            f.set(A, KnownStore.State.LOST);
            f.start();
            v.read(files.getFirst());
            v.awaitCopies(files.getLast(), A, B);
            v.read(files.getLast());
        });
    }

    @Test
    void aPruneBetweenAddAndRetireDoesNotHideTheReplacement() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            v.awaitCopies(v.create("/old", 100), A);
            f.awaitState(A);
            f.change(now ->
                    now.with(new KnownStore(B, "next", f.path(B).toString(), KnownStore.State.ACTIVE, 0, v.now())));
            v.pause(10);
            v.awaitCopies(v.create("/new", 100), A, B);
            f.awaitState(A);
            v.stop();
            v.pause(2);
            prune(A, 0);
            prune(B, 0);
            assertThat(new Catalog(f.store(A).storage()).allStates()).hasSize(1);

            assertThat(retire(A, B).failed()).isZero();
        });
    }

    @Test
    void inheritedStatesCountInALossAndInTheNoteOfLostStates() throws Exception {
        f.run(() -> {
            f.add(A, C);
            v.setRules("[[rule]];stores = ['tape']");
            f.start();
            long file = v.create("/removed", 100);
            v.awaitCopies(file, A);
            f.awaitState(C);
            v.vfs.unlink(CALLER, Vfs.ROOT_INO, RuledVolume.name("/removed"));
            v.vfs.forget(file, 1);
            f.awaitState(C);
            f.add(B);
            assertThat(retire(C, B).failed()).isZero();
            v.stop();
            f.set(A, KnownStore.State.LOST);

            assertThat(LostVersions.settle(A, f.context())).contains("name 1 archived version ");

            ObjectStorage past = f.store(B).storage();
            List<String> states = new ArrayList<>();
            past.forEach(CatalogState.FOLDER, state -> states.add(state.name()));
            past.put(states.getFirst(), new byte[1]);
            assertThat(damaged(B, false)).isOne();
            assertThat(f.store(B).damage().inos()).contains(DamageNotes.LOST_STATES);
        });
    }

    private void retireAfterAState() throws Exception {
        f.add(A, B);
        f.start();
        v.awaitCopies(v.create("/f", 100), A, B);
        v.await("a state", () -> new Catalog(f.store(A).storage()).latest() != null);
        retire(A, B);
    }

    @Test
    void aStoreThatIsTakenBackKeepsItsHistory() throws Exception {
        f.run(() -> {
            retireAfterAState();
            Handover.giveBack(f.store(A), v.volume);
            assertThat(History.whyBroken(v.volume, f.store(A))).isNull();
        });
    }

    @Test
    void theStatusOfADeadAgentWithALaterClockHidesNoConfirmation() throws Exception {
        f.run(() -> {
            f.add(A, B);
            f.start();
            v.awaitCopies(v.create("/f", 100), A, B);
            f.store(A).statuses().save("dead", TestStatus.report(v.now() + 3600, true, false));

            retire(A, B);

            assertThat(state(A)).isEqualTo(KnownStore.State.RETIRED);
        });
    }

    @Test
    void anAgentThatDoesNotConfirmStopsIt() throws Exception {
        f.run(() -> {
            f.add(A, B);
            try (ObjectStorage.Held _ = f.store(A).tryLock()) {
                assertThatThrownBy(() -> retire(A, B)).hasMessageContaining("an agent still archives");
            }
            assertThat(state(A)).isEqualTo(KnownStore.State.RETIRING);
        });
    }

    @ParameterizedTest
    @CsvSource({B + ",false", B + ",true", C + ",false", C + ",true"})
    void anInheritedPastOutlivesItsTableAndARepairRebuildsThat(long heir, boolean emptied) throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            Map<Long, Integer> deleted = Map.of(v.create("/small", 100), 100, v.create("/large", 2 << 20), 2 << 20);
            long then = f.awaitState(A).unixSeconds();
            v.vfs.unlink(CALLER, Vfs.ROOT_INO, RuledVolume.name("/small"));
            v.vfs.unlink(CALLER, Vfs.ROOT_INO, RuledVolume.name("/large"));
            deleted.keySet().forEach(ino -> v.vfs.forget(ino, 1));
            f.awaitState(A);
            f.add(heir);
            assertThat(retire(A, heir).failed()).isZero();
            f.switchOff(A);
            v.stop();
            try (Stream<Path> lists = Files.list(f.path(heir).resolve(Table.FOLDER))) {
                for (Path list : lists.toList()) {
                    Files.delete(list);
                    if (emptied) {
                        Files.createFile(list);
                    }
                }
            }
            assertThat(damaged(heir, false))
                    .isEqualTo(emptied ? 2 + f.store(heir).table().segments().size() : 2);
            assertThat(f.store(heir).damage().inos()).containsExactlyInAnyOrderElementsOf(deleted.keySet());
            if (emptied) {
                prune(heir, 86_400);
            }
            assertThat(damaged(heir, true)).as("%s", v.lines).isZero();
            assertThat(f.store(heir).damage().inos()).isEmpty();
            for (Map.Entry<Long, Integer> file : deleted.entrySet()) {
                assertThat(past(then, file.getKey())).isEqualTo(AgentFixture.bytes(file.getKey(), file.getValue()));
            }
        });
    }

    private long damaged(long store, boolean repair) throws Exception {
        return f.verify(store, repair).damaged();
    }

    @Test
    void whatTheAgentCopiesDuringTheRetirementIsNotCopiedAgain() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            List<Long> inos = List.of(v.create("/small", 100), v.create("/large", 2 << 20));
            for (long ino : inos) {
                v.awaitCopies(ino, A);
            }
            v.stop();
            f.add(B);
            f.failing = request -> {
                if (request.startsWith(B + " put upkeep/heir")) {
                    f.start();
                    for (long ino : inos) {
                        v.awaitCopies(ino, A, B);
                    }
                }
                return false;
            };

            assertThat(retire(A, B))
                    .extracting(Retirement.Result::copies, Retirement.Result::failed)
                    .containsExactly(0L, 0L);
        });
    }

    /** The heir has a row for a copy that prune has moved, and that row says nothing about its bytes. */
    @Test
    void aMovedCopyThatHasRottedInTheHeirIsMadeAnew() throws Exception {
        f.run(() -> {
            f.add(A, B);
            long dead = v.create("/dead", 5000);
            long file = v.create("/file", 100);
            f.start();
            v.awaitCopies(file, A, B);
            f.release(file);
            remove("/dead", dead);
            f.awaitState(B);
            v.stop();
            prune(B, 0);
            CopyLocation moved = f.store(B)
                    .table()
                    .find(ArchiveRecord.of(v.facts(file), f.store(B)).object(), v.clock());
            Path pack = TestStores.path(f.store(B), moved);
            byte[] bytes = Files.readAllBytes(pack);
            bytes[(int) moved.in().offset()] ^= 1;
            Files.write(pack, bytes);

            assertThat(retire(A, B).copies()).isOne();
            f.switchOff(A);
            f.start();
            v.read(file);
        });
    }

    @Test
    void aLaterRunDoesNotReadAgainWhatTheHeirHad() throws Exception {
        f.run(() -> {
            f.add(A, B);
            f.start();
            v.awaitCopies(v.create("/file", 2 << 20), A, B);
            v.stop();
            f.add(C);
            f.hanging.add(C);
            assertThatThrownBy(() -> retire(A, B)).hasMessageContaining("is not retired yet");
            f.hanging.clear();
            v.pause(2);

            assertThat(f.count(".* read objects/.*", () -> retire(A, B))).isZero();
            assertThat(state(A)).isEqualTo(KnownStore.State.RETIRED);
        });
    }

    @Test
    void aStoreIsNotRetiredWhileTheHeirLacksStatesThatItMayNotCopy() throws Exception {
        f.run(() -> {
            f.add(A, B);
            f.start();
            v.awaitCopies(v.create("/file", 100), A, B);
            f.awaitState(B);
            v.stop();
            ObjectStorage heir = f.store(B).storage();
            List<String> names = new ArrayList<>(ExpectedStates.NOTES);
            heir.forEach("catalog/", object -> names.add(object.name()));
            heir.delete(names);
            f.store(A).storage().put(StoreHistory.NAME, new byte[1]);

            assertThat(retire(A, B).failed()).isPositive();
            assertThat(state(A)).isEqualTo(KnownStore.State.RETIRING);
        });
    }

    @Test
    void aReleasedFileIsLostWithTheHeirOfItsStore() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            long file = v.create("/file", 100);
            v.awaitCopies(file, A);
            f.release(file);
            v.stop();
            f.add(B);
            assertThat(retire(A, B).failed()).isZero();
            f.add(C);
            assertThat(damaged(C, false)).isZero();

            f.set(B, KnownStore.State.LOST);

            assertThat(f.verify(C, false, file).damaged()).isOne();
        });
    }

    @Test
    void aRemovedFileThatTheStoreHasLostComesFromAThirdStore() throws Exception {
        f.run(() -> {
            f.add(A, B);
            f.start();
            long ino = v.create("/large", 2 << 20);
            v.awaitCopies(ino, A, B);
            f.awaitState(A);
            Files.delete(f.path(A)
                    .resolve(ArchiveRecord.of(v.facts(ino), f.store(A))
                            .location()
                            .object()));
            v.vfs.unlink(CALLER, Vfs.ROOT_INO, RuledVolume.name("/large"));
            v.vfs.forget(ino, 1);
            f.add(C);
            assertThat(retire(A, C).failed()).isZero();
            assertThat(objects(C)).isOne();
        });
    }
}

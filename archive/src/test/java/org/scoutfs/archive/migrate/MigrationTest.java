package org.scoutfs.archive.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.ExpectedStates;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.VerifyState;

/** Migrates the stores of the frozen sites. {@code FrozenSitesIT} goes on with their volumes. */
@Tag("slow")
class MigrationTest {
    private static final String MIXED = "mixed-f48882aa/packed";
    private static final String FORMER_STATES = ".*catalog/(states|ended)/.*";
    private static final Set<String> WRITES = Set.of("put", "create", "delete", "withdraw");

    @TempDir
    private Path dir;

    private FrozenStore frozen;

    /** The names of the objects that a {@link #killed} storage has written. */
    private final List<String> written = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "format1-0bd92da/store",
                "format1-7ff9044d/store",
                "holes-d77b9b92/store",
                "shrunk-a76c0c22/store",
                "site-a76c0c22/one",
                "site-a76c0c22/two",
                "stores-7cac3497/site/new",
                "stores-7cac3497/site/tape",
                "tape-7ff9044d/tape",
                "retired-7ff9044d/third",
                "thinned-7ff9044d/open",
                "thinned-7ff9044d/sealed",
                MIXED,
                "mixed-f48882aa/loose",
                "full-f48882aa/store"
            })
    void readsWholeAfterAKillAtEachWriteAndOnlyAddsObjects(String name) throws Exception {
        frozen = FrozenStore.unpack(name, dir);
        Path header = frozen.root().resolve("store");
        String formerHeader = Files.readString(header);
        Set<Path> former = Set.copyOf(frozen.find(".*"));
        SortedMap<CatalogState, Map<String, String>> past;
        try (ArchiveStore readOnly = frozen.open(killed(0))) {
            past = FrozenStore.read(readOnly);
            assertThat(past).hasSameSizeAs(frozen.find(FORMER_STATES));
            frozen.requireListedStates(readOnly);
        }

        try (ArchiveStore store = frozen.open(killed(Integer.MAX_VALUE))) {
            store.raiseVersion();
            assertThat(FrozenStore.read(store)).isEqualTo(past);
        }
        assertThat(header).content().startsWith("scoutfs-archive 9 ");
        List<String> all = List.copyOf(written);
        assertThat(all).endsWith("store").doesNotHaveDuplicates().noneMatch(ObjectStorage::isContents);
        List<Path> added = all.subList(0, all.size() - 1).stream()
                .map(frozen.root()::resolve)
                .toList();
        assertThat(added).noneMatch(former::contains);
        Map<Path, Integer> migrated = sums(added);

        for (int writes = 0; writes < all.size(); writes++) {
            Files.writeString(header, formerHeader);
            delete(added);
            migrateKilled(writes);
            assertThat(frozen.read()).as("killed before %s", all.get(writes)).isEqualTo(past);
            written.clear();
            try (ArchiveStore store = frozen.open(killed(Integer.MAX_VALUE))) {
                store.raiseVersion();
            }
            assertThat(written).isEqualTo(all.subList(writes, all.size()));
            assertThat(sums(added)).isEqualTo(migrated);
        }
        assertThat(frozen.read()).isEqualTo(past);
    }

    @Test
    void aRepetitionAddsNothingWhilePruneRemovesTheFormerObjects() throws Exception {
        frozen = FrozenStore.unpack(MIXED, dir);
        frozen.migrate();
        SortedMap<CatalogState, Map<String, String>> past = frozen.read();
        try (ArchiveStore store = frozen.open(killed(0))) {
            for (String folder : new Migration().folders()) {
                for (Path file : frozen.find(folder + ".*")) {
                    Files.delete(file);
                    new Migration().migrate(store.storage(), store.id());
                }
            }
        }
        assertThat(frozen.read()).isEqualTo(past);
    }

    @Test
    void aCopyOfTheStoreWithOtherTimesGetsNoStateTwice() throws Exception {
        frozen = FrozenStore.unpack(MIXED, dir);
        killBeforeTheHeader();
        Set<CatalogState> states = frozen.read().keySet();
        touch(frozen.find(FORMER_STATES));
        assertThat(frozen.read().keySet()).isEqualTo(states);
        frozen.migrate();
        assertThat(frozen.read().keySet()).isEqualTo(states);
    }

    @Test
    void findsWhatTheEarlierReleaseHasAddedAfterAKill() throws Exception {
        frozen = FrozenStore.unpack(MIXED, dir);
        SortedMap<CatalogState, Map<String, String>> past = frozen.read();
        List<Path> late = frozen.find("moved/packs/06b40/.*|catalog/states/.*-0000000c-.*|expected/latest");
        assertThat(late).hasSize(3);
        for (Path file : late) {
            Files.move(file, dir.resolve(file.getFileName()));
        }
        killBeforeTheHeader();
        for (Path file : late) {
            Files.move(dir.resolve(file.getFileName()), file);
        }
        touch(frozen.find("moved/packs/06b40/.*"));
        assertThat(frozen.read()).isEqualTo(past);
        frozen.migrate();
        assertThat(frozen.read()).isEqualTo(past);
    }

    @Test
    void aStateThatTheEarlierReleasePrunesAfterAKillIsNoLongerPromised() throws Exception {
        frozen = FrozenStore.unpack(MIXED, dir);
        killBeforeTheHeader();
        delete(frozen.find("catalog/states/.*-00000002-.*"));
        frozen.storage()
                .put(
                        "expected/kept",
                        new Fields()
                                .with("through", 9)
                                .withList("run", List.of("4 6", "8 9"))
                                .encode());
        frozen.migrate();
        ExpectedStates expected = new ExpectedStates().add(frozen.storage());
        assertThat(frozen.read().keySet().stream().filter(expected::isDropped).map(CatalogState::number))
                .containsExactly(2);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "catalog/states/.*-00000006-.*",
                "catalog/states/.*-0000000c-.*",
                "catalog/ended/.*",
                "retired/.*",
                "catalog/.*"
            })
    void aStateThatWasLostBeforeStaysMissing(String lost) throws Exception {
        frozen = FrozenStore.unpack(MIXED, dir);
        int before = frozen.find(FORMER_STATES).size();
        delete(frozen.find(lost));
        int count = before - frozen.find(FORMER_STATES).size();
        assertThat(missingStates()).isPositive().isEqualTo(count);
        frozen.migrate();
        assertThat(missingStates()).isEqualTo(count);
    }

    @Test
    void damagedObjectsOfAnEncryptedStoreDoNotStopIt() throws Exception {
        frozen = FrozenStore.unpack("thinned-7ff9044d/sealed", dir);
        for (String name : List.of(
                "retired/00000000000000aa/catalog/segments/00000000000000bb",
                "retired/00000000000000aa/places/0000000000000000",
                "verification")) {
            frozen.storage().put(name, new byte[1000]);
        }
        List<Path> damaged = frozen.find("moved/.*|history|catalog/states/.*-00000002-.*");
        for (Path file : damaged) {
            Files.write(file, new byte[1000]);
        }
        frozen.migrate();
        try (ArchiveStore store = frozen.open()) {
            assertThat(new Catalog(store.storage()).verify(_ -> {}))
                    .extracting(CatalogState::number)
                    .containsExactly(2);
        }
    }

    @Test
    void aCopyThatWasGivenUpIsNotTakenForLost() throws Exception {
        frozen = FrozenStore.unpack("full-f48882aa/store", dir);
        frozen.migrate();
        assertThat(frozen.read().lastEntry().getValue().get("./large")).contains("full store");
    }

    @Test
    void neitherIsOneThatHadMovedBefore() throws Exception {
        frozen = FrozenStore.unpack("shrunk-a76c0c22/store", dir);
        String pack = "packs/06b3d/6b3d1a40-5341a2cafc3154fe.1";
        frozen.storage().put("catalog/given-up." + pack.replace('/', '='), new byte[0]);
        frozen.storage().delete(List.of(pack));
        frozen.migrate();
        assertThat(frozen.read().lastEntry().getValue().get("./dir/1")).contains("full store");
    }

    @Test
    void keepsTheLastRoundOfVerificationAndRaisesNoAlarm() throws Exception {
        frozen = FrozenStore.unpack(MIXED, dir);
        for (Path file : frozen.find("verification")) {
            Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        }
        frozen.migrate();
        VerifyState state = VerifyState.read(frozen.storage());
        long now = Files.getLastModifiedTime(frozen.root().resolve("store")).to(TimeUnit.SECONDS);
        assertThat(state.complete()).isEqualTo(new VerifyState.Round(1799416046, 30, 29460, 0, 0));
        assertThat(state.problem(now)).isEmpty();
        assertThat(PruneState.NONE.overdue(state.firstSeconds(), now)).isEmpty();
    }

    @Test
    void waitsForAPruneOfTheEarlierRelease() throws Exception {
        frozen = FrozenStore.unpack(MIXED, dir);
        try (ObjectStorage.Held _ = frozen.storage().tryLock(ArchiveStore.PRUNE_LOCK)) {
            assertThatThrownBy(frozen::migrate).hasMessageContaining("while an earlier release prunes");
        }
        assertThat(frozen.find("catalog/histories/.*|table/.*")).isEmpty();
    }

    private int missingStates() throws IOException {
        try (ArchiveStore store = frozen.open()) {
            return new Catalog(store.catalogStorage())
                    .missing().values().stream().mapToInt(BitSet::cardinality).sum();
        }
    }

    private void migrateKilled(int writes) throws IOException {
        try (ArchiveStore store = frozen.open(killed(writes))) {
            assertThatThrownBy(store::raiseVersion).hasMessageContaining("killed");
        }
    }

    private void killBeforeTheHeader() throws IOException {
        try (ArchiveStore store = frozen.open()) {
            new Migration().migrate(store.storage(), store.id());
        }
    }

    /** Returns the storage of a process that ends after some writes. An object is written wholly or not at all. */
    private ObjectStorage killed(int writes) {
        ObjectStorage storage = frozen.storage();
        int[] left = {writes};
        return (ObjectStorage) Proxy.newProxyInstance(
                ObjectStorage.class.getClassLoader(), new Class<?>[] {ObjectStorage.class}, (_, method, arguments) -> {
                    if (WRITES.contains(method.getName())) {
                        assertThat(method.getName()).as("%s", arguments[0]).isIn("put", "create");
                        if (left[0]-- <= 0) {
                            throw new IOException("killed before " + arguments[0]);
                        }
                        written.add((String) arguments[0]);
                    }
                    try {
                        return method.invoke(storage, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Returns a sum of each file, or its length if the bytes differ each time: by their encryption, or by a time. */
    private Map<Path, Integer> sums(List<Path> files) throws IOException {
        Map<Path, Integer> sums = new TreeMap<>();
        for (Path file : files) {
            byte[] bytes = Files.readAllBytes(file);
            sums.put(
                    file,
                    frozen.root().endsWith("sealed") || file.endsWith("verification-state")
                            ? bytes.length
                            : Arrays.hashCode(bytes));
        }
        return sums;
    }

    /** Gives files the time of the last write of the migration. */
    private void touch(List<Path> files) throws IOException {
        for (Path file : files) {
            Files.setLastModifiedTime(
                    file, Files.getLastModifiedTime(frozen.root().resolve("verification-state")));
        }
    }

    private static void delete(List<Path> files) throws IOException {
        for (Path file : files) {
            Files.delete(file);
        }
    }
}

package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.bytes;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.archive.past.RestorePlan;
import org.scoutfs.archive.past.StoredBytes;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.StoresFixture;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.Vfs;

/** A table that is lost or damaged is rebuilt from the objects, without another store. */
@Tag("slow")
@SuppressWarnings("NullAway.Init")
class LostTableTest {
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

    /** Returns a released file whose pack prune has shrunk. */
    private long moved() throws Exception {
        f.add(A);
        long dead = v.create("/dead", 5000);
        long file = v.create("/file", 100);
        f.start();
        v.awaitCopies(file, A);
        f.release(file);
        remove("/dead", dead);
        f.awaitState(A);
        v.stop();
        f.keepPast(0);
        assertThat(f.prune(A).moved()).isOne();
        f.keepPast(86_400);
        return file;
    }

    private void remove(String path, long ino) throws FsException {
        v.vfs.unlink(CALLER, Vfs.ROOT_INO, RuledVolume.name(path));
        v.vfs.forget(ino, 1);
    }

    private void loseTable(long store, String how) throws IOException {
        assertThat(f.store(store).table().segments()).isNotEmpty();
        for (String name : f.store(store).table().segments()) {
            Path segment = f.path(store).resolve(name);
            byte[] bytes = Files.readAllBytes(segment);
            bytes[how.equals("first byte") ? 0 : bytes.length - 1] ^= 1;
            Files.write(segment, bytes);
            if (how.equals("missing")) {
                Files.delete(segment);
            }
        }
    }

    private void flip(long store, long ino) throws Exception {
        CopyLocation at = Objects.requireNonNull(ArchiveRecord.of(v.facts(ino), f.store(store)))
                .location();
        Path object = TestStores.path(f.store(store), at);
        byte[] bytes = Files.readAllBytes(object);
        bytes[(int) Objects.requireNonNull(at.in()).offset()] ^= 1;
        Files.write(object, bytes);
    }

    /** Reads a file of a state, as {@code undelete} does. */
    private void assertRestored(CatalogState state, long store, long ino, int size) throws Exception {
        StoreSet stores = f.context().stores();
        ContentsChoice.Choice chosen = RestorePlan.ofVolume(
                        stores, new Catalog(f.store(store).storage()), state)
                .file(ino);
        byte[] read = new byte[size];
        try (StoredBytes stored = new StoredBytes(stores, chosen)) {
            assertThat(stored.read(0, MemorySegment.ofArray(read))).isEqualTo(size);
        }
        assertThat(read).isEqualTo(bytes(ino, size));
    }

    private void assertRebuilt(long store, long damaged, long... inos) throws Exception {
        assertThat(f.verify(store, false, inos).damaged()).as("%s", v.lines).isEqualTo(damaged);
        assertThat(f.count(
                        ".* create (packs|objects)/.*",
                        () -> assertThat(f.verify(store, true, inos).damaged())
                                .as("%s", v.lines)
                                .isZero()))
                .isZero();
        assertThat(f.verify(store, false).damaged()).as("%s", v.lines).isZero();
        assertThat(f.store(store).damage().inos()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"missing,false", "missing,true", "first byte,false", "last byte,false"})
    void aCopyOfAShrunkPackIsFound(String how, boolean named) throws Exception {
        f.run(() -> {
            long file = moved();
            CatalogState state = Objects.requireNonNull(new Catalog(f.store(A).storage()).latest());
            loseTable(A, how);

            assertRebuilt(A, how.equals("missing") ? 1 : 2, named ? new long[] {file} : new long[0]);

            assertRestored(state, A, file, 100);
            f.start();
            v.read(file);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 2 << 20})
    void theRepairedCopyOfARemovedFileIsFound(int size) throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            long file = v.create("/file", size);
            v.awaitCopies(file, A);
            CatalogState state = f.awaitState(A);
            v.stop();
            flip(A, file);
            assertThat(f.verify(A, true).summary()).contains("made anew 1");
            remove("/file", file);
            loseTable(A, "missing");

            assertRebuilt(A, 1);

            assertRestored(state, A, file, size);
        });
    }

    @Test
    void theCopiesOfAnHeirAreFound() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            Map<Long, Integer> files = Map.of(v.create("/small", 100), 100, v.create("/large", 2 << 20), 2 << 20);
            CatalogState state = f.awaitState(A);
            v.stop();
            f.add(B);
            ArchiveContext context = f.context();
            new Retirement(
                            context,
                            context.stores().all().getFirst(),
                            context.stores().all().getLast())
                    .run();
            f.switchOff(A);
            loseTable(B, "missing");

            assertRebuilt(B, 2);

            for (Map.Entry<Long, Integer> file : files.entrySet()) {
                assertRestored(state, B, file.getKey(), file.getValue());
            }
        });
    }

    @Test
    void aProgramFailsOnlyUntilTheAgentHasRebuiltTheTable() throws Exception {
        f.run(() -> {
            long file = moved();
            loseTable(A, "missing");
            f.start();

            assertThatThrownBy(() -> v.read(file)).isInstanceOf(FsException.class);
            assertThat(TestStatus.troubles(v.log)).contains("/file", "'scoutfs archive verify --all --repair'");

            v.pause(600);
            v.await("the repair", () -> v.log.troubles().of(ArchiveTrouble.LOST).isEmpty());
            assertThat(v.lines.toString()).contains("found in another object");
            assertThat(f.store(A).damage().inos()).isEmpty();
            v.read(file);
        });
    }

    @Test
    void theDamageOfAMovedCopyMarksItsFileAlthoughAnotherStoreHasTheSameName() throws Exception {
        f.run(() -> {
            f.add(A, B);
            long dead = v.create("/dead", 5000);
            long file = v.create("/file", 100);
            f.start();
            v.awaitCopies(file, A, B);
            remove("/dead", dead);
            f.awaitState(B);
            v.stop();
            f.keepPast(0);
            for (long store : List.of(A, B)) {
                f.prune(store);
                try (Stream<Path> all = Files.walk(f.path(store).resolve(PackWriter.PREFIX))) {
                    for (Path pack : all.filter(Files::isRegularFile).toList()) {
                        byte[] bytes = Files.readAllBytes(pack);
                        bytes[0] ^= 1;
                        Files.write(pack, bytes);
                    }
                }
                assertThat(f.verify(store, false).damaged()).isOne();
                assertThat(DamagedCopies.hasMark(v.facts(file), f.store(store))).isTrue();
            }
        });
    }
}

package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.format.Timespec;

/** Stores whose small files share objects. */
class PackedStoreTest {
    private static final int PART = ArchiveStore.PART_BYTES;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    @SuppressWarnings("NullAway.Init")
    private ArchiveStore store;

    @BeforeEach
    void create() throws IOException {
        TestStores.createPacked(dir.resolve("store"), 7, 9);
        store = ArchiveStore.open(dir.resolve("store"), 1);
    }

    private static byte[] random(long seed, int bytes) {
        byte[] contents = new byte[bytes];
        new Random(seed).nextBytes(contents);
        return contents;
    }

    private static FileVersion file(long ino, long version, long size, long holeBytes) {
        return new FileVersion(ino, version, size, holeBytes, new Timespec(ino, 5));
    }

    private List<CopyLocation> pack(int files) throws IOException {
        List<CopyLocation> locations = new ArrayList<>();
        try (PackWriter pack = store.newPack(1000)) {
            for (int i = 0; i < files; i++) {
                byte[] contents = random(i, 100 * i + 1);
                locations.add(pack.add(
                        PackWriter.encode(file(2000 + i, i, contents.length, 0), MemorySegment.ofArray(contents))));
            }
            pack.finish();
        }
        return locations;
    }

    private byte[] read(CopyLocation location) throws IOException {
        java.io.ByteArrayOutputStream all = new java.io.ByteArrayOutputStream();
        try (StoredObject object = store.open(location);
                Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(PART);
            for (int i = 0; i < object.endPart(); i++) {
                all.writeBytes(object.readPart(i, buffer).toArray(ValueLayout.JAVA_BYTE));
            }
        }
        return all.toByteArray();
    }

    private Path only(String folder) throws IOException {
        try (var files = Files.walk(dir.resolve("store").resolve(folder))) {
            return files.filter(Files::isRegularFile)
                    .reduce((a, b) -> {
                        throw new AssertionError(a + " and " + b);
                    })
                    .orElseThrow();
        }
    }

    @Test
    void smallFilesShareAnObject() throws IOException {
        List<CopyLocation> locations = pack(50);
        byte[] whole = Files.readAllBytes(only("packs"));
        for (int i = 0; i < locations.size(); i++) {
            byte[] contents = random(i, 100 * i + 1);
            assertThat(read(locations.get(i))).isEqualTo(contents);
            // as the manual has it: tail and head are enough
            int offset = (int) Objects.requireNonNull(locations.get(i).in()).offset();
            assertThat(Arrays.copyOfRange(whole, offset, offset + contents.length))
                    .isEqualTo(contents);
        }
    }

    @Test
    void anObjectIsFoundWithoutItsRecord() throws IOException {
        List<CopyLocation> locations = pack(3);
        assertThat(store.search(2001, 1)).isEqualTo(locations.get(1));
        assertThat(store.search(2001, 2)).isNull();
        CopyLocation large = writeLarge(random(1, PART + 1), 0);
        assertThat(store.search(5, 6)).isEqualTo(large);
    }

    private CopyLocation writeLarge(byte[] contents, long holeBytes) throws IOException {
        try (ObjectWriter writer = store.write(file(5, 6, contents.length, holeBytes))) {
            for (int at = 0; at < contents.length; at += PART) {
                writer.addPart(
                        MemorySegment.ofArray(Arrays.copyOfRange(contents, at, Math.min(contents.length, at + PART))));
            }
            return writer.finish();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, PART})
    void aLargeFileHasAnObjectForItself(int holeBytes) throws IOException {
        byte[] contents = random(3, 4 * PART + 77);
        Arrays.fill(contents, PART, 3 * PART, (byte) 0);
        CopyLocation location = writeLarge(contents, holeBytes);
        assertThat(read(location)).isEqualTo(contents);
        long stored = Files.size(only("objects"));
        // with known holes they are left out; else the contents come first, for those who have no other program
        assertThat(stored).isBetween(contents.length - (holeBytes == 0 ? 0 : 2L * PART), stored);
        assertThat(stored < contents.length).isEqualTo(holeBytes > 0);
    }

    @Test
    void damageIsFoundAndNamed() throws IOException {
        List<CopyLocation> locations = pack(3);
        Path pack = only("packs");
        byte[] whole = Files.readAllBytes(pack);
        for (int at = 0; at < whole.length; at += 37) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 1;
            Files.write(pack, damaged);
            int wrong = 0;
            for (int i = 0; i < locations.size(); i++) {
                try {
                    assertThat(read(locations.get(i))).isEqualTo(random(i, 100 * i + 1));
                } catch (DamagedObjectException e) {
                    assertThat(e).hasMessageContaining("packs/");
                    wrong++;
                }
            }
            long contents = Objects.requireNonNull(locations.getLast().in()).offset()
                    + Objects.requireNonNull(locations.getLast().in()).bytes();
            assertThat(wrong).as("byte %d", at).isEqualTo(at < contents ? 1 : 0);
            if (at >= contents) {
                assertThat(store.search(2001, 1)).as("by the copy of the index").isEqualTo(locations.get(1));
            }
        }
        Files.write(pack, Arrays.copyOf(whole, 10));
        assertThatThrownBy(() -> read(locations.getFirst())).isInstanceOf(DamagedObjectException.class);
        Files.delete(pack);
        assertThatThrownBy(() -> read(locations.getFirst())).hasMessageContaining("is missing");
    }

    @Test
    void aNewStoreHasThePresentVersion() throws IOException {
        assertThat(dir.resolve("store/store"))
                .hasContent("scoutfs-archive 9 id=0000000000000007 fsid=0000000000000009 layout=objects");
    }

    @Test
    void aFullListOfUsesKeepsTheLatestOnes() throws IOException {
        RecentUses uses = new RecentUses(store.storage(), "uses/", 8);
        for (long ino = 100; ino > 0; ino--) {
            uses.add(ino, 1000 - ino);
            uses.add(500, 1000 - ino);
        }
        uses.save("one");

        RecentUses saved = new RecentUses(store.storage(), "uses/", 8);
        saved.load();
        assertThat(LongStream.rangeClosed(1, 500).filter(ino -> saved.last(ino) != 0))
                .containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 500L);
        assertThat(saved.last(500)).isEqualTo(999);
    }

    @Test
    void filesThatCameBackAreKnownToOtherAgents() throws IOException {
        store.uses().add(2000, 500);
        store.statuses().save("one", TestStatus.report(1, false, false));
        ArchiveStore other = ArchiveStore.open(dir.resolve("store"), 2);
        assertThat(other.uses().last(2000)).isZero();
        other.uses().load();
        assertThat(other.uses().last(2000)).isEqualTo(500);
    }
}

package org.scoutfs.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.device.Seeds;
import org.scoutfs.format.Timespec;

/** Objects that leave out the blocks of zeros within their parts. */
@SuppressWarnings("NullAway.Init")
class ThinObjectTest {
    private static final int PART = ArchiveStore.PART_BYTES;
    private static final int BLOCK = DataBlocks.BLOCK_BYTES;

    @TempDir
    private Path dir;

    private TestStorage storage;
    private ArchiveStore store;

    @BeforeEach
    void create() throws IOException {
        TestStores.createPacked(dir, 7, 9);
        storage = new TestStorage(dir);
        store = storage.open();
    }

    /** Returns contents that have data in some blocks only. */
    private static byte[] thin(int size, int... blocks) {
        byte[] contents = new byte[size];
        for (int block : blocks) {
            System.arraycopy(bytes(block, BLOCK), 0, contents, block * BLOCK, Math.min(BLOCK, size - block * BLOCK));
        }
        return contents;
    }

    private static CopyLocation write(ArchiveStore into, byte[] contents, long holeBytes) throws IOException {
        try (ObjectWriter writer = into.write(new FileVersion(5, 6, contents.length, holeBytes, Timespec.ZERO))) {
            for (int at = 0; at < contents.length; at += PART) {
                writer.addPart(MemorySegment.ofArray(contents).asSlice(at, Math.min(PART, contents.length - at)));
            }
            return writer.finish();
        }
    }

    private CopyLocation writeThin(byte[] contents) throws IOException {
        return write(store, contents, contents.length * 3L / 4);
    }

    private static boolean has(ArchiveStore store, CopyLocation location, byte[] contents) throws IOException {
        byte[] read = new byte[contents.length];
        Arrays.fill(read, (byte) 1);
        try (StoredObject object = store.open(location)) {
            for (long part = 0; part < object.endPart(); part++) {
                object.readPart(part, MemorySegment.ofArray(read).asSlice(part * PART));
            }
        }
        return Arrays.equals(read, contents);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100, BLOCK, BLOCK + 5, 2 * BLOCK + 129})
    void anyBlocksComeBackAndTheOthersTakeNoRoom(int end) throws IOException {
        Random random = new Random(Seeds.next("ThinObjectTest"));
        int size = 2 * PART + end;
        IntStream nearEdges = IntStream.of(0, 1, 1023, 1024, 2047, 2048, 2049, 2050)
                .filter(block -> block * BLOCK < size && random.nextBoolean());
        int[] blocks = IntStream.concat(nearEdges, random.ints(20, 0, 2048)).toArray();
        byte[] contents = thin(size, blocks);
        CopyLocation location = writeThin(contents);
        assertThat(has(store, location, contents)).isTrue();
        assertThat(Files.size(TestStores.path(store, location))).isLessThan((blocks.length + 1L) * BLOCK);
        assertThat(store.search(5, 6)).isEqualTo(location);
    }

    @Test
    void eachPartIsVerifiedAloneWithOneRead() throws IOException {
        byte[] contents = thin(
                8 * PART,
                IntStream.concat(IntStream.range(1000, 2100), IntStream.of(7 * 1024 + 3))
                        .toArray());
        CopyLocation location = writeThin(contents);
        try (StoredObject object = store.open(location)) {
            storage.reads.clear();
            for (long part : new long[] {1, 0}) {
                MemorySegment expected = MemorySegment.ofArray(contents).asSlice(part * PART, PART);
                assertThat(object.readPart(part, MemorySegment.ofArray(new byte[PART]))
                                .mismatch(expected))
                        .isEqualTo(-1);
                assertThat(object.table().matches(part, expected)).isTrue();
            }
            assertThat(storage.reads).hasSize(2);
            assertThat(object.nextStored(3)).isEqualTo(7);
            assertThat(object.table().dataBytes()).isEqualTo(1101L * BLOCK + 3 * DataBlocks.MAP_BYTES);
        }
    }

    @Test
    void aChangedByteIsSeenInBlocksMapAndTable() throws IOException {
        byte[] contents = thin(PART / 2, 3, 500);
        CopyLocation location = writeThin(contents);
        byte[] stored = Files.readAllBytes(TestStores.path(store, location));
        for (int at = 2 * BLOCK - 2; at < stored.length; at += 7) {
            byte[] damaged = stored.clone();
            damaged[at] ^= 1;
            Files.write(TestStores.path(store, location), damaged);
            assertThatThrownBy(() -> has(store, location, contents))
                    .as("byte %d", at)
                    .isInstanceOf(DamagedObjectException.class);
        }
    }

    /** A bucket takes up an upload that has the same name and the same bytes. */
    @Test
    void aSecondAttemptWritesTheSameBytesUnderTheSameName() throws IOException {
        byte[] contents = thin(PART + 1, 3, 1024);
        CopyLocation location = writeThin(contents);
        byte[] first = Files.readAllBytes(TestStores.path(store, location));
        Files.delete(TestStores.path(store, location));
        assertThat(write(storage.open(), contents, contents.length * 3L / 4)).isEqualTo(location);
        assertThat(TestStores.path(store, location)).hasBinaryContent(first);
    }

    @Test
    void filesThatWouldSaveLittleKeepTheirForm() throws IOException {
        CopyLocation halfFull = write(store, thin(PART, 3), PART / 2 - BLOCK);
        CopyLocation small = write(store, thin(PackWriter.FILE_BYTES), PackWriter.FILE_BYTES);
        assertThat(Files.size(TestStores.path(store, halfFull))).isGreaterThan(PART);
        assertThat(small.name().isOf(MemorySegment.ofArray(thin(PackWriter.FILE_BYTES))))
                .isTrue();
    }

    @Test
    void aStoreOfVersionOneKeepsItsFormAndSeeksOverBlocks() throws Exception {
        Path root = dir.resolve("one");
        TestStores.createVersion1(root, 7, 9);
        ArchiveStore old = ArchiveStore.open(root, 1);
        byte[] contents = thin(PART + 10, 3);
        CopyLocation location = write(old, contents, PART - BLOCK);
        assertThat(has(old, location, contents)).isTrue();
        Process du =
                new ProcessBuilder("du", "-k", TestStores.path(old, location).toString()).start();
        assertThat(Long.parseLong(new String(du.getInputStream().readAllBytes(), UTF_8).split("\t", -1)[0]))
                .isLessThan(1024);
    }
}

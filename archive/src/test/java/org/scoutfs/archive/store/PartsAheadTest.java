package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.PART;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.MemoryBudget;
import org.scoutfs.archive.backend.StoreLinks;

/** Reads an object whose parts are fetched ahead. */
@Tag("slow")
class PartsAheadTest {
    private static final int PARTS = 14;

    private final byte[] contents = AgentFixture.bytes(1, PARTS * PART - 100);
    private final MemorySegment buffer = MemorySegment.ofArray(new byte[PART]);
    private final MemoryBudget budget = new MemoryBudget(256 << 20);
    private AgentFixture f;
    private TestStorage storage;
    private ArchiveStore store;

    @BeforeEach
    void make(@TempDir Path dir) throws IOException {
        f = new AgentFixture(dir, true);
        storage = new TestStorage(f.root);
        store = storage.open(StoreLinks.of(f.host, budget));
    }

    private CopyLocation archive() throws Exception {
        long ino = f.volume.create(contents);
        assertThat(f.archiver().pass(true)).isZero();
        return f.record(ino).location();
    }

    private StoredObject open(CopyLocation copy) throws IOException {
        StoredObject object = store.open(copy);
        object.expect(PARTS);
        storage.reads.clear();
        storage.readBytes.set(0);
        return object;
    }

    /** Compares the parts with the file, and returns the numbers of the damaged ones. */
    private List<Long> read(StoredObject object, LongStream parts) throws IOException {
        List<Long> damaged = new ArrayList<>();
        for (long part : parts.toArray()) {
            MemorySegment expected =
                    MemorySegment.ofArray(contents).asSlice(part * PART, Math.min(PART, contents.length - part * PART));
            try {
                assertThat(object.readPart(part, buffer).mismatch(expected))
                        .as("part %d", part)
                        .isEqualTo(-1);
            } catch (DamagedObjectException e) {
                damaged.add(part);
            }
        }
        return damaged;
    }

    @Test
    void eachPartComesOnce() throws Exception {
        try (StoredObject object = open(archive())) {
            assertThat(read(object, LongStream.range(0, PARTS))).isEmpty();
            assertThat(storage.reads).hasSize(PARTS);
            assertThat(storage.readBytes).hasValue(contents.length);
        }
    }

    @Test
    void onlyTheDamagedPartFails() throws Exception {
        CopyLocation copy = archive();
        try (StoredObject object = open(copy);
                RandomAccessFile file =
                        new RandomAccessFile(TestStores.path(store, copy).toFile(), "rw")) {
            file.seek(6L * PART + 9);
            file.write(~contents[6 * PART + 9]);

            assertThat(read(object, LongStream.range(0, PARTS))).containsExactly(6L);
            assertThat(storage.readBytes).hasValue(contents.length);
        }
    }

    @Test
    void thePartsBeforeACutAreStillRead() throws Exception {
        CopyLocation copy = archive();
        try (StoredObject object = open(copy);
                RandomAccessFile file =
                        new RandomAccessFile(TestStores.path(store, copy).toFile(), "rw")) {
            file.setLength(11L * PART + 9);

            assertThat(read(object, LongStream.range(0, PARTS))).containsExactly(11L, 12L, 13L);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aReaderThatJumpsThroughHolesGetsTheRightBytes(long seed) throws Exception {
        Random random = new Random(seed);
        for (int bytes : new int[] {PART, PART, PART / 2}) {
            int from = random.nextInt(PARTS - 1) * PART;
            Arrays.fill(contents, from, from + bytes, (byte) 0);
        }
        try (StoredObject object = open(archive())) {
            LongStream parts =
                    LongStream.iterate(0, part -> (part + (random.nextInt(4) > 0 ? 1 : random.nextInt(PARTS))) % PARTS);

            assertThat(read(object, parts.limit(40))).isEmpty();
        }
    }
}

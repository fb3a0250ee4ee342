package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.PART;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Random;
import java.util.Set;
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
import org.scoutfs.archive.transfer.MemoryBudget;
import org.scoutfs.archive.transfer.StoreLinks;

/** Reads an object over a link that prefers long requests. Its clock stands still, so each transfer is quick. */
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
        store = storage.open(StoreLinks.of(f.host, budget, () -> true));
    }

    /** Also reads the copy once, because a link makes no long request before it has seen a quick one. */
    private CopyLocation archive() throws Exception {
        long ino = f.volume.create(contents);
        assertThat(f.archiver().pass(true)).isZero();
        CopyLocation copy = f.record(ino).location();
        try (StoredObject object = store.open(copy)) {
            object.readAll();
        }
        return copy;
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
    void fourPartsShareARequestAndComeOnce() throws Exception {
        try (StoredObject object = open(archive())) {
            assertThat(read(object, LongStream.range(0, PARTS))).isEmpty();
            assertThat(storage.reads)
                    .as("the first part, three times four, and the short last one")
                    .hasSize(5);
            assertThat(storage.readBytes).hasValue(contents.length);
        }
    }

    @Test
    void aLongRequestLeavesBuffersThatShortOnesCanUse() throws Exception {
        Set<Object> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
        try (StoredObject object = open(archive())) {
            for (long part = 0; part < PARTS; part++) {
                arrays.add(object.borrowPart(part, buffer).heapBase().orElseThrow());
            }
        }

        assertThat(arrays).extracting(array -> ((byte[]) array).length).containsOnly(PART);
        assertThat(arrays.contains(budget.borrow(PART))).isTrue();
    }

    @Test
    void aLinkWithALimitKeepsItsRequestsShort() throws Exception {
        CopyLocation _ = archive();
        assertThat(store.links().down().prefersLongRequests()).isTrue();

        store.links().down().limit(1 << 30);

        assertThat(store.links().down().prefersLongRequests()).isFalse();
    }

    @Test
    void onlyTheDamagedPartOfARequestFails() throws Exception {
        CopyLocation copy = archive();
        try (StoredObject object = open(copy);
                RandomAccessFile file =
                        new RandomAccessFile(TestStores.path(store, copy).toFile(), "rw")) {
            file.seek(6L * PART + 9);
            file.write(~contents[6 * PART + 9]);

            assertThat(read(object, LongStream.range(0, PARTS))).containsExactly(6L);
            assertThat(storage.readBytes).as("only that part comes twice").hasValue(contents.length + PART);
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

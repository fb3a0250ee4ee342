package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.StoreLinks;
import org.scoutfs.format.Timespec;

/** Contents leave the last room of a directory to control data. */
@SuppressWarnings("NullAway.Init")
class ReserveTest {
    private static final long TOTAL_BYTES = 32 << 20;
    private static final long RESERVED_BYTES = 1 << 20;

    @TempDir
    private Path dir;

    private long freeBytes;

    private ArchiveStore open() throws IOException {
        DirectoryStorage storage = new DirectoryStorage(dir, 1);
        return ArchiveStore.open(
                storage,
                _ -> storage,
                1,
                StoreLinks.serial(),
                _ -> new Reserve("here", () -> new Reserve.Room(TOTAL_BYTES, freeBytes)));
    }

    private static void write(ArchiveStore store, int size) throws IOException {
        try (ObjectWriter writer = store.write(new FileVersion(5, 6, size, 0, Timespec.ZERO))) {
            writer.addPart(MemorySegment.ofArray(bytes(1, size)));
            writer.finish();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void contentsAreRefusedAndControlDataIsNot(boolean packed) throws IOException {
        if (packed) {
            TestStores.createPacked(dir, 7, 9);
        } else {
            TestStores.createVersion1(dir, 7, 9);
        }
        ArchiveStore store = open();
        freeBytes = RESERVED_BYTES + 10_000;
        write(store, 5000);
        assertThatThrownBy(() -> write(store, 20_000)).hasMessageContainingAll("No space left", "archive prune");
        assertThat(store.acceptsSmallObject()).isFalse();
        assertThat(store.isFull()).isFalse();

        freeBytes = RESERVED_BYTES;
        assertThat(store.isFull()).isTrue();
        store.savePosition(StorePosition.START);
        assertThat(TestStores.temporaries(store)).isEmpty();
    }

    @Test
    void onlyAPackThatReplacesOthersMayUseIt() throws IOException {
        TestStores.createPacked(dir, 7, 9);
        freeBytes = RESERVED_BYTES;
        PackWriter.Encoded object =
                PackWriter.encode(new FileVersion(5, 6, 1, 0, Timespec.ZERO), MemorySegment.ofArray(new byte[1]));
        ArchiveStore store = open();
        try (PackWriter pack = store.newPack(1);
                PackWriter fuller = store.newFullerPack(1)) {
            assertThatThrownBy(() -> pack.add(object)).hasMessageContaining("No space left");
            fuller.add(object);
            fuller.finish();
        }
    }

    @Test
    void aFileSystemThatReportsNoFreeSpaceDecidesItself() throws IOException {
        TestStores.createPacked(dir, 7, 9);
        freeBytes = 0;
        write(open(), 5000);
    }
}

package org.scoutfs.fs.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.TestClient;
import org.scoutfs.fs.TestVolume;
import org.scoutfs.vfs.SimpleCredentials;

/** One mount has written a file, and another one reads it in order, with O_DIRECT. */
class PrefetchTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final int MIB = 1 << 20;
    private static final int SIZE = 12 * MIB + 1234;

    /** When so much was read, the next 2 MiB are fetched. */
    private static final int BEGINNING = 5 * MIB;

    private final Random random = new Random(Seeds.next("PrefetchTest"));
    private final byte[] contents = new byte[SIZE];
    private final Arena arena = Arena.ofShared();
    private final MemorySegment aligned = arena.allocate(MIB, 4096);
    private final AtomicInteger failures = new AtomicInteger();
    private volatile boolean workersFail;

    private TestVolume volume;
    private TestClient writer;
    private TestClient reader;
    private OpenFile written;
    private OpenFile file;

    @BeforeEach
    void mount() throws Exception {
        volume = TestVolume.create();
        writer = volume.mountWithData();
        reader = volume.mountWithData(this::failingForWorkers);
        random.nextBytes(contents);
        written =
                writer.vfs.create(ROOT, 1, new byte[] {'a'}, 0644, Modes.O_RDWR).file();
        writer.vfs.write(written, 0, MemorySegment.ofArray(contents), false);
        file = reader.vfs.open(ROOT, written.ino(), Modes.O_RDWR | Modes.O_DIRECT);
    }

    @AfterEach
    void unmount() {
        reader.vfs.release(file);
        writer.vfs.release(written);
        reader.close();
        writer.close();
        volume.close();
        arena.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {MIB, 128 << 10, 100_001, 3 * MIB})
    void laterReadsGetWhatWasFetched(int bytes) throws Exception {
        readBeginning();
        read(BEGINNING, SIZE, bytes);
        assertThat(count("data_prefetch_used_bytes")).isGreaterThanOrEqualTo(2 * MIB);
    }

    @Test
    void noBlockIsReadTwice() throws Exception {
        read(0, SIZE, MIB);
        assertThat(count("data_read_blocks")).isEqualTo(Math.ceilDiv(SIZE, 4096));
    }

    @Test
    void nothingIsFetchedForReadsOutOfOrder() throws Exception {
        for (int mib = 9; mib >= 0; mib--) {
            read(mib * MIB, (mib + 1) * MIB, MIB);
        }
        assertThat(count("data_read_blocks")).isEqualTo(10 * 256);
    }

    @Test
    void holesAndAllocatedBlocksAreZeros() throws Exception {
        volume.scribbleOnData(64 * MIB);
        resize(0);
        Arrays.fill(contents, (byte) 0);
        reader.vfs.fallocate(file, 0, 7 * MIB, 2 * MIB);
        resize(SIZE);
        for (int i = 0; i < 20; i++) {
            overwrite(writer, written, 4096 * random.nextInt(11 * 256), 4096 * (1 + random.nextInt(64)));
        }
        read(0, SIZE, MIB);
    }

    @Test
    void writeOfAnotherMountIsSeen() throws Exception {
        readBeginning();
        overwrite(writer, written, BEGINNING + 5000, 10);
        read(BEGINNING, SIZE, MIB);
    }

    @Test
    void writePastMemoryIsSeen() throws Exception {
        readBeginning();
        overwrite(reader, file, BEGINNING + 8192, 4096);
        read(BEGINNING, SIZE, MIB);
    }

    @Test
    void pageThatWasDirtyBeforeTheStreamIsSeen() throws Exception {
        OpenFile buffered = reader.vfs.open(ROOT, file.ino(), Modes.O_RDWR);
        overwrite(reader, buffered, BEGINNING + 8192, 4096);
        reader.vfs.release(buffered);
        read(0, BEGINNING, MIB);
        await().pollDelay(Duration.ZERO).until(() -> count("data_read_blocks") > BEGINNING / 4096);
        read(BEGINNING, SIZE, MIB);
    }

    /** No extent changes, and no block is written. */
    @Test
    void truncationWithinABlockIsSeen() throws Exception {
        int size = BEGINNING + 2 * MIB;
        resize(size);
        readBeginning();
        resize(size - 100);
        resize(size);
        Arrays.fill(contents, size - 100, size, (byte) 0);
        read(BEGINNING, size, MIB);
    }

    @Test
    void failedTransferIsRepeatedByTheReader() throws Exception {
        workersFail = true;
        read(0, BEGINNING, MIB);
        await().pollDelay(Duration.ZERO).until(() -> failures.get() >= 2);
        read(BEGINNING, SIZE, MIB);
        assertThat(count("data_prefetch_used_bytes")).isZero();
    }

    /** Each round gives the first byte of each MiB its number, on either mount. */
    @Test
    void streamsBesideAWriterSeeNothingOlderThanItsLastRound() throws Exception {
        AtomicInteger complete = new AtomicInteger();
        AtomicInteger passes = new AtomicInteger();
        mark(reader, file, 0);
        CompletableFuture<Void> streaming = CompletableFuture.runAsync(() -> {
            MemorySegment into = MemorySegment.ofArray(new byte[MIB]);
            for (int at = 0; complete.get() < 10; at = (at + MIB) % (12 * MIB)) {
                int least = complete.get();
                try {
                    reader.vfs.read(file, at, into);
                } catch (FsException e) {
                    throw new AssertionError(e);
                }
                assertThat((int) into.get(ValueLayout.JAVA_BYTE, 0)).isBetween(least, complete.get() + 1);
                passes.incrementAndGet();
            }
        });
        try {
            for (int round = 1; round < 10; round++) {
                int wanted = passes.get() + 4 + random.nextInt(12);
                while (passes.get() < wanted && !streaming.isDone()) {
                    Thread.yield();
                }
                boolean here = random.nextBoolean();
                mark(here ? reader : writer, here ? file : written, round);
                complete.set(round);
            }
        } finally {
            mark(reader, file, 10);
            complete.set(10);
            streaming.join();
        }
    }

    private void mark(TestClient mount, OpenFile to, int round) throws FsException {
        for (int at = 0; at < 12 * MIB; at += MIB) {
            mount.vfs.write(to, at, aligned.asSlice(0, 4096).fill((byte) round), false);
        }
    }

    private void readBeginning() throws Exception {
        long before = count("data_read_blocks");
        read(0, BEGINNING, MIB);
        await().pollDelay(Duration.ZERO).until(() -> count("data_read_blocks") - before == BEGINNING / 4096 + 512);
    }

    private void read(int from, int to, int bytes) throws FsException {
        byte[] into = new byte[bytes];
        for (int at = from; at < to; at += bytes) {
            int n = Math.min(bytes, to - at);
            assertThat(reader.vfs.read(file, at, MemorySegment.ofArray(into))).isEqualTo(n);
            assertThat(Arrays.mismatch(into, 0, n, contents, at, at + n))
                    .as("first wrong byte of the read at %s", at)
                    .isEqualTo(-1);
        }
    }

    private void overwrite(TestClient mount, OpenFile to, int offset, int length) throws FsException {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        System.arraycopy(bytes, 0, contents, offset, length);
        mount.vfs.write(to, offset, aligned.asSlice(0, length).copyFrom(MemorySegment.ofArray(bytes)), false);
    }

    private void resize(long size) throws FsException {
        reader.vfs.setattr(ROOT, file.ino(), AttributeChanges.NONE.withSize(size));
    }

    private long count(String name) {
        return reader.vfs.fileSystem().context().counters().get(name).get();
    }

    private BlockDevice failingForWorkers(BlockDevice device) {
        return (BlockDevice) Proxy.newProxyInstance(
                BlockDevice.class.getClassLoader(), new Class<?>[] {BlockDevice.class}, (_, method, arguments) -> {
                    if (workersFail && Thread.currentThread().getName().startsWith("data-io")) {
                        failures.incrementAndGet();
                        throw new IOException("the path has failed");
                    }
                    return method.invoke(device, arguments);
                });
    }
}

package org.scoutfs.fs.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.TestClient;
import org.scoutfs.fs.TestVolume;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.SimpleCredentials;

/** One mount has written small files, and the agent of another one reads them with one call. */
class NeighbourReadsTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final int FILES = 60;
    private static final int BLOCK = 4096;

    private final List<Long> inos = new ArrayList<>();
    private final List<byte[]> contents = new ArrayList<>();
    private final AtomicInteger reads = new AtomicInteger();
    private final AtomicReference<Executable> afterNextRead = new AtomicReference<>(() -> {});
    private TestVolume volume;
    private TestClient writer;
    private TestClient reader;

    @BeforeEach
    void mount() throws Exception {
        Random random = new Random(Seeds.next("NeighbourReadsTest"));
        volume = TestVolume.create();
        writer = volume.mountWithData();
        reader = volume.mountWithData(this::watched);
        for (int i = 0; i < FILES; i++) {
            byte[] bytes = new byte[i < 2 ? BLOCK : 1 + random.nextInt(2 * BLOCK)];
            random.nextBytes(bytes);
            OpenFile file = writer.vfs
                    .create(ROOT, 1, NameText.encode("f" + i), 0644, Modes.O_RDWR)
                    .file();
            writer.vfs.write(file, 0, MemorySegment.ofArray(bytes), false);
            writer.vfs.release(file);
            inos.add(file.ino());
            contents.add(bytes);
        }
    }

    @AfterEach
    void unmount() {
        reader.close();
        writer.close();
        volume.close();
    }

    @Test
    void neighboursComeWithOneTransfer() throws Exception {
        readAll();
        assertThat(reads).hasValue(1);
    }

    @Test
    void filesAreReadOneByOneAfterAFailedTransfer() throws Exception {
        afterNextRead.set(() -> {
            throw new IOException("the path has failed");
        });
        readAll();
        assertThat(reads).hasValue(1 + FILES);
    }

    @Test
    void aLaterWriteOfAnotherMountIsSeen() throws Exception {
        reader.vfs.archiveFiles().readAhead(inos);
        overwrite(writer, 1);
        readAll();
    }

    @Test
    void aWritePastMemoryDuringTheTransferIsSeen() throws Exception {
        // The first write gets the lock, for which the second one could not wait.
        overwrite(reader, 0);
        afterNextRead.set(
                () -> Thread.ofPlatform().start(() -> overwrite(reader, 1)).join());
        readAll();
        assertThat(contents.get(1)).containsOnly(7);
    }

    private void overwrite(TestClient mount, int index) {
        try (Arena arena = Arena.ofShared()) {
            OpenFile file = mount.vfs.open(ROOT, inos.get(index), Modes.O_RDWR | Modes.O_DIRECT);
            MemorySegment block = arena.allocate(BLOCK, BLOCK).fill((byte) 7);
            mount.vfs.write(file, 0, block, false);
            mount.vfs.release(file);
            contents.set(index, block.toArray(ValueLayout.JAVA_BYTE));
        } catch (FsException e) {
            throw new AssertionError(e);
        }
    }

    private void readAll() throws FsException {
        MemorySegment out = MemorySegment.ofArray(new byte[1 << 20]);
        FileRequest request = new FileRequest(
                NameText.encode("user.none"),
                inos.stream().map(FileRequest.Item::new).toList());
        BulkOrder.READ_FILES.run(reader.vfs, ROOT, 1, request.write(Arena.ofAuto()), out);
        assertThat(SmallFile.Answer.read(out).small()).map(SmallFile::contents).containsExactlyElementsOf(contents);
    }

    private BlockDevice watched(BlockDevice device) {
        return (BlockDevice) Proxy.newProxyInstance(
                BlockDevice.class.getClassLoader(), new Class<?>[] {BlockDevice.class}, (_, method, arguments) -> {
                    Object result = method.invoke(device, arguments);
                    if (method.getName().equals("readScatter")) {
                        reads.incrementAndGet();
                        afterNextRead.getAndSet(() -> {}).execute();
                    }
                    return result;
                });
    }
}

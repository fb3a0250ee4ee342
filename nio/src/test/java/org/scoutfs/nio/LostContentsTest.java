package org.scoutfs.nio;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystemException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Mount;

/**
 * A data device whose flush fails has lost what was written past memory: each channel that asks for durability is told
 * once.
 */
@Tag("slow")
class LostContentsTest {
    private static final int BLOCK = 4096;

    private final AtomicBoolean failing = new AtomicBoolean();
    private Host host;
    private Mount mount;
    private FileSystem fs;

    @BeforeEach
    void mount() throws Exception {
        host = Host.system();
        MemoryDevice meta = TestVolume.memory("meta");
        MemoryDevice data = TestVolume.memory("data");
        TestVolume.write(meta, data);
        mount = TestVolume.mount(host, meta.open(Access.READ_WRITE), failing(data.open(Access.READ_WRITE)));
        fs = new ScoutfsFileSystemProvider()
                .newFileSystem(URI.create("scoutfs:/"), Map.of(ScoutfsFileSystemProvider.MOUNT, mount));
    }

    @AfterEach
    void unmount() throws Exception {
        fs.close();
        mount.close();
        host.close();
    }

    /** Fails one flush after {@link #failing} was set. */
    private BlockDevice failing(BlockDevice device) {
        return (BlockDevice) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {BlockDevice.class}, (_, method, arguments) -> {
                    if (method.getName().equals("flush") && failing.getAndSet(false)) {
                        throw new IOException("flush failed");
                    }
                    try {
                        return method.invoke(device, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Named nowhere in the source, as compilers warn of this option of the JDK. */
    private static OpenOption direct() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ByteBuffer block() {
        return ByteBuffer.allocateDirect(2 * BLOCK).alignedSlice(BLOCK).limit(BLOCK);
    }

    /** Writes a block past memory, which the device loses before anything has made it stable. */
    private void lose(Path file) throws IOException {
        try (FileChannel direct = FileChannel.open(file, CREATE, WRITE, direct());
                FileChannel other = FileChannel.open(fs.getPath("/other"), CREATE, WRITE)) {
            direct.write(block(), 0);
            direct.force(true);
            direct.write(block(), 0);
            other.write(block());
            failing.set(true);
            other.force(true);
        }
        assertThat(failing).isFalse();
    }

    private static void assertLost(org.assertj.core.api.ThrowableAssert.ThrowingCallable sync) {
        assertThatThrownBy(sync).isInstanceOf(FileSystemException.class).hasMessageContaining("may have lost");
    }

    @Test
    void forceTellsEachChannelOnce() throws IOException {
        Path file = fs.getPath("/file");
        FileChannel.open(file, CREATE, WRITE).close();
        try (FileChannel contents = FileChannel.open(file, WRITE);
                FileChannel everything = FileChannel.open(file, WRITE)) {
            lose(file);
            assertLost(() -> contents.force(false));
            assertLost(() -> everything.force(true));
            for (FileChannel channel : List.of(contents, everything)) {
                channel.force(false);
                channel.force(true);
            }
        }
    }

    @Test
    void synchronousWritesTellEachChannelOnce() throws IOException {
        Path file = fs.getPath("/file");
        for (StandardOpenOption option : List.of(DSYNC, SYNC)) {
            try (FileChannel channel = FileChannel.open(file, CREATE, WRITE, option)) {
                lose(file);
                assertLost(() -> channel.write(block(), 0));
                channel.write(block(), 0);
            }
        }
    }

    @Test
    void syncOfTheFileSystemTellsOnce() throws IOException {
        lose(fs.getPath("/file"));
        assertLost(() -> ((ScoutfsFileSystem) fs).sync());
        ((ScoutfsFileSystem) fs).sync();
    }
}

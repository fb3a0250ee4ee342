package org.scoutfs.nio;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.mount.Mount;

/** Programs that read much leave nothing to the garbage collector. */
@Tag("slow")
class AllocationTest {
    private static final int BLOCKS = 4096;
    private static final int BLOCK_BYTES = 4096;
    private static final int PASSES = 5;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private static Path file = Path.of("");

    @BeforeAll
    static void makeFile() throws IOException {
        file = Files.createTempFile(Tested.SCOUTFS.fileSystem().getPath("/"), "large", "");
        Files.write(file, new byte[BLOCKS * BLOCK_BYTES]);
    }

    /**
     * Of a whole file, what this thread allocates in the best of some passes: the clock makes an object every few
     * milliseconds, whoever reads.
     */
    private static long bytesToRead(Path file, ByteBuffer buffer) throws IOException {
        long least = Long.MAX_VALUE;
        try (FileChannel channel = FileChannel.open(file)) {
            for (int pass = 0; pass < PASSES; pass++) {
                channel.position(0);
                long before = THREADS.getCurrentThreadAllocatedBytes();
                while (channel.read(buffer.clear()) > 0) {
                    // on
                }
                least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - before);
                assertThat(channel.position()).isEqualTo(channel.size());
            }
        }
        return least;
    }

    private static ByteBuffer buffer(boolean direct, int bytes) {
        return direct ? ByteBuffer.allocateDirect(bytes) : ByteBuffer.allocate(bytes);
    }

    @ParameterizedTest
    @CsvSource({"true, 4096", "false, 4096", "true, 65536", "false, 65536", "true, 1048576", "false, 1048576"})
    void readsWhatIsInMemoryWithoutObjects(boolean direct, int bytes) throws IOException {
        assertThat(bytesToRead(file, buffer(direct, bytes))).isLessThan(BLOCKS);
    }

    /** A transfer from the devices takes some, and small reads share one. */
    @ParameterizedTest
    @CsvSource({"true, 4096", "false, 65536", "true, 1048576"})
    void readsFromDevicesWithFewObjects(boolean direct, int bytes) throws Exception {
        try (Mount mount = TestVolume.mountAgain("data_cache=8M");
                FileSystem volume = FileSystems.newFileSystem(URI.create("scoutfs://cold/"), Map.of("mount", mount))) {
            assertThat(bytesToRead(volume.getPath(file.toString()), buffer(direct, bytes)))
                    .isLessThan(64 * BLOCKS);
        }
    }
}

package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.libc.OpenFlags;

/**
 * Archive agents read past the cache of the kernel, which has the bytes of a write before the volume has them and their
 * version: what is read between two looks at the same version is of it.
 */
@Tag("slow")
class VersionOfContentsIT {
    /** Without O_DIRECT, each tenth read or so is of a later version. */
    private static final int WRITES = 3_000;

    private static final int BYTES = 3 * 4096;

    @TempDir
    private Path dir;

    @Test
    void whatIsReadBetweenTwoLooksAtTheSameVersionIsOfIt() throws Exception {
        Programs.require("umount");
        try (TestVolume volume = TestVolume.create(dir, 23399);
                ExecutorService reader = Executors.newSingleThreadExecutor()) {
            volume.mount("");
            String path = volume.mountPoint().resolve("file").toString();
            Files.write(Path.of(path), new byte[BYTES]);
            try (IoctlFile writer = IoctlFile.open(path, OpenFlags.O_RDWR);
                    Arena arena = Arena.ofConfined()) {
                long first = writer.statMore().dataVersion();
                AtomicBoolean over = new AtomicBoolean();
                Future<Integer> compared = reader.submit(() -> compare(path, first, over));
                MemorySegment contents = arena.allocate(BYTES);
                for (int i = 1; i <= WRITES && !compared.isDone(); i++) {
                    assertThat(writer.write(0, contents.fill((byte) i))).isEqualTo(BYTES);
                    // so that some reads come between two writes, and others in the middle of one
                    LockSupport.parkNanos(i % 10 * 20_000L);
                }
                over.set(true);
                assertThat(compared.get()).isPositive();
            }
            volume.unmount();
        }
    }

    /** @return how many reads were compared */
    private static int compare(String path, long first, AtomicBoolean over) throws Exception {
        int compared = 0;
        try (IoctlFile file = IoctlFile.open(path, OpenFlags.O_RDONLY | OpenFlags.O_DIRECT);
                Arena arena = Arena.ofConfined()) {
            MemorySegment read = arena.allocate(BYTES, 4096);
            while (!over.get()) {
                long version = file.statMore().dataVersion();
                assertThat(file.read(0, read)).isEqualTo(BYTES);
                if (file.statMore().dataVersion() == version) {
                    assertThat(read.toArray(ValueLayout.JAVA_BYTE)).containsOnly((byte) (version - first));
                    compared++;
                }
            }
        }
        return compared;
    }
}

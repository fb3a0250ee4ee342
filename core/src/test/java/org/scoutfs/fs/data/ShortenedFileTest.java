package org.scoutfs.fs.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.fs.TestClient;
import org.scoutfs.fs.TestVolume;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** A file of x's is made shorter and written again while another thread reads it. */
class ShortenedFileTest {
    private static final SimpleCredentials ROOT = SimpleCredentials.root();
    private static final int KEPT = 100;
    private static final int SIZE = 200_000;
    private static final int ROUNDS = 2000;

    @Test
    void aReadGetsNoZerosAlthoughTheFileHasItsOldSizeAgain() throws Exception {
        byte[] contents = new byte[SIZE];
        Arrays.fill(contents, (byte) 'x');
        try (TestVolume volume = TestVolume.create();
                TestClient mount = volume.mountWithData()) {
            Vfs vfs = mount.vfs;
            OpenFile file = vfs.create(ROOT, Vfs.ROOT_INO, "f".getBytes(StandardCharsets.UTF_8), 0644, Modes.O_RDWR)
                    .file();
            vfs.write(file, 0, MemorySegment.ofArray(contents), false);
            FutureTask<Integer> writer = new FutureTask<>(() -> {
                for (int i = 0; i < ROUNDS; i++) {
                    vfs.setattr(ROOT, file.ino(), AttributeChanges.NONE.withSize(KEPT));
                    vfs.write(file, KEPT, MemorySegment.ofArray(contents).asSlice(KEPT), false);
                }
                return ROUNDS;
            });
            Thread.ofPlatform().start(writer);

            int wrong = 0;
            byte[] read = new byte[SIZE];
            while (!writer.isDone()) {
                int count = vfs.read(file, 0, MemorySegment.ofArray(read));
                wrong += Arrays.equals(read, 0, count, contents, 0, count) ? 0 : 1;
            }

            assertThat(writer.get()).isEqualTo(ROUNDS);
            vfs.release(file);
            assertThat(wrong).as("reads with zeros").isZero();
        }
    }
}

package org.scoutfs.fuse;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.scoutfs.fuse.ArchiveMounts.BLOCK;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.fs.OpenFile;

/**
 * Offline contents where the kernel opens files without asking, and has what is written in its pages before it is in
 * the file.
 */
@Tag("slow")
class ExclusiveOfflineTest {
    private static final int BLOCKS = 4;

    @Test
    void anAgentStagesBlockByBlockWhatAWriterWaitsFor() throws Exception {
        try (ArchiveMounts m = new ArchiveMounts(Transport.DEVICE, true)) {
            OpenFile file = m.a.file("f", BLOCKS * BLOCK, 5);
            m.a.release(file, 0, BLOCKS * BLOCK);
            Client writer = m.client();
            long fd = writer.number("open", m.a.path("f"), 2);
            CompletableFuture<String> written = writer.later("pwrite", fd, 0, "changed");
            await().untilAsserted(() -> assertThat(m.a.waiting()).hasSize(1));
            CompletableFuture<Void> staged = CompletableFuture.runAsync(() -> stage(m, file));
            staged.get(10, SECONDS);
            assertThat(written.get(10, SECONDS)).isEqualTo("7");
            assertThat(writer.call("pread", fd, 0, 7)).contains("changed");
        }
    }

    private static void stage(ArchiveMounts m, OpenFile file) {
        try {
            for (int block = 0; block < BLOCKS; block++) {
                m.a.stage(file, block * BLOCK, BLOCK, 5);
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }
}

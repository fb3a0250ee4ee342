package org.scoutfs.fuse.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.fuse.linux.SystemCalls.O_RDONLY;
import static org.scoutfs.fuse.linux.SystemCalls.PAGE_BYTES;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.fuse.cache.SizeSender;
import org.scoutfs.fuse.notify.Notifier;

class SizeSenderTest {
    private static final long MILLISECOND = 1_000_000;

    /** The time is the simulation's. */
    @Test
    void doesNotWaitForTheReadThatHasLockedTheLastPage() throws Exception {
        try (ScriptedDaemon daemon = new ScriptedDaemon(LinuxVersion.V6_1);
                Notifier notifier = new Notifier(
                        daemon.kernel.device(),
                        _ -> new long[] {ScriptedDaemon.FILE},
                        daemon.host.threads(),
                        new Counters())) {
            SystemCalls thread = daemon.kernel.newThread("reader", 0, 0);
            int fd = daemon.open(thread, O_RDONLY, 1);
            List<String> read = daemon.start(() -> thread.pread(fd, 0, 1).length);
            ScriptedDaemon.Request fill = daemon.next("READ i5");
            SizeSender sizes = new SizeSender(notifier, daemon.kernel.processes(), daemon.host.clock(), new Counters());
            long start = daemon.host.clock().nanoTime();

            daemon.simulation.run(
                    () -> assertThat(sizes.send(5, PAGE_BYTES, false)).isNotNull());

            assertThat(daemon.host.clock().nanoTime() - start).isLessThan(MILLISECOND);
            assertThat(read).isEmpty();
            daemon.reply(fill, ScriptedDaemon.body(PAGE_BYTES));
            assertThat(daemon.start(() -> thread.pread(fd, PAGE_BYTES - 1, 1).length))
                    .containsExactly("1");
        }
    }
}

package org.scoutfs.fuse.linux;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.fuse.linux.SystemCalls.O_RDONLY;
import static org.scoutfs.fuse.linux.SystemCalls.PAGE_BYTES;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.notify.NotificationRecords;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.ledger.HeapMemory;
import org.scoutfs.ledger.Ledger;

class NotificationRecordsTest {
    private static final long SECOND = 1_000_000_000;

    private final HeapMemory memory = new HeapMemory();

    private Set<Long> afterCrash() throws FsException {
        return new NotificationRecords(Ledger.of(memory.copy())).inherited();
    }

    @Test
    void successorKnowsWhichInodeANotificationWaitsFor() throws Exception {
        try (ScriptedDaemon daemon = new ScriptedDaemon(LinuxVersion.V6_1);
                Notifier notifier = new Notifier(
                        daemon.kernel.device(),
                        _ -> new long[] {ScriptedDaemon.FILE},
                        daemon.host.threads(),
                        new Counters())) {
            notifier.recordIn(new NotificationRecords(Ledger.create(memory)));
            SystemCalls thread = daemon.kernel.newThread("reader", 0, 0);
            int fd = daemon.open(thread, O_RDONLY, 1);
            daemon.start(() -> thread.pread(fd, 0, 1).length);
            ScriptedDaemon.Request fill = daemon.next("READ i5");

            notifier.submit(1, (sender, _) -> sender.invalidatePages(5, 0, 0));
            daemon.simulation.advance(SECOND);
            assertThat(afterCrash()).containsExactly(5L);

            daemon.reply(fill, ScriptedDaemon.body(PAGE_BYTES));
            daemon.simulation.advance(SECOND);
            assertThat(afterCrash()).isEmpty();
        }
    }
}

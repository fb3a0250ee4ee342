package org.scoutfs.fuse.notify;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.Records;

/**
 * The inodes for whose pages a notification may be waiting in the kernel, in the ledger. Such a wait keeps a killed
 * daemon from ending (spec/fuse/restarts.md#the-guardian). A record is an inode number. Safe for all threads.
 */
public final class NotificationRecords {
    private final Records records;
    private volatile List<MemorySegment> inherited;

    public NotificationRecords(Ledger ledger) {
        this.records = ledger.records(Ledger.Area.NOTIFICATIONS, Long.BYTES);
        this.inherited = records.takeInherited();
    }

    /** @return the result of the notification */
    int during(long ino, IntSupplier notification) {
        MemorySegment record = records.take();
        Records.publish(record, ino);
        try {
            return notification.getAsInt();
        } finally {
            records.free(record);
        }
    }

    /** Those of predecessors. */
    public Set<Long> inherited() {
        return inherited.stream().map(Records::key).collect(Collectors.toSet());
    }

    /** All predecessors have ended. By one thread. */
    public void dropInherited() {
        inherited.forEach(records::free);
        inherited = List.of();
    }
}

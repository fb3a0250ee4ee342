package org.scoutfs.fuse.restart;

import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.scoutfs.fuse.notify.NotificationSender;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.host.HostClock;

/**
 * Gives back the lookups that a predecessor has counted and the kernel does not have. They would keep a deleted file's
 * space in use, and revocations waiting for its inode. Safe for all threads.
 *
 * <p>The kernel says whether it has an inode. It does not have it either while a FORGET or a reply is on its way, so a
 * count goes only if the answer is no twice, with a pause and no change of the count in between.
 */
final class LostLookups {
    private static final long PAUSE_NANOS = 1_000_000_000;

    private final LookupRecords records;
    private final Notifier notifier;
    private final HostClock clock;
    private final Consumer<LookupRecords.Count> giveBack;
    private final Set<Long> doubtful = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean due = new AtomicBoolean();

    LostLookups(LookupRecords records, Notifier notifier, HostClock clock, Consumer<LookupRecords.Count> giveBack) {
        this.records = records;
        this.notifier = notifier;
        this.clock = clock;
        this.giveBack = giveBack;
    }

    /** The kernel may not have what is counted of this node id. */
    void doubt(long node) {
        doubtful.add(node);
        if (!notifier.isClosed() && due.compareAndSet(false, true)) {
            clock.schedule("fuse-lost-lookups", PAUSE_NANOS, () -> notifier.submit(1, (sender, _) -> ask(sender)));
        }
    }

    private void ask(NotificationSender sender) {
        due.set(false);
        for (long node : new TreeSet<>(doubtful)) {
            doubtful.remove(node);
            long lost = notifier.isClosed() || sender.invalidateNode(node) ? -1 : records.miss(node);
            if (lost > 0) {
                giveBack.accept(new LookupRecords.Count(node, lost));
            } else if (lost == 0) {
                doubt(node);
            }
        }
    }
}

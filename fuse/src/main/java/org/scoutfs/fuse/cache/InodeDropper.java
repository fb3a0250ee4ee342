package org.scoutfs.fuse.cache;

import java.util.stream.LongStream;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.notify.NotificationSender;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.host.HostClock;

/**
 * Makes the kernel forget attributes, listings and whole inodes (spec/fuse/coherence.md#dropping-attributes). Safe for
 * all threads.
 */
final class InodeDropper {
    private static final int ENOENT = -Errno.ENOENT.number();
    private static final long PAUSE_NANOS = 100_000;
    private static final long LONGEST_PAUSE_NANOS = 100_000_000;

    /** From when on a caller may be stuck. */
    private static final long STALL_NANOS = 2_000_000;

    /** When a revocation stops waiting for a caller that has not made its inode. The repeating goes on behind it. */
    private static final long TIMEOUT_NANOS = 2_000_000_000;

    /**
     * The kernel locks a page of a listing while it copies names to a program, whose memory may have to be read in
     * first. The message goes through when the program has its names.
     */
    private static final long LISTING_NANOS = 100_000_000;

    private final Terms terms;
    private final KernelGroups groups;
    private final Notifier notifier;
    private final SyscallRetries retries;
    private final HostClock clock;
    private final Counter attributes;
    private final Counter retried;
    private final Counter late;
    private final Counter listings;

    InodeDropper(
            Terms terms,
            KernelGroups groups,
            Notifier notifier,
            SyscallRetries retries,
            HostClock clock,
            Counters counters) {
        this.terms = terms;
        this.groups = groups;
        this.notifier = notifier;
        this.retries = retries;
        this.clock = clock;
        this.attributes = counters.get("fuse_notify_attributes");
        this.retried = counters.get("fuse_notify_attributes_retried");
        this.late = counters.get("fuse_notify_attributes_late");
        this.listings = counters.get("fuse_notify_listings");
    }

    /**
     * Attributes and ACLs. The answer "no such inode", although the kernel has lookups of it, means that a caller has
     * not yet made the inode of a reply, or is just getting rid of it. In the first case it would come to life with the
     * old attributes. So the message is repeated until the kernel knows the inode or has given it back (rule A3).
     */
    void dropAttributes(long[] inos) {
        if (inos.length == 0) {
            return;
        }
        notifier.submit(1, (sender, i) -> {
                    long[] rest = repeat(sender, inos, TIMEOUT_NANOS);
                    if (rest.length > 0) {
                        late.add(rest.length);
                        notifier.submit(1, (later, j) -> repeat(later, rest, Long.MAX_VALUE));
                    }
                })
                .await(clock, Long.MAX_VALUE / 2);
    }

    /** The same on another thread, which does something else first. */
    void dropAttributesSoon(long ino, Runnable first) {
        notifier.submit(1, (sender, i) -> {
            first.run();
            repeat(sender, new long[] {ino}, Long.MAX_VALUE);
        });
    }

    /** @return those that are left when the time is over */
    private long[] repeat(NotificationSender sender, long[] inos, long mostNanos) {
        long start = clock.nanoTime();
        long[] rest = send(sender, inos);
        for (long waited = 0;
                rest.length > 0 && waited < mostNanos && !notifier.isClosed();
                waited = clock.nanoTime() - start) {
            if (waited > STALL_NANOS) {
                retries.freeListings();
            }
            retried.increment();
            Pause.sleep(clock, Math.min(PAUSE_NANOS + waited / 16, LONGEST_PAUSE_NANOS));
            rest = send(sender, rest);
        }
        return rest;
    }

    /** @return those that the kernel says it does not know although it has lookups */
    private long[] send(NotificationSender sender, long[] inos) {
        attributes.add(inos.length);
        return LongStream.of(inos)
                .filter(ino -> sender.invalidateAttributes(ino) == ENOENT
                        && groups.of(ino).isKnown(ino))
                .toArray();
    }

    /** No caller is in the middle of one of these listings. */
    void dropListings(long[] dirs) {
        listings.add(dirs.length);
        notifier.submit(dirs.length, (sender, i) -> sender.invalidatePages(dirs[i], 0, 0))
                .await(clock, LISTING_NANOS);
    }

    /**
     * Asks the kernel to give back those that are not in use, without waiting. Before Linux 6.18 only a lack of memory
     * makes it.
     */
    void prune(long[] inos) {
        if (inos.length > 0 && terms.minor() >= Wire.MINOR_PRUNE) {
            notifier.submit(1, (sender, i) -> sender.prune(inos));
        }
    }
}

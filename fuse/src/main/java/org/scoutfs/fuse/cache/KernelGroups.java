package org.scoutfs.fuse.cache;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.scoutfs.fs.InodeLongs;
import org.scoutfs.fs.LongTable;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.Vfs;

/**
 * The {@link KernelGroup}s of a mount. A group is made when it is first asked for. It stays while the kernel has one of
 * its inodes, during a revocation, and while it counts as shared; the others go when their stripe has doubled.
 *
 * <p>Safe for all threads. What makes a group stay happens under the monitor of its stripe, so that it is not done to a
 * group that has just gone.
 */
public final class KernelGroups {
    private static final int STRIPES = 64;
    private static final int MIN_SWEEP = 16;

    private final AtomicLong sequence = new AtomicLong(1);
    private final KernelGroup.Rules rules;
    private final Stripe[] stripes = new Stripe[STRIPES];

    /**
     * @param calmMs how long the kernel gets nothing to keep of a group that another mount has taken
     * @param nameMs how long it keeps a name
     */
    public KernelGroups(HostClock clock, int calmMs, int nameMs) {
        this.rules = new KernelGroup.Rules(
                clock, sequence, TimeUnit.MILLISECONDS.toNanos(calmMs), TimeUnit.MILLISECONDS.toNanos(nameMs));
        Arrays.setAll(stripes, i -> new Stripe());
        // The kernel has the root as long as the mount lives and never gives it back.
        giveLookup(Vfs.ROOT_INO, now(), false);
    }

    /** The sequence number to compare with later; never 0. */
    public long now() {
        return sequence.get();
    }

    /** @return a sequence number above all that were seen before */
    long advance() {
        return sequence.incrementAndGet();
    }

    /**
     * The group of an inode that the kernel knows, or that is being revoked. Of another one it is good for questions
     * only.
     */
    public KernelGroup of(long ino) {
        return stripeOf(ino).group(ino);
    }

    /** {@link KernelGroup#giveLookup} of any inode. */
    KernelGroup.Lookup giveLookup(long ino, long since, boolean withAttributes) {
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            return stripe.group(ino).giveLookup(ino, since, withAttributes);
        }
    }

    /** {@link KernelGroup#inherit} of any inode, while no other thread uses the groups. */
    public void inherit(long ino, long lookups, long sinceNanos) {
        of(ino).inherit(ino, lookups, sinceNanos);
    }

    /** {@link KernelGroup#outdate} of any inode. */
    KernelGroup.Known outdate(long ino, long flags) {
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            return stripe.group(ino).outdate(ino, flags);
        }
    }

    /** {@link KernelGroup#enter} of the group of any inode. */
    KernelGroup enter(long ino, KernelGroup.State state) {
        Stripe stripe = stripeOf(ino);
        synchronized (stripe) {
            KernelGroup group = stripe.group(ino);
            group.enter(state);
            return group;
        }
    }

    List<KernelGroup> all() {
        return Stream.of(stripes).flatMap(stripe -> stripe.all().stream()).toList();
    }

    private Stripe stripeOf(long ino) {
        // Other bits of the hash than the stripe's own table goes by.
        return stripes[(int) (InodeLongs.group(ino) * 0x9e3779b97f4a7c15L >>> 20) & STRIPES - 1];
    }

    private final class Stripe {
        private final LongTable<KernelGroup> groups = new LongTable<>();
        private int sweepAt = MIN_SWEEP;

        /** The latest revocation or change of the groups that have gone: a new one may be one of them. */
        private long outdated;

        synchronized KernelGroup group(long ino) {
            long number = InodeLongs.group(ino);
            KernelGroup group = groups.get(number);
            if (group == null) {
                if (groups.size() >= sweepAt) {
                    sweep();
                }
                group = new KernelGroup(number, rules, outdated);
                groups.put(number, group);
            }
            return group;
        }

        private void sweep() {
            for (long number : groups.keys()) {
                long from = Objects.requireNonNull(groups.get(number)).forgettableFrom();
                if (from >= 0) {
                    outdated = Math.max(outdated, from);
                    groups.remove(number);
                }
            }
            sweepAt = Math.max(MIN_SWEEP, 2 * groups.size());
        }

        synchronized List<KernelGroup> all() {
            return LongStream.of(groups.keys())
                    .mapToObj(number -> Objects.requireNonNull(groups.get(number)))
                    .toList();
        }
    }
}

package org.scoutfs.app.top;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.host.WaitCause;

/** What a mount did between two polls. */
final class Period {
    /** Of one kind. 99 of 100 took {@code within} nanoseconds; MAX_VALUE if that is beyond all bounds. */
    record Operations(String name, long count, long nanos, long within) {}

    record CallerUse(Activity.Caller caller, long requests, long nanos) {}

    record LockMove(String name, String from, long count) {}

    private final MountFacts before;
    private final MountFacts after;
    private final Activity old;
    private final Activity now;
    private final long nanos;

    /** @param nanos between the two polls */
    Period(MountFacts before, MountFacts after, long nanos) {
        this.before = before;
        this.after = after;
        this.old = new Activity(before);
        this.now = new Activity(after);
        this.nanos = nanos;
    }

    MountFacts mount() {
        return after;
    }

    long nanos() {
        return nanos;
    }

    /** What it said at its end: who waits, the longest first, and the members of the cluster. */
    Activity end() {
        return now;
    }

    /** By how much a counter has grown. */
    long counted(String name) {
        return Math.max(0, after.figure(name) - before.figure(name));
    }

    /** Nanoseconds that operations have waited for a cause. */
    long waited(WaitCause cause) {
        return counted("fuse_wait_ns_" + cause.word());
    }

    /** All requests of the kernel. */
    long requests() {
        return Math.max(0, after.requests() - before.requests());
    }

    /** Those that came. */
    List<Operations> operations() {
        List<Operations> found = new ArrayList<>();
        now.operations.forEach((name, sums) -> {
            long[] difference = sums.clone();
            long[] earlier = old.operations.getOrDefault(name, new long[sums.length]);
            long count = 0;
            for (int i = 0; i < difference.length; i++) {
                difference[i] -= earlier[i];
                count += i == 0 ? 0 : difference[i];
            }
            if (count > 0) {
                found.add(new Operations(name, count, difference[0], within(difference, count)));
            }
        });
        return found;
    }

    private long within(long[] sumAndCounts, long count) {
        long seen = 0;
        for (int i = 0; i < now.boundsNanos.length; i++) {
            seen += sumAndCounts[i + 1];
            if (seen * 100 >= count * 99) {
                return now.boundsNanos[i];
            }
        }
        return Long.MAX_VALUE;
    }

    /** Those that asked for anything. */
    List<CallerUse> processes() {
        List<CallerUse> found = new ArrayList<>();
        now.processes.forEach((caller, sum) -> {
            Activity.Sum earlier = old.processes.getOrDefault(caller, Activity.Sum.NONE);
            if (earlier.requests() > sum.requests()) {
                // the daemon has forgotten it meanwhile, and begun again
                earlier = Activity.Sum.NONE;
            }
            if (sum.requests() > earlier.requests()) {
                found.add(new CallerUse(caller, sum.requests() - earlier.requests(), sum.nanos() - earlier.nanos()));
            }
        });
        return found;
    }

    /** Cluster locks that went from one mount to another, the most travelled first; only of a leader. */
    List<LockMove> moves() {
        List<LockMove> found = new ArrayList<>();
        now.moves.forEach((name, move) -> {
            Activity.Move earlier = old.moves.get(name);
            long count = move.count() - (earlier == null ? 0 : earlier.count());
            if (count > 0) {
                found.add(new LockMove(name, move.from(), count));
            }
        });
        found.sort(Comparator.comparingLong(LockMove::count).reversed().thenComparing(LockMove::name));
        return found;
    }
}

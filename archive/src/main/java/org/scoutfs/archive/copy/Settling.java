package org.scoutfs.archive.copy;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.host.HostClock;

/**
 * Decides when a changed file is copied: each copy is of the whole file, so it waits until the file has been unchanged
 * for a time that grows with its size. A file that never settles is copied after {@link #OVERDUE} times that long. The
 * first copy of a small file does not wait: it costs little, and a file that is saved by rename lives only until the
 * next save. All threads.
 */
final class Settling {
    /** While programs wait for space, a file waits only so long. Its writer has closed it, or is named as one. */
    private static final long HURRIED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Beyond so many waiting files, others are copied at once. */
    static final int MAX_WAITING = 5000;

    private static final int OVERDUE = 6;
    private static final long MIN_OVERDUE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_QUIET_SECONDS = TimeUnit.HOURS.toSeconds(1);

    /**
     * For each so many bytes a file waits once more the settling time: before its first copy, and before later ones.
     */
    private static final double FIRST_BYTES = 100 << 20;

    private static final double LATER_BYTES = 1 << 20;

    private final CopyOptions options;
    private final HostClock clock;

    private final Map<Long, Watch> watches = new ConcurrentHashMap<>();

    /**
     * @param sinceNanos when the file began to wait
     * @param stableNanos when it was first seen at this version
     * @param copied whether it has an interim copy
     */
    private record Watch(long sinceNanos, long version, long stableNanos, boolean copied) {}

    /**
     * @param waitNanos 0 if the file is to be copied now
     * @param overdue whether it is copied even if it changes meanwhile
     */
    record Verdict(long waitNanos, boolean overdue) {
        static final Verdict NOW = new Verdict(0, false);
        static final Verdict ANYWAY = new Verdict(0, true);
    }

    Settling(CopyOptions options, HostClock clock) {
        this.options = options;
        this.clock = clock;
    }

    /** About what a copy of a file with so many blocks costs: holes cost nothing. */
    static long copiedBytes(long size, long blocks) {
        return blocks > size / VolumeFile.BLOCK ? size : blocks * VolumeFile.BLOCK;
    }

    static long quietNanos(long settleSeconds, long size, boolean copied) {
        double seconds = settleSeconds * (1 + size / (copied ? LATER_BYTES : FIRST_BYTES));
        return TimeUnit.SECONDS.toNanos(Math.min((long) seconds, Math.max(MAX_QUIET_SECONDS, settleSeconds)));
    }

    /** After how long a file is copied although it has not settled. */
    long overdueNanos(long size, boolean copied) {
        return overdueNanos(quietNanos(options.settleSeconds(), size, copied));
    }

    private static long overdueNanos(long quietNanos) {
        return Math.max(MIN_OVERDUE_NANOS, Math.min(quietNanos, Long.MAX_VALUE / 2 / OVERDUE) * OVERDUE);
    }

    /**
     * @param recorded whether the store has an earlier version
     * @param ruleSeconds what the file's rule has in the place of the option, also for its first copy; negative if none
     * @param hurried whether programs wait for the space of the file
     */
    Verdict decide(long ino, VolumeFile.State state, boolean recorded, long ruleSeconds, boolean hurried) {
        if (options.once()) {
            return Verdict.ANYWAY;
        }
        Watch before = watches.get(ino);

        if (before == null && !recorded && Copier.isSmall(state) && ruleSeconds < 0) {
            return Verdict.ANYWAY;
        }
        if (before == null && watches.size() >= MAX_WAITING) {
            return Verdict.NOW;
        }
        long now = clock.nanoTime();
        Watch watch = before == null
                ? new Watch(now, state.version(), now, false)
                : before.version == state.version()
                        ? before
                        : new Watch(before.sinceNanos, state.version(), now, before.copied);
        watches.put(ino, watch);
        boolean copied = recorded || watch.copied;
        long bytes = copiedBytes(state.size(), state.online() + state.offline());
        long quiet = quietNanos(ruleSeconds < 0 ? options.settleSeconds() : ruleSeconds, bytes, copied);
        long untilOverdue = overdueNanos(quiet) - (now - watch.sinceNanos);
        if (untilOverdue <= 0) {
            return Verdict.ANYWAY;
        }
        // The time of day only shortens the wait, for files that were changed before this agent saw them.
        long age = TimeUnit.SECONDS.toNanos(
                clock.wallTime().seconds() - state.ctime().seconds() - 1);
        long untilQuiet = quiet - Math.max(age, now - watch.stableNanos);
        if (hurried) {
            long exactAge = age
                    + TimeUnit.SECONDS.toNanos(1)
                    + clock.wallTime().nanos()
                    - state.ctime().nanos();
            untilQuiet = Math.min(untilQuiet, HURRIED_NANOS - Math.max(exactAge, now - watch.stableNanos));
        }
        return untilQuiet <= 0 ? Verdict.NOW : new Verdict(Math.min(untilQuiet, untilOverdue), false);
    }

    /**
     * A file has changed while it was copied, or before its record was set.
     *
     * @param copied whether it has got an interim copy: then its wait begins anew
     */
    void changed(long ino, boolean copied) {
        long now = clock.nanoTime();
        if (watches.containsKey(ino) ? copied : watches.size() < MAX_WAITING) {
            watches.put(ino, new Watch(now, -1, now, copied));
        }
    }

    void forget(long ino) {
        watches.remove(ino);
    }
}

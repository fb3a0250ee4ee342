package org.scoutfs.archive.copy;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.host.HostClock;

/**
 * Decides when a changed file is copied. Each copy is of the whole file, so a file waits until it has been unchanged
 * for a time that grows with its size. A file that never settles is copied after {@link #OVERDUE} times that long. The
 * first copy of a small file does not wait: it costs little, and a file that is saved by rename lives only until the
 * next save. Thread-safe.
 */
final class Settling {
    /**
     * The settling time while programs wait for space. It can be short, because mounts name the files that are still
     * being written.
     */
    private static final long HURRIED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The same for a file that has changed during its last copy, or a small one since. Copying a log after each line
     * makes no room. It is also the time for tape, because a mount names a new file only after a second.
     */
    private static final long HURRIED_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The maximum number of files that wait to settle. Further files are copied at once. */
    static final int MAX_WAITING = 5000;

    private static final int OVERDUE = 6;
    private static final long MIN_OVERDUE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long MAX_QUIET_SECONDS = TimeUnit.HOURS.toSeconds(1);

    /**
     * Before its first copy, a file waits one more settling time for each {@code FIRST_BYTES} of its size.
     * {@code LATER_BYTES} is the same for later copies.
     */
    private static final double FIRST_BYTES = 100 << 20;

    private static final double LATER_BYTES = 1 << 20;

    private final CopyOptions options;
    private final HostClock clock;
    private final boolean toTape;

    private final Map<Long, Watch> watches = new ConcurrentHashMap<>();

    /**
     * What is known of a file that waits to settle.
     *
     * @param sinceNanos when the file began to wait
     * @param stableNanos when the file was first seen at this data version
     * @param copied whether the file has an interim copy
     */
    private record Watch(long sinceNanos, long version, long stableNanos, boolean copied) {}

    /**
     * The decision when to copy a file.
     *
     * @param waitNanos how long the file still has to wait; 0 if it is to be copied now
     * @param overdue whether the file is copied even if it changes meanwhile
     */
    record Verdict(long waitNanos, boolean overdue) {
        static final Verdict NOW = new Verdict(0, false);
        static final Verdict ANYWAY = new Verdict(0, true);
    }

    /** @param toTape whether a copy would stay on a cartridge even if its file is not complete yet */
    Settling(CopyOptions options, HostClock clock, boolean toTape) {
        this.toTape = toTape;
        this.options = options;
        this.clock = clock;
    }

    /** Returns about how many bytes a copy of a file with this size and number of blocks has. Holes do not count. */
    static long copiedBytes(long size, long blocks) {
        return blocks > size / VolumeFile.BLOCK ? size : blocks * VolumeFile.BLOCK;
    }

    static long quietNanos(long settleSeconds, long size, boolean copied) {
        double seconds = settleSeconds * (1 + size / (copied ? LATER_BYTES : FIRST_BYTES));
        return TimeUnit.SECONDS.toNanos(Math.min((long) seconds, Math.max(MAX_QUIET_SECONDS, settleSeconds)));
    }

    /** Returns the time after which a file is copied although it has not settled. */
    long overdueNanos(long size, boolean copied) {
        return overdueNanos(quietNanos(options.settleSeconds(), size, copied));
    }

    private static long overdueNanos(long quietNanos) {
        return Math.max(MIN_OVERDUE_NANOS, Math.min(quietNanos, Long.MAX_VALUE / 2 / OVERDUE) * OVERDUE);
    }

    /**
     * Decides whether a changed file is copied now, or how long it has to wait.
     *
     * @param recorded whether the store has a copy of an earlier data version
     * @param ruleSeconds the settling time of the file's rule, which replaces the option and also applies to the first
     *     copy; negative if the rule has none
     * @param hurried whether programs wait for the space that the file occupies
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
        // The wall clock can only shorten the wait. That helps files that changed before this agent saw them.
        long age = TimeUnit.SECONDS.toNanos(
                clock.wallTime().seconds() - state.ctime().seconds() - 1);
        long untilQuiet = quiet - Math.max(age, now - watch.stableNanos);
        if (hurried) {
            long exactAge = age
                    + TimeUnit.SECONDS.toNanos(1)
                    + clock.wallTime().nanos()
                    - state.ctime().nanos();
            long shortened =
                    toTape || watch.copied || recorded && Copier.isSmall(state) ? HURRIED_AGAIN_NANOS : HURRIED_NANOS;
            untilQuiet = Math.min(untilQuiet, shortened - Math.max(exactAge, now - watch.stableNanos));
        }
        return untilQuiet <= 0 ? Verdict.NOW : new Verdict(Math.min(untilQuiet, untilOverdue), false);
    }

    /**
     * Notes that a file has changed while it was being copied, or before its record was set.
     *
     * @param copied whether the file has got an interim copy; if so, its wait starts again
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

package org.scoutfs.fuse.operation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.fuse.caller.CallingProcess;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.Parked;
import org.scoutfs.fuse.transport.WaitTimes;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.LogRate;
import org.scoutfs.host.WaitCause;

/**
 * Tells the log which operations took long, and why. Hears only of those that have waited: others cost it nothing.
 * Names no files, but inodes: the log is for everybody to read, and names may be secret.
 */
public final class SlowOperations {
    private static final System.Logger LOG = System.getLogger(SlowOperations.class.getName());

    /** Shares below one in so many are not worth their words. */
    private static final int MIN_SHARE = 50;

    private final HostClock clock;
    private final LogRate rate;
    private final Map<WaitCause, Counter> waits = new EnumMap<>(WaitCause.class);
    private final Map<WaitCause, Counter> slow = new EnumMap<>(WaitCause.class);
    private final Counter slowOtherwise;
    private volatile LongSupplier limitMs = () -> 0;

    SlowOperations(HostClock clock, Counters counters) {
        this.clock = clock;
        this.rate = new LogRate(clock, LOG, "more slow operations were not logged");
        for (WaitCause cause : WaitCause.values()) {
            waits.put(cause, counters.get("fuse_wait_ns_" + cause.word()));
            slow.put(cause, counters.get("fuse_slow_" + cause.word()));
        }
        this.slowOtherwise = counters.get("fuse_slow_other");
    }

    /** From now on operations that take so many milliseconds are slow; 0: none is. Asked each time. */
    public void setLimitMs(LongSupplier newLimitMs) {
        limitMs = newLimitMs;
    }

    /** A request is about to be answered that {@link Exchange#hasWaited}. Its caller is still there. */
    void executed(Exchange x) {
        long now = clock.nanoTime();
        WaitTimes times = x.waited();
        long total = x.asideNanos() + (times == null ? 0 : now - times.since());
        Map<WaitCause, Long> shares = shares(x, times);
        long waited = 0;
        for (Map.Entry<WaitCause, Long> share : shares.entrySet()) {
            counter(waits, share.getKey()).add(share.getValue());
            waited += share.getValue();
        }
        long limit = limitMs.getAsLong();
        // A wait for a file lock is what the program has asked for.
        if (limit == 0 || shares.containsKey(WaitCause.FILE_LOCK) || total < TimeUnit.MILLISECONDS.toNanos(limit)) {
            return;
        }
        List<WaitCause> causes = new ArrayList<>(shares.keySet());
        causes.sort(Comparator.comparing(shares::get, Comparator.reverseOrder()));
        long rest = total - waited;
        boolean mostlyWaited = !causes.isEmpty() && shares.getOrDefault(causes.getFirst(), 0L) >= rest;
        (mostlyWaited ? counter(slow, causes.getFirst()) : slowOtherwise).increment();
        rate.log(() -> text(x, total, causes, shares, rest));
    }

    private static Counter counter(Map<WaitCause, Counter> counters, WaitCause cause) {
        return Objects.requireNonNull(counters.get(cause));
    }

    /** Nanoseconds, without causes that took none. */
    private static Map<WaitCause, Long> shares(Exchange x, @Nullable WaitTimes times) {
        Map<WaitCause, Long> shares = new EnumMap<>(WaitCause.class);
        for (WaitCause cause : WaitCause.values()) {
            long share = (times == null ? 0 : times.nanos(cause))
                    + (cause == Parked.cause(x.request().opcode()) ? x.asideNanos() : 0);
            if (share > 0) {
                shares.put(cause, share);
            }
        }
        return shares;
    }

    private static String text(Exchange x, long total, List<WaitCause> causes, Map<WaitCause, Long> shares, long rest) {
        CallingProcess caller = CallingProcess.of(x.request().pid());
        List<String> parts = new ArrayList<>();
        for (WaitCause cause : causes) {
            long share = shares.getOrDefault(cause, 0L);
            if (share > total / MIN_SHARE) {
                parts.add(seconds(share) + " for " + name(cause, x.waited()));
            }
        }
        return "slow operation: " + Opcode.name(x.request().opcode()) + " of inode " + x.ino() + " by " + caller.name()
                + " (process " + caller.pid() + ", user "
                + Integer.toUnsignedString(x.request().uid()) + ") took "
                + seconds(total) + (parts.isEmpty() ? "" : ", waited " + String.join(", ", parts))
                + (rest > total / MIN_SHARE ? "; " + seconds(rest) + " without waiting" : "");
    }

    private static String name(WaitCause cause, @Nullable WaitTimes times) {
        Object longest = times == null ? null : times.longest(cause);
        String what = longest == null ? "" : longest.toString();
        return switch (cause) {
            case LOCK -> {
                int others = times == null ? 0 : times.count(cause) - 1;
                yield what + (others > 0 ? " and " + others + " more" : "");
            }
            case DEVICE -> what;
            default -> cause.text() + (what.isEmpty() ? "" : " (" + what + ")");
        };
    }

    private static String seconds(long nanos) {
        return String.format(Locale.ROOT, nanos < 100_000_000 ? "%.3f s" : "%.1f s", nanos / 1e9);
    }
}

package org.scoutfs.app.control;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.control.StallFinder.Answer;
import org.scoutfs.common.mounts.Stall;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.fuse.FuseMount.Wait;
import org.scoutfs.host.Host;
import org.scoutfs.host.LogRate;
import org.scoutfs.host.WaitCause;
import org.scoutfs.mount.Mount;
import org.scoutfs.server.LeaderReport;

/**
 * Reports the stalls of a mount while they last: in the log, and as a control file that is made from memory. A thread
 * of its own polls each second, and asks the leader for the cause while a program waits.
 */
final class StallWatch implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StallWatch.class.getName());
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** So early that the question has timed out when the wait becomes a stall. */
    private static final long ASK_NANOS = StallFinder.LIMIT_NANOS - TimeUnit.SECONDS.toNanos(3);

    private record Asked(InetAddr leader, Answer answer) {}

    private record Logged(String host, long nanos) {}

    private final Mount mount;
    private final Supplier<List<Wait>> waits;
    private final Host host;
    private final LogRate rate;
    private final Map<Stall.Kind, Logged> logged = new EnumMap<>(Stall.Kind.class);
    private final Thread thread;
    private volatile @Nullable Asked asked;
    private volatile long aloneNanos;
    private volatile long deafNanos;

    /** @param waits of the programs that use the mount */
    StallWatch(Mount mount, Supplier<List<Wait>> waits, Host host) {
        this.mount = mount;
        this.waits = waits;
        this.host = host;
        this.rate = new LogRate(host.clock(), LOG, "more stalls were not logged");
        this.thread = host.threads().virtual("stall-watch", this::watch);
    }

    /** Contents of {@link Stall#FILE}. Any thread; does not wait. */
    String text() {
        return stalls().stream().map(Stall::line).collect(Collectors.joining());
    }

    private List<Stall> stalls() {
        if (mount.isForced()) {
            return List.of();
        }
        InetAddr leader = mount.activity().server();
        Asked last = asked;
        Answer answer = last != null && last.leader.equals(leader) ? last.answer : null;
        StallFinder finder =
                new StallFinder(waits.get(), mount.deviceStalls(), mount.holdUps(), aloneNanos, leader, answer);
        Optional<Stall> contact = finder.lostContact(mount.silentMounts(), deafNanos)
                .or(() -> StallFinder.deafMember(mount.deafMembers()));
        return Stream.concat(finder.stalls().stream(), contact.stream()).toList();
    }

    private void watch() {
        long majorityNanos = host.clock().nanoTime();
        long heardNanos = majorityNanos;
        try {
            while (true) {
                host.clock().sleep(POLL_NANOS);
                long now = host.clock().nanoTime();
                if (mount.counters().gauges().getOrDefault(LeaderReport.NO_MAJORITY, 0L) == 0) {
                    majorityNanos = now;
                }
                aloneNanos = now - majorityNanos;
                InetAddr leader = mount.activity().server();
                if (leader == null || !mount.missesHeartbeats()) {
                    heardNanos = now;
                }
                deafNanos = now - heardNanos;
                boolean waitsLong = waits.get().stream()
                        .anyMatch(wait -> wait.cause() != WaitCause.ARCHIVE
                                && wait.cause() != WaitCause.FILE_LOCK
                                && wait.causeNanos() >= ASK_NANOS);
                asked = waitsLong && leader != null ? ask(leader) : null;
                log(stalls());
            }
        } catch (InterruptedException e) {
            // closed
        }
    }

    private @Nullable Asked ask(InetAddr leader) {
        boolean owesReply = mount.client().unanswered() > 0;
        try {
            return new Asked(leader, new Answer.Reported(mount.leaderReport(), owesReply));
        } catch (FsException e) {
            if (e.errno() == Errno.ETIMEDOUT) {
                return new Asked(leader, new Answer.Silent());
            }
            boolean unsupported = e.errno() == Errno.EINVAL || e.errno() == Errno.EOPNOTSUPP;
            return unsupported ? new Asked(leader, new Answer.Unsupported(owesReply)) : null;
        }
    }

    /** When a stall begins or another host holds it up, and then once a minute. */
    private void log(List<Stall> stalls) {
        long now = host.clock().nanoTime();
        logged.keySet().removeIf(kind -> stalls.stream().noneMatch(stall -> stall.kind() == kind));
        for (Stall stall : stalls) {
            Logged last = logged.get(stall.kind());
            if (last == null || !last.host.equals(stall.host()) || now - last.nanos >= REPEAT_NANOS) {
                logged.put(stall.kind(), new Logged(stall.host(), now));
                rate.log(() -> "stall: " + stall.text());
            }
        }
    }

    /** Does not wait for a question in flight, which ends within two seconds. */
    @Override
    public void close() {
        thread.interrupt();
    }
}

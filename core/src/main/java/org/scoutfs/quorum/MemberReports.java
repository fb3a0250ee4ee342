package org.scoutfs.quorum;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.format.wire.MemberReport;
import org.scoutfs.host.HostClock;

/**
 * What the other members have reported of themselves, and this member's reports to them
 * (spec/cluster/quorum.md#reports-of-members). Members of the kernel module send none; they stand for election by their
 * own rules. Used by the agent's thread.
 */
final class MemberReports implements Election.Support {
    /** An older report says nothing of now. */
    private static final long FRESH_NANOS = SECONDS.toNanos(2);

    private static final long INTERVAL_NANOS = MILLISECONDS.toNanos(500);
    private static final long LEADERLESS_INTERVAL_NANOS = MILLISECONDS.toNanos(200);
    /** A slot that has been silent so long may belong to the kernel module, and gets few reports. */
    private static final long SILENT_NANOS = SECONDS.toNanos(60);

    private static final long SILENT_INTERVAL_NANOS = SECONDS.toNanos(5);

    private record Stamped(MemberReport report, long nanos) {}

    private final QuorumSocket socket;
    private final QuorumConfig config;
    private final int slot;
    private final int votesNeeded;
    private final HostClock clock;
    private final DeviceHealth devices;
    private final Outages outages;
    private final @Nullable Stamped[] received = new Stamped[QuorumConfig.SLOTS];
    private final @Nullable Stamped[] sent = new Stamped[QuorumConfig.SLOTS];

    MemberReports(
            QuorumSocket socket,
            QuorumConfig config,
            int slot,
            HostClock clock,
            DeviceHealth devices,
            Outages outages) {
        this.outages = outages;
        this.socket = socket;
        this.config = config;
        this.slot = slot;
        this.votesNeeded = QuorumSlots.votesNeeded(config);
        this.clock = clock;
        this.devices = devices;
    }

    void received(int from, MemberReport report) {
        if (from != slot) {
            received[from] = new Stamped(report, clock.nanoTime());
        }
    }

    /** Sends the reports that are due, and at once what has changed. */
    void send(boolean leads, boolean leaderless, DeviceStalls stalls, boolean allowsHostCheck) {
        long now = clock.nanoTime();
        int hears = 0;
        for (int other = 0; other < QuorumConfig.SLOTS; other++) {
            hears |= isWithin(received[other], FRESH_NANOS, now) ? 1 << other : 0;
        }
        MemberReport own = new MemberReport(
                hears,
                leads,
                leaderless && stalls.metadataWorks(),
                stalls.metadataWorks(),
                stalls.dataWorks(),
                allowsHostCheck);
        for (int to = 0; to < QuorumConfig.SLOTS; to++) {
            if (to != slot && config.isPresent(to) && isDue(to, own, now)) {
                socket.send(to, own);
                sent[to] = new Stamped(own, now);
            }
        }
    }

    private boolean isDue(int to, MemberReport own, long now) {
        Stamped last = sent[to];
        if (last == null || !last.report.equals(own)) {
            return true;
        }
        long usual = isWithin(received[to], SILENT_NANOS, now) ? INTERVAL_NANOS : SILENT_INTERVAL_NANOS;
        return !isWithin(last, own.wantsElection() ? LEADERLESS_INTERVAL_NANOS : usual, now);
    }

    private static boolean isWithin(@Nullable Stamped stamped, long nanos, long now) {
        return stamped != null && now - stamped.nanos < nanos;
    }

    /**
     * As {@link MemberReport#allowsHostCheck} of a leader, at its last heartbeat. An older report may be that of a
     * mount whose slot the kernel module has now.
     */
    boolean allowsHostCheck(int leader, long heartbeatNanos) {
        Stamped last = received[leader];
        return last != null && isWithin(last, FRESH_NANOS, heartbeatNanos) && last.report.allowsHostCheck();
    }

    @Override
    public boolean mayStand() {
        return votesNeeded == 1
                || (devices.stalls().metadataWorks() && 1 + count(MemberReport::wantsElection) >= votesNeeded);
    }

    @Override
    public boolean isImpaired() {
        return !devices.stalls().dataWorks();
    }

    @Override
    public boolean hasMajority() {
        return 1 + count(any -> true) >= votesNeeded;
    }

    @Override
    public boolean isPlain(int other) {
        return !isWithin(received[other], FRESH_NANOS, clock.nanoTime());
    }

    @Override
    public boolean mayLeaderLackDevice() {
        return outages.mayLeaderLackDevice();
    }

    /**
     * Whether the other members could lead without this one. A slot that sends no reports may belong to the kernel
     * module and is counted, but only beside a member that has shown that the device is there.
     */
    boolean couldOthersLead(Predicate<MemberReport> deviceWorks) {
        int witnesses = count(deviceWorks);
        int unknown = 0;
        for (int other = 0; other < QuorumConfig.SLOTS; other++) {
            unknown += other != slot && config.isPresent(other) && isPlain(other) ? 1 : 0;
        }
        return witnesses > 0 && witnesses + unknown >= votesNeeded;
    }

    /** The other members that hear this one, are heard, and report this. */
    private int count(Predicate<MemberReport> wanted) {
        long now = clock.nanoTime();
        int count = 0;
        for (Stamped other : received) {
            if (other != null
                    && isWithin(other, FRESH_NANOS, now)
                    && other.report.hears(slot)
                    && wanted.test(other.report)) {
                count++;
            }
        }
        return count;
    }
}

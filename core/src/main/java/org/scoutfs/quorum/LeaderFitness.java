package org.scoutfs.quorum;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import org.scoutfs.format.wire.MemberReport;
import org.scoutfs.host.HostClock;
import org.scoutfs.quorum.ServerControl.OwnMount;

/**
 * Decides when a leader gives up the lead because its own host cannot do its part
 * (spec/cluster/quorum.md#a-leader-that-cannot-do-its-part). Time counts only while the other members reach the device:
 * if the storage is away for all, another leader would be no better. Used by the agent's thread.
 */
final class LeaderFitness {
    /** Of a longer gap between two calls it is not known how the others were. */
    private static final long MAX_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Logger LOG = System.getLogger("org.scoutfs.quorum");

    enum Verdict {
        FIT,
        /** The server stops in order, and nothing is fenced. */
        STEP_DOWN,
        /** The next leader has to have this mount fenced: its writes may still land, or it keeps what others need. */
        ABDICATE
    }

    private final HostClock clock;
    private final DeviceHealth devices;
    private final MemberReports members;
    private final ServerControl server;

    private long lastNanos;
    private long metadataNanos;
    private long dataNanos;
    private boolean handsOver;

    LeaderFitness(HostClock clock, DeviceHealth devices, MemberReports members, ServerControl server) {
        this.clock = clock;
        this.devices = devices;
        this.members = members;
        this.server = server;
        this.lastNanos = clock.nanoTime();
    }

    /** To be called several times a second, also while this member follows. */
    Verdict judge(boolean leads, DeviceStalls stalls) {
        long now = clock.nanoTime();
        long step = Math.min(now - lastNanos, MAX_STEP_NANOS);
        lastNanos = now;
        handsOver &= leads;
        if (leads && !handsOver && server.hasPlainMajority()) {
            // They could elect each other and fence this host at any time, and they do not report their devices.
            LOG.log(Level.INFO, "this host hands the lead over, since most members run the kernel module");
            handsOver = true;
            return Verdict.STEP_DOWN;
        }
        boolean metadataElsewhere = handsOver || members.couldOthersLead(MemberReport::metadataWorks);
        boolean bothElsewhere = members.couldOthersLead(other -> other.metadataWorks() && other.dataWorks());
        metadataNanos = Math.min(count(metadataNanos, step, metadataElsewhere), stalls.metadataNanos());
        dataNanos = Math.min(count(dataNanos, step, bothElsewhere), stalls.dataNanos());
        if (!leads || !metadataElsewhere) {
            return Verdict.FIT;
        }
        if (metadataNanos >= devices.timeoutNanos() && !stalls.metadataWorks()) {
            return giveUp(Verdict.ABDICATE, stalled("metadata", metadataNanos));
        }
        OwnMount own = server.ownMount();
        if (own == OwnMount.STUCK) {
            return giveUp(Verdict.ABDICATE, "its own mount holds the others up, and does not get on");
        }
        if (dataNanos >= devices.timeoutNanos()
                && !stalls.dataWorks()
                && bothElsewhere
                && server.state() == ServerControl.State.UP) {
            return giveUp(own == OwnMount.HOLDS_UP ? Verdict.ABDICATE : Verdict.STEP_DOWN, stalled("data", dataNanos));
        }
        return Verdict.FIT;
    }

    /** The time that it took to find an outage for all was not this host's fault. */
    private static long count(long nanos, long step, boolean worksElsewhere) {
        if (worksElsewhere) {
            return nanos + step;
        }
        return nanos < DeviceHealth.DETECTION_NANOS ? 0 : nanos;
    }

    private static String stalled(String device, long nanos) {
        return "its %s device has hung or failed for %d s while other hosts reach it (device_timeout_ms)"
                .formatted(device, TimeUnit.NANOSECONDS.toSeconds(nanos));
    }

    private static Verdict giveUp(Verdict verdict, String reason) {
        LOG.log(
                Level.ERROR,
                "this host gives up the lead: {0}; {1}",
                reason,
                verdict == Verdict.ABDICATE ? "the next leader has it fenced" : "see to its path to the device");
        return verdict;
    }
}

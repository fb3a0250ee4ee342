package org.scoutfs.server;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.wire.HealthProbe;
import org.scoutfs.quorum.DeviceHealth;
import org.scoutfs.quorum.HostCheck;

/**
 * What the {@link Watchdog} knows of one mount: its last answer to a probe, and the time that counts against it. Safe
 * for all threads.
 */
final class WatchedMount {
    /** A mount that has not answered for so long is called silent. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long SUSPICIOUS_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * @param askedNanos when the probe was sent
     * @param health null of a mount that only shows that it lives
     */
    record Answer(long askedNanos, HealthProbe.@Nullable Answer health) {
        boolean metadataWorks() {
            return health == null || health.metadataWorks();
        }

        boolean devicesWork() {
            return health == null || (health.metadataWorks() && health.dataWorks());
        }
    }

    /**
     * Times of the {@link MajorityClock}s.
     *
     * @param silentNanos without an answer. A greeting is none: a path may carry nothing larger
     * @param stalledNanos with devices that hang or fail
     * @param heldUpNanos for which the same demand has not been met
     * @param idleNanos of that, without a transfer or a request to the leader; 0 if the mount does not report those
     */
    record Times(long silentNanos, long stalledNanos, long heldUpNanos, long idleNanos) {}

    @GuardedBy("this")
    private @Nullable Answer answer;

    @GuardedBy("this")
    private boolean inFlight;

    @GuardedBy("this")
    private boolean owesAnswer;

    /** Of the probe in flight, or the last one; before the first, when the mount was entered. */
    @GuardedBy("this")
    private long askedNanos;

    @GuardedBy("this")
    private long silentNanos;

    @GuardedBy("this")
    private long stalledNanos;

    @GuardedBy("this")
    private @Nullable Object demand;

    @GuardedBy("this")
    private long heldUpNanos;

    @GuardedBy("this")
    private long idleNanos;

    final HostCheck hostCheck;

    WatchedMount(long now, HostCheck hostCheck) {
        this.hostCheck = hostCheck;
        this.askedNanos = now;
    }

    /** Whether a probe is to be sent, if there should be one in each interval. One is in flight at a time. */
    synchronized boolean beginProbe(long now, long intervalNanos) {
        // After a probe that could not be sent silence counts, so the mount must get its chance to answer.
        if (inFlight || (!owesAnswer && now - askedNanos < intervalNanos)) {
            return false;
        }
        inFlight = true;
        if (!owesAnswer) {
            owesAnswer = true;
            askedNanos = now;
        }
        return true;
    }

    /** The mount has no association: the probe is sent again, and the silence goes on. */
    synchronized void probeFailed() {
        inFlight = false;
    }

    synchronized void answered(HealthProbe.@Nullable Answer health) {
        HealthProbe.Answer before = answer == null ? null : answer.health;
        if (health == null || before == null || health.waitsForLeader() || health.transfers() != before.transfers()) {
            idleNanos = 0;
        }
        answer = new Answer(askedNanos, health);
        inFlight = false;
        owesAnswer = false;
        silentNanos = 0;
    }

    synchronized @Nullable Answer answer() {
        return answer;
    }

    /** Whether it has said more than that it lives. */
    synchronized boolean knowsProbes() {
        return answer != null && answer.health != null;
    }

    synchronized boolean lacksMetadata() {
        return answer != null && !answer.metadataWorks();
    }

    /** How long it has owed an answer, by the host's clock. */
    synchronized long owedNanos(long now) {
        return owesAnswer ? now - askedNanos : 0;
    }

    boolean isSilent(long now) {
        return owedNanos(now) > SILENT_NANOS;
    }

    /** Whether its last answer named devices that hang or fail. */
    synchronized boolean isStalled() {
        return answer != null && (!answer.devicesWork() || stalledNanos > SILENT_NANOS);
    }

    /** As {@link #isStalled}, but sooner: the others need time to test their devices. */
    synchronized boolean beginsToStall() {
        HealthProbe.Answer health = answer == null ? null : answer.health;
        return health != null && (isStalled() || health.stalledNanos() > SUSPICIOUS_NANOS);
    }

    /** The majority lacks its devices too: the time that it took to find that out was not this mount's fault. */
    synchronized void outageForAll() {
        if (stalledNanos < DeviceHealth.DETECTION_NANOS) {
            stalledNanos = 0;
        }
    }

    /**
     * Lets time pass.
     *
     * @param confirmed up to when a majority with its metadata device was there
     * @param step by which that has advanced
     * @param devicesStep the same of a majority with both devices
     * @param oldestDemand {@link Demand#token}; null if no mount waits for this one
     */
    synchronized Times elapse(long confirmed, long step, long devicesStep, @Nullable Object oldestDemand) {
        if (owesAnswer) {
            silentNanos = Math.max(0, Math.min(silentNanos + step, confirmed - askedNanos));
        }
        HealthProbe.Answer health = answer == null ? null : answer.health;
        stalledNanos = health == null ? 0 : Math.min(stalledNanos + devicesStep, health.stalledNanos());
        if (oldestDemand != null && oldestDemand.equals(demand)) {
            heldUpNanos += devicesStep;
            idleNanos += health == null ? 0 : devicesStep;
        } else {
            heldUpNanos = 0;
            idleNanos = 0;
        }
        demand = oldestDemand;
        return new Times(silentNanos, stalledNanos, heldUpNanos, idleNanos);
    }
}

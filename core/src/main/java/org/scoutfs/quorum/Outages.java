package org.scoutfs.quorum;

import org.scoutfs.host.HostClock;

/**
 * Whether this member has lately been without the majority or the metadata device, since it last had a leader. That
 * leader may then be silent for the same reason, and hosts do not come out of an outage at one moment: so it gets time
 * to record its stop before it is fenced. Written by the agent's thread, read by a starting server.
 */
public final class Outages {
    private final HostClock clock;
    /** Before the first leader a missing majority is only a host that boots later. */
    private boolean hadLeader;

    private boolean lostDeviceSinceLeader;

    private volatile long graceEnd;
    private volatile long deviceGraceEnd;

    public Outages(HostClock clock) {
        this.clock = clock;
        this.graceEnd = clock.nanoTime();
        this.deviceGraceEnd = graceEnd;
    }

    /** A leader works: what happened before has not harmed it. */
    void leaderSeen() {
        hadLeader = true;
        lostDeviceSinceLeader = false;
        graceEnd = clock.nanoTime();
    }

    /** There is an outage now, after whose end other hosts may need so long to be back. */
    void note(long graceNanos) {
        long end = clock.nanoTime() + graceNanos;
        if (hadLeader && end - graceEnd > 0) {
            graceEnd = end;
        }
    }

    /** As {@link #note}, of the metadata device. */
    void noteDevice(long graceNanos) {
        note(graceNanos);
        lostDeviceSinceLeader = hadLeader;
        deviceGraceEnd = clock.nanoTime() + graceNanos;
    }

    /** Whether other hosts may still be without the metadata device, and so cannot find a new server. */
    public boolean isDeviceOutageRecent() {
        return deviceGraceEnd - clock.nanoTime() > 0;
    }

    /** Whether the last leader may still be without the metadata device. Only for the agent's thread. */
    boolean mayLeaderLackDevice() {
        return lostDeviceSinceLeader && isDeviceOutageRecent();
    }

    boolean isRecent() {
        return graceEnd - clock.nanoTime() > 0;
    }
}

package org.scoutfs.archive.space;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.SpaceDemand;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.host.HostClock;

/** How badly room on the data device is wanted, as far as one agent knows. A command knows of none. All threads. */
public final class Pressure {
    /** Mounts need so long to name the files that are in use, after the offer has become active. */
    private static final long NAMING_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

    /** Watermarks below this serve to release early, and are no limit for stage requests. */
    private static final int MIN_REQUEST_PERCENT = 50;

    private final HostClock clock;
    private final int highPercent;
    private final Lack ofPrograms = new Lack();
    private final Lack ofRequests = new Lack();
    private volatile State state = new State(null, false, false, 0, Map.of(), 0, 0);
    private volatile long batchBytes = Long.MAX_VALUE;

    /**
     * @param uses by inode number
     * @param activeNanos when the offer was first seen to be active
     * @param obstacleNanos when it was first seen to have an obstacle
     */
    private record State(
            @Nullable SpaceOffer offer,
            boolean demanded,
            boolean urgent,
            long bytes,
            Map<Long, List<SpaceDemand.Use>> uses,
            long activeNanos,
            long obstacleNanos) {}

    /** The most room that staging has lacked lately. */
    private final class Lack {
        private long bytes;
        private long nanos;

        synchronized void add(long more) {
            if (more >= get() || clock.nanoTime() - nanos >= SpaceDemand.LINGER_NANOS / 2) {
                bytes = more;
                nanos = clock.nanoTime();
            }
        }

        synchronized long get() {
            return bytes > 0 && clock.nanoTime() - nanos < SpaceDemand.LINGER_NANOS ? bytes : 0;
        }
    }

    /** @param highPercent this agent's high watermark; above 100 if it has none */
    public Pressure(HostClock clock, int highPercent) {
        this.clock = clock;
        this.highPercent = highPercent;
    }

    /** Returns the pressure of a command, which never has any. */
    public static Pressure none(HostClock clock) {
        return new Pressure(clock, Integer.MAX_VALUE);
    }

    /** Takes what the marks say now. One thread calls it. */
    public void update(SpaceMarks.View view) {
        SpaceOffer before = state.offer;
        List<SpaceDemand> demands = view.offer() == null ? List.of() : view.demands();
        state = new State(
                view.offer(),
                demands.stream().anyMatch(SpaceDemand::asks),
                demands.stream().anyMatch(SpaceDemand::urgent),
                demands.stream()
                        .mapToLong(demand -> Math.min(demand.bytes(), Long.MAX_VALUE / 2 / demands.size()))
                        .sum(),
                demands.stream()
                        .flatMap(demand -> demand.files().stream())
                        .collect(Collectors.groupingBy(SpaceDemand.Use::ino, TreeMap::new, Collectors.toList())),
                before != null && before.active() ? state.activeNanos : clock.nanoTime(),
                before != null && !before.obstacle().isEmpty() ? state.obstacleNanos : clock.nanoTime());
    }

    /** Whether a program or a request on some host asks for room. */
    public boolean isDemanded() {
        return state.demanded;
    }

    /** Whether programs on some host wait for room, or did a moment ago. */
    public boolean isUrgent() {
        return state.urgent;
    }

    /** Returns how much room all hosts ask for. */
    public long demandedBytes() {
        return state.bytes;
    }

    /** Whether the mounts have had the time to name the files that their programs are using. */
    public boolean knowsUses() {
        State now = state;
        return now.offer != null && now.offer.active() && clock.nanoTime() - now.activeNanos >= NAMING_NANOS;
    }

    /** Returns what programs do with files, by inode number. It is empty while there is no demand. */
    public Map<Long, List<SpaceDemand.Use>> uses() {
        return state.uses;
    }

    public boolean isWritten(long ino) {
        return uses().getOrDefault(ino, List.of()).stream().anyMatch(SpaceDemand.Use::isWritten);
    }

    /** Whether some agent makes room for what lacks it, and has met no obstacle. */
    public boolean expectsRoom() {
        SpaceOffer offer = state.offer;
        return offer != null && offer.obstacle().isEmpty();
    }

    /** Whether writers wait for space. They then leave a reserve to recalls. */
    public boolean writersWait() {
        SpaceOffer offer = state.offer;
        return offer != null && offer.timeoutSeconds() > 0;
    }

    /** Whether no room could be made for as long as writers wait. */
    public boolean hasTimedOut() {
        State now = state;
        return now.offer != null
                && now.offer.timeoutSeconds() > 0
                && !now.offer.obstacle().isEmpty()
                && clock.nanoTime() - now.obstacleNanos >= TimeUnit.SECONDS.toNanos(now.offer.timeoutSeconds());
    }

    /** Returns up to how many percent stage requests may fill the data device. */
    public int requestPercent() {
        return Math.clamp(highPercent, MIN_REQUEST_PERCENT, 100);
    }

    /** Asks for room that this agent's staging lacks. */
    public void lacks(long bytes, boolean programWaits) {
        (programWaits ? ofPrograms : ofRequests).add(bytes);
    }

    /** Returns what this agent's staging asks for. */
    public SpaceDemand ownDemand() {
        long forPrograms = ofPrograms.get();
        return new SpaceDemand(forPrograms > 0, Math.max(forPrograms, ofRequests.get()), List.of());
    }

    /**
     * Notes how far releasing has stayed from its goal, for lack of archived files.
     *
     * @param totalBytes of the data device
     */
    public void fallsShort(long bytes, long totalBytes) {
        batchBytes = bytes <= 0 ? Long.MAX_VALUE : Math.clamp(totalBytes / 100, 1, bytes);
    }

    /** Returns from how many bytes on a writer that gathers files should begin, since their space is needed. */
    public long batchBytes() {
        return isUrgent() ? 1 : batchBytes;
    }
}

package org.scoutfs.archive.volume;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.SpaceDemand;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.host.HostClock;

/**
 * The demand for room on the data device, as far as one agent knows it. For a command there is never any demand.
 * Thread-safe.
 */
public final class Pressure {
    /**
     * The time that mounts need to report the files that are in use, after the {@link SpaceOffer} has begun to show a
     * demand for room.
     */
    private static final long NAMING_NANOS = TimeUnit.MILLISECONDS.toNanos(750);

    /**
     * Stage requests may always fill the data device up to this percentage. A lower high watermark only serves to
     * release early.
     */
    private static final int MIN_REQUEST_PERCENT = 50;

    private final HostClock clock;
    private final IntSupplier highPercent;
    private final Lack ofPrograms = new Lack();
    private final Lack ofRequests = new Lack();
    private volatile State state = new State(null, false, false, 0, Map.of(), 0, 0);
    private volatile long batchBytes = Long.MAX_VALUE;

    /**
     * A snapshot of the marks that offer and demand room on the data device.
     *
     * @param uses how programs use files, by inode number
     * @param activeNanos when the offer was first seen to show a demand
     * @param obstacleNanos when the offer was first seen to say why no room can be made
     */
    private record State(
            @Nullable SpaceOffer offer,
            boolean demanded,
            boolean urgent,
            long bytes,
            Map<Long, List<SpaceDemand.Use>> uses,
            long activeNanos,
            long obstacleNanos) {}

    /** The largest amount of room that staging has recently needed and not found. */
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

    /**
     * Creates a pressure without any demand yet.
     *
     * @param highPercent this agent's high watermark; above 100 if it has none
     */
    public Pressure(HostClock clock, IntSupplier highPercent) {
        this.clock = clock;
        this.highPercent = highPercent;
    }

    /** Returns a pressure that never has any demand, for a command. */
    public static Pressure none(HostClock clock) {
        return new Pressure(clock, () -> Integer.MAX_VALUE);
    }

    /** Updates the known demand for room from the marks that were just read. Only one thread calls it. */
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

    /** Returns the total number of bytes that all hosts ask for. */
    public long demandedBytes() {
        return state.bytes;
    }

    /** Whether the mounts have had time to report the files that their programs are using. */
    public boolean knowsUses() {
        State now = state;
        return now.offer != null && now.offer.active() && clock.nanoTime() - now.activeNanos >= NAMING_NANOS;
    }

    /**
     * Returns which files programs are reading or writing, by inode number. The map is empty while there is no demand.
     */
    public Map<Long, List<SpaceDemand.Use>> uses() {
        return state.uses;
    }

    public boolean isWritten(long ino) {
        return uses().getOrDefault(ino, List.of()).stream().anyMatch(SpaceDemand.Use::isWritten);
    }

    /** Whether room can be expected: an agent offers to free space, and none has reported that this is impossible. */
    public boolean expectsRoom() {
        SpaceOffer offer = state.offer;
        return offer != null && offer.obstacle().isEmpty();
    }

    /**
     * Whether writers wait for space when the data device is full, instead of failing. They then leave a reserve to
     * recalls.
     */
    public boolean writersWait() {
        SpaceOffer offer = state.offer;
        return offer != null && offer.timeoutSeconds() > 0;
    }

    /** Whether the agents have reported that no room can be made for as long as writers are willing to wait. */
    public boolean hasTimedOut() {
        State now = state;
        return now.offer != null
                && now.offer.timeoutSeconds() > 0
                && !now.offer.obstacle().isEmpty()
                && clock.nanoTime() - now.obstacleNanos >= TimeUnit.SECONDS.toNanos(now.offer.timeoutSeconds());
    }

    /** Returns the percentage of the data device up to which stage requests may fill it. */
    public int requestPercent() {
        return Math.clamp(highPercent.getAsInt(), MIN_REQUEST_PERCENT, 100);
    }

    /**
     * Returns how many bytes of the data device must stay free when a request stages this many. The high watermark does
     * not apply to a file that could never fit below it.
     */
    public long leftFreeByRequest(Volume.Space space, long bytes) {
        long belowHigh = (long) (space.totalBytes() / 100.0 * requestPercent());
        return bytes > belowHigh
                ? space.reserveBytes()
                : Math.max(space.reserveBytes(), space.totalBytes() - belowHigh);
    }

    /** Notes that this agent's staging needs more room, so that the agent demands it. */
    public void noteShortage(long bytes, boolean programWaits) {
        (programWaits ? ofPrograms : ofRequests).add(bytes);
    }

    /** Returns the demand for room of this agent's own staging. */
    public SpaceDemand ownDemand() {
        long forPrograms = ofPrograms.get();
        return new SpaceDemand(forPrograms > 0, Math.max(forPrograms, ofRequests.get()), List.of());
    }

    /**
     * Notes by how many bytes releasing has missed its goal for lack of archived files.
     *
     * @param totalBytes the size of the data device
     */
    public void noteShortfall(long bytes, long totalBytes) {
        batchBytes = bytes <= 0 ? Long.MAX_VALUE : Math.clamp(totalBytes / 100, 1, bytes);
    }

    /**
     * Returns how many bytes of files a store's writer may gather before it should write them, because the space of
     * these files is needed.
     */
    public long batchBytes() {
        return isUrgent() ? 1 : batchBytes;
    }
}

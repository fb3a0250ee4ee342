package org.scoutfs.archive.volume;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.SpaceDemand;
import org.scoutfs.format.SpaceOffer;
import org.scoutfs.fs.RenewedMark;
import org.scoutfs.host.HostClock;

/**
 * Reads and writes the marks of the root directory that offer and demand room on the data device, and distinguishes the
 * marks of living processes from stale ones. Not thread-safe.
 */
public final class SpaceMarks {
    private final Volume volume;
    private final HostClock clock;
    private final Map<String, Seen> seen = new TreeMap<>();

    private record Seen(String value, long sinceNanos) {}

    /**
     * The contents of the space marks at one moment.
     *
     * @param offer null if no agent has watermarks
     */
    public record View(@Nullable SpaceOffer offer, List<SpaceDemand> demands) {
        public static final View NONE = new View(null, List.of());
    }

    public SpaceMarks(Volume volume, HostClock clock) {
        this.volume = volume;
        this.clock = clock;
    }

    public View read() throws FsException {
        Map<String, String> marks = volume.rootMarks(SpaceOffer.FAMILY);
        SpaceOffer offer = SpaceOffer.parse(marks.remove(SpaceOffer.NAME));
        seen.keySet().retainAll(marks.keySet());
        marks.forEach((name, value) -> seen.merge(
                name, new Seen(value, clock.nanoTime()), (before, now) -> before.value.equals(value) ? before : now));
        List<SpaceDemand> demands = new ArrayList<>();
        seen.forEach((name, mark) -> {
            SpaceDemand demand = name.startsWith(SpaceDemand.PREFIX) ? SpaceDemand.parse(mark.value) : null;
            if (demand != null && !isStale(mark)) {
                demands.add(demand);
            }
        });
        return new View(offer, demands);
    }

    private boolean isStale(Seen mark) {
        return clock.nanoTime() - mark.sinceNanos >= RenewedMark.STALE_NANOS;
    }

    /** Removes the marks that dead processes have left. */
    public void removeStale() throws FsException {
        for (Map.Entry<String, Seen> mark : seen.entrySet()) {
            if (isStale(mark.getValue())) {
                volume.setRootMark(mark.getKey(), null);
            }
        }
    }

    /**
     * Writes the agent's offer to make room into its mark on the root directory.
     *
     * @param offer the new offer; null withdraws it
     */
    public void write(@Nullable SpaceOffer offer) throws FsException {
        volume.setRootMark(SpaceOffer.NAME, offer == null ? null : offer.text());
    }

    /** Returns the mark for the {@link SpaceDemand} of the agent on a mount. */
    public RenewedMark demandOf(String ident) {
        return new RenewedMark(clock, value -> volume.setRootMark(SpaceDemand.PREFIX + "agent." + ident, value));
    }
}

package org.scoutfs.archive.tape;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.space.OfflineFile;
import org.scoutfs.archive.space.RecallLane;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Address;

/**
 * The requested files that are on tape, and the order in which they are read: one cartridge at a time, from its
 * beginning to its end. A <i>visit</i> reads all files that wait on one cartridge. Cartridges take turns by their
 * oldest request, and those that a program waits for come first. The order exists only in memory; the requests
 * themselves are in the volume. Thread-safe.
 */
public final class TapeOrder implements RecallLane {
    /**
     * The maximum number of files in the order, which then takes about 150 MB. Further files stay in the volume's queue
     * until there is room.
     */
    private static final int MAX_FILES = 200_000;

    /**
     * Requests come in bursts, so a cartridge is chosen only when no request has come for this time, or its first
     * request is older than {@link #GATHER_NANOS}.
     */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long GATHER_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A visit is interrupted only after it has lasted this long, and only for work that has waited this long. */
    static final long TURN_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** How long a file is left to the agent of another library, if the file's first tape store is in that library. */
    private static final long OTHER_LIBRARY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** The head start of recalls: a file that a program waits for counts as this much older than a request. */
    private static final long PROGRAM_START_NANOS = TimeUnit.DAYS.toNanos(1);

    private final HostClock clock;
    private final Predicate<ArchiveStore> loadable;

    @GuardedBy("this")
    private final Map<Long, Entry> entries = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Set<Tape> visited = new HashSet<>();

    @GuardedBy("this")
    private long lastAddedNanos;

    /** A cartridge of a store. */
    record Tape(ArchiveStore store, String barcode) {}

    /** The address in one store at which the reading of a file continues. */
    record Spot(ArchiveStore store, Address address) {
        Tape tape() {
            return new Tape(store, address.barcode());
        }
    }

    /** How suitable a cartridge is for reading now, from best to worst. */
    enum Reach {
        LOADED,
        PRESENT,
        SUSPECT,
        /** The cartridge is not in the library, or has just failed to load. */
        ABSENT
    }

    /**
     * A file in the order. The lock of the {@link TapeOrder} guards its fields, except while a visit has taken the
     * entry and owns them.
     */
    static final class Entry {
        final OfflineFile file;
        final long sinceNanos;
        final List<Spot> spots;

        /**
         * The parts of this file's copies that could not be read, with the reasons. Without this map, two damaged
         * copies would be tried alternately forever.
         */
        final Map<String, String> damaged = new ConcurrentHashMap<>();

        boolean program;
        long notBeforeNanos;
        boolean taken;

        Entry(OfflineFile file, List<Spot> spots, long nowNanos) {
            this.file = file;
            this.spots = spots;
            this.sinceNanos = nowNanos;
            this.notBeforeNanos = nowNanos;
        }
    }

    /** A requested file, and the address on a cartridge at which it is read. */
    record Stop(Entry entry, Spot spot) {}

    /**
     * The decision about what to read next.
     *
     * @param tape the cartridge to visit; null if there is none
     * @param absent the files whose cartridges are all absent
     * @param gathering whether files are waiting only because more requests may come
     */
    record Choice(@Nullable Tape tape, List<Stop> stops, List<Stop> absent, boolean gathering) {}

    /** @param loadable returns whether this agent has the drives of a store */
    public TapeOrder(HostClock clock, Predicate<ArchiveStore> loadable) {
        this.clock = clock;
        this.loadable = loadable;
    }

    @Override
    public synchronized boolean has(long ino, boolean program) {
        Entry entry = entries.get(ino);
        if (entry != null) {
            entry.program |= program;
        }
        return entry != null;
    }

    /**
     * Adds a file to those that wait to be read from tape. Returns false if it need not come from tape, if too many
     * files wait, or if none of its cartridges can be loaded on this host.
     */
    @Override
    public boolean add(OfflineFile file, @Nullable UnloadedException stop, boolean program) throws IOException {
        OnTapeException next = (OnTapeException) stop;
        if (next == null && !isOnlyOnTape(file)) {
            return false;
        }
        List<Spot> spots = new ArrayList<>();
        for (Copy copy : file.copies()) {
            Address origin = TapeObject.origin(copy.location());
            if (origin != null && loadable.test(copy.store())) {
                List<Address> addresses =
                        next != null && next.store() == copy.store().id()
                                ? List.of(next.address())
                                : TapeStores.data(copy.store()).locate(origin, 0);
                addresses.stream().limit(1).forEach(address -> spots.add(new Spot(copy.store(), address)));
            }
        }
        Entry entry = new Entry(file, spots, clock.nanoTime());
        if (file.copies().stream()
                .map(Copy::store)
                .filter(TapeStores::isTapeStore)
                .limit(1)
                .anyMatch(loadable.negate())) {
            entry.notBeforeNanos += OTHER_LIBRARY_NANOS;
        }
        return !spots.isEmpty() && put(entry, program);
    }

    static boolean isOnlyOnTape(OfflineFile file) {
        return !file.copies().isEmpty()
                && file.copies().stream().allMatch(copy -> TapeStores.isTapeStore(copy.store()));
    }

    private synchronized boolean put(Entry entry, boolean program) {
        if (entries.size() >= MAX_FILES && !program) {
            return false;
        }
        lastAddedNanos = clock.nanoTime();
        entries.putIfAbsent(entry.file.ino(), entry);
        return has(entry.file.ino(), program);
    }

    public synchronized int size() {
        return entries.size();
    }

    /** Returns how many of the requested files can be read from a store. */
    public synchronized long size(ArchiveStore store) {
        return entries.values().stream()
                .filter(entry -> entry.spots.stream().anyMatch(spot -> spot.store.id() == store.id()))
                .count();
    }

    synchronized Set<Tape> tapes() {
        Set<Tape> tapes = new LinkedHashSet<>();
        entries.values().forEach(entry -> entry.spots.forEach(spot -> tapes.add(spot.tape())));
        return tapes;
    }

    /**
     * Chooses the next cartridge and begins its visit, which reads all files that wait on it. The caller ends the visit
     * with {@link #end}.
     *
     * @param reach how suitable each of the {@link #tapes} is for reading now; a cartridge that is missing from it was
     *     added later
     * @param drives returns whether a cartridge's library has a drive for one more visit
     * @param room the space that is available for staging
     */
    synchronized Choice begin(Map<Tape, Reach> reach, Predicate<Tape> drives, Room room) {
        long now = clock.nanoTime();
        List<Stop> absent = new ArrayList<>();
        Map<Tape, List<Stop>> waiting = waiting(reach, room, absent);
        boolean gathering = now - lastAddedNanos < QUIET_NANOS;
        Tape best = null;
        for (Map.Entry<Tape, List<Stop>> tape : waiting.entrySet()) {
            Entry oldest = tape.getValue().getFirst().entry;
            boolean ready = !gathering
                    || now - oldest.sinceNanos >= GATHER_NANOS
                    || oldest.program && reach.get(tape.getKey()) == Reach.LOADED;
            if (!visited.contains(tape.getKey()) && drives.test(tape.getKey()) && ready) {
                if (best == null || isBefore(tape.getValue(), Objects.requireNonNull(waiting.get(best)), reach)) {
                    best = tape.getKey();
                }
            }
        }
        if (best == null) {
            return new Choice(null, List.of(), absent, gathering);
        }
        visited.add(best);
        return new Choice(best, take(Objects.requireNonNull(waiting.get(best))), absent, false);
    }

    /**
     * Returns whether one cartridge is due before another. Programs and loaded cartridges get only a limited head
     * start, so nothing waits forever.
     */
    private static boolean isBefore(List<Stop> one, List<Stop> other, Map<Tape, Reach> reach) {
        return due(one, reach) - due(other, reach) < 0;
    }

    private static long due(List<Stop> stops, Map<Tape, Reach> reach) {
        long due = stops.getFirst().entry.sinceNanos;
        for (Stop stop : stops) {
            if (stop.entry.program) {
                due = Math.min(due, stop.entry.sinceNanos - PROGRAM_START_NANOS);
                break;
            }
        }
        return reach.get(stops.getFirst().spot.tape()) == Reach.LOADED ? due - TURN_NANOS : due;
    }

    /** Returns the files that can be read now, grouped by the best cartridge of each file, oldest first. */
    @GuardedBy("this")
    private Map<Tape, List<Stop>> waiting(Map<Tape, Reach> reach, Room room, List<Stop> absent) {
        long now = clock.nanoTime();
        Map<Tape, List<Stop>> waiting = new LinkedHashMap<>();
        for (Entry entry : entries.values()) {
            if (entry.taken || !entry.spots.stream().allMatch(spot -> reach.containsKey(spot.tape()))) {
                continue;
            }
            Spot best = Collections.min(entry.spots, Comparator.comparing(spot -> reach.get(spot.tape())));
            if (reach.get(best.tape()) == Reach.ABSENT) {
                absent.add(new Stop(entry, best));
            } else if (now - entry.notBeforeNanos >= 0 && room.fits(entry.file.bytes(), entry.program)) {
                waiting.computeIfAbsent(best.tape(), _ -> new ArrayList<>()).add(new Stop(entry, best));
            }
        }
        return waiting;
    }

    private static List<Stop> take(List<Stop> stops) {
        stops.forEach(stop -> stop.entry.taken = true);
        return stops.stream()
                .sorted(Comparator.comparing(stop -> stop.spot.address))
                .toList();
    }

    /** Takes the files that were requested from a cartridge since the reading of that cartridge began. */
    synchronized List<Stop> takeNewFiles(Tape tape, Map<Tape, Reach> reach, Room room) {
        return take(waiting(reach, room, new ArrayList<>()).getOrDefault(tape, List.of()));
    }

    /**
     * Returns the longest time that a program has waited for another cartridge that could be loaded, or 0 if no program
     * waits.
     */
    synchronized long programWaitNanos(Map<Tape, Reach> reach, Room room) {
        long now = clock.nanoTime();
        Map<Tape, List<Stop>> waiting = waiting(reach, room, new ArrayList<>());
        waiting.keySet().removeAll(visited);
        return waiting.values().stream()
                .flatMap(List::stream)
                .filter(stop -> stop.entry.program)
                .mapToLong(stop -> now - stop.entry.sinceNanos)
                .max()
                .orElse(0);
    }

    /**
     * Puts a file that was taken for reading back among the waiting files, to be continued at another address. A store
     * in which the file was damaged is no longer considered.
     */
    synchronized void move(Stop stop, Spot next) {
        stop.entry.spots.removeIf(spot -> spot.store == next.store || spot.store == stop.spot.store);
        stop.entry.spots.addFirst(next);
        stop.entry.taken = false;
    }

    /**
     * Puts a file that was taken for reading back among the waiting files. It is not read again before the pause is
     * over.
     */
    synchronized void putBack(Entry entry, long pauseNanos) {
        entry.taken = false;
        entry.notBeforeNanos = clock.nanoTime() + pauseNanos;
    }

    synchronized void remove(Entry entry) {
        entries.remove(entry.file.ino(), entry);
    }

    synchronized void end(Tape tape) {
        visited.remove(tape);
    }

    synchronized List<Tape> visited() {
        return List.copyOf(visited);
    }

    /** Returns the files that wait for an absent cartridge or for free space. */
    synchronized List<Entry> stuck(Map<Tape, Reach> reach, Room room) {
        return entries.values().stream()
                .filter(entry -> !entry.taken)
                .filter(entry -> !room.fits(entry.file.bytes(), entry.program)
                        || entry.spots.stream().allMatch(spot -> reach.get(spot.tape()) == Reach.ABSENT))
                .toList();
    }

    synchronized List<Spot> spots(Entry entry) {
        return List.copyOf(entry.spots);
    }
}

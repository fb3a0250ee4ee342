package org.scoutfs.archive.tape.recall;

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
import org.scoutfs.archive.stage.OfflineFile;
import org.scoutfs.archive.stage.RecallLane;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.stores.Copy;
import org.scoutfs.archive.tape.layout.OnTapeException;
import org.scoutfs.archive.tape.layout.TapeObject;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Address;

/**
 * The requested files that are on tape, and in which order they are read: a cartridge at a time, from its beginning to
 * its end. A <i>visit</i> takes all that waits on a cartridge. Cartridges take turns by their oldest request, and those
 * that a program waits for come first. Only in memory: the requests themselves are in the volume. All threads.
 */
public final class TapeOrder implements RecallLane {
    /** Some 150 MB. More stay in the volume's queue until there is room. */
    private static final int MAX_FILES = 200_000;

    /** Requests come in bursts. Cartridges are chosen when none has come for so long, or the first is old. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long GATHER_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** A visit is not cut short before it has lasted so long, and only for what has waited so long. */
    static final long TURN_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** So long a file is left to the agent of another library, if the store in that one comes first. */
    private static final long OTHER_LIBRARY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** A program that waits counts as so much older than a request. */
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

    /** Where a file goes on in one store. */
    record Spot(ArchiveStore store, Address address) {
        Tape tape() {
            return new Tape(store, address.barcode());
        }
    }

    /** How good it is to read from a cartridge now, the best first. */
    enum Reach {
        LOADED,
        PRESENT,
        SUSPECT,
        /** Not in the library, or it has just failed to load. */
        ABSENT
    }

    /** A file. Its fields are guarded by the order; those of an entry that is taken belong to the visit. */
    static final class Entry {
        final OfflineFile file;
        final long sinceNanos;
        final List<Spot> spots;

        /** Parts that could not be read, and why. Without it, two damaged copies would be tried in turn for ever. */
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

    /** An entry, and where a visit finds it. */
    record Stop(Entry entry, Spot spot) {}

    /**
     * What is to be done now.
     *
     * @param tape to visit; null if none
     * @param absent files whose cartridges are all absent
     * @param gathering whether files wait only because more may come
     */
    record Choice(@Nullable Tape tape, List<Stop> stops, List<Stop> absent, boolean gathering) {}

    /** @param loadable whether this agent has the drives of a store */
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

    /** Returns false also if there is no room, or none of its cartridges can be loaded here. */
    @Override
    public boolean add(OfflineFile file, @Nullable UnloadedException stop, boolean program) throws IOException {
        OnTapeException next = (OnTapeException) stop;
        if (next == null && !isOnlyOnTape(file)) {
            return false;
        }
        List<Spot> spots = new ArrayList<>();
        for (Copy copy : file.copies()) {
            Address origin = TapeObject.origin(copy.place());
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
                .filter(TapeStores::is)
                .limit(1)
                .anyMatch(loadable.negate())) {
            entry.notBeforeNanos += OTHER_LIBRARY_NANOS;
        }
        return !spots.isEmpty() && put(entry, program);
    }

    static boolean isOnlyOnTape(OfflineFile file) {
        return !file.copies().isEmpty() && file.copies().stream().allMatch(copy -> TapeStores.is(copy.store()));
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

    /** How many files can come from a store. */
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
     * Begins the next visit, which {@link #end} ends.
     *
     * @param reach of all {@link #tapes}; those that it lacks have come since
     * @param drives whether its library has a drive for one more visit
     * @param room for staging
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

    /** The head start of programs, and of a cartridge that is loaded, is limited: so nothing waits for ever. */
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

    /** By the best cartridge of each file, the oldest first. */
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

    /** What has come for a cartridge since its visit began. */
    synchronized List<Stop> more(Tape tape, Map<Tape, Reach> reach, Room room) {
        return take(waiting(reach, room, new ArrayList<>()).getOrDefault(tape, List.of()));
    }

    /** How long a program has waited for another cartridge that could be loaded; 0 if none does. */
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

    /** A file that was taken goes on at another place. A store in which it was damaged is left out. */
    synchronized void move(Stop stop, Spot next) {
        stop.entry.spots.removeIf(spot -> spot.store == next.store || spot.store == stop.spot.store);
        stop.entry.spots.addFirst(next);
        stop.entry.taken = false;
    }

    /** A file that was taken waits again, at first for a time. */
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

    /** The files that wait for a cartridge, or for room. */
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

package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.space.Backoff;
import org.scoutfs.archive.space.RecallLane;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.tape.TapeOrder.Entry;
import org.scoutfs.archive.tape.TapeOrder.Reach;
import org.scoutfs.archive.tape.TapeOrder.Spot;
import org.scoutfs.archive.tape.TapeOrder.Stop;
import org.scoutfs.archive.tape.TapeOrder.Tape;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.IndexMark;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.LibraryState;

/**
 * Stages the files of a {@link TapeOrder}. One thread calls {@link #poll}, which starts a {@link TapeVisit} for each
 * free drive.
 */
public final class TapeRecalls {
    /** How long a cartridge counts as absent after its first failure to load or read, so that other copies are used. */
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long REVIEW_NANOS = TimeUnit.MINUTES.toNanos(1);

    final Staging staging;
    final TapeOrder order;
    final Libraries libraries;

    /** The number of requests that have failed for good. */
    final AtomicLong failed = new AtomicLong();

    private final BiConsumer<String, Runnable> start;
    private final Predicate<ArchiveStore> writable;
    private final Backoff<Tape> failing;
    private final Map<String, AtomicInteger> reading = new ConcurrentHashMap<>();
    private final Set<Long> reported = new HashSet<>();
    private long reviewedNanos;

    /**
     * @param start starts a thread with the given name
     * @param writable returns whether this agent may change the control data of a store
     */
    public TapeRecalls(
            Staging staging,
            TapeOrder order,
            Libraries libraries,
            BiConsumer<String, Runnable> start,
            Predicate<ArchiveStore> writable) {
        this.staging = staging;
        this.order = order;
        this.libraries = libraries;
        this.start = start;
        this.writable = writable;
        this.failing = new Backoff<>(staging.clock(), FIRST_RETRY_NANOS, MAX_RETRY_NANOS);
        this.reviewedNanos = staging.clock().nanoTime();
    }

    /** Whether no cartridge is being read. */
    public boolean isIdle() {
        return order.visited().isEmpty();
    }

    /** Returns whether all files that were requested so far are staged. */
    public boolean isComplete() {
        return order.size() == 0 && failed.get() == 0;
    }

    /**
     * Starts the visits that are due.
     *
     * @return whether files are being read, or will be read without help from an administrator
     */
    public boolean poll() throws FsException, IOException {
        staging.onlineReads().poll();
        if (staging.clock().nanoTime() - reviewedNanos >= REVIEW_NANOS) {
            reviewedNanos = staging.clock().nanoTime();
            dropStuckFiles();
        }
        if (order.size() == 0) {
            report(List.of());
            return !isIdle();
        }
        Map<Tape, Reach> reach = reach();
        RecallLane.Room room = staging.room();
        while (true) {
            Set<ArchiveStore> free = withFreeDrives();
            TapeOrder.Choice next = order.begin(reach, tape -> free.contains(tape.store()), room);
            Tape tape = next.tape();
            if (tape == null) {
                report(next.absent());
                return !isIdle() || next.gathering();
            }
            start.accept("archive-recall", () -> visit(tape, next.stops()));
        }
    }

    private Set<ArchiveStore> withFreeDrives() throws IOException {
        Set<ArchiveStore> free = new HashSet<>();
        for (ArchiveStore store : staging.stores().all()) {
            if (libraries.has(store)) {
                String library = libraries.settings(store).library();
                long visits = order.visited().stream()
                        .filter(tape ->
                                libraries.settings(tape.store()).library().equals(library))
                        .count();
                if (visits == 0 || visits - reading(library).get() < idleDrives(libraries.of(store))) {
                    free.add(store);
                }
            }
        }
        return free;
    }

    /**
     * Returns the number of idle drives. A second visit starts only if one is idle; otherwise the first visit would
     * give way to it, and its cartridge would be loaded twice.
     */
    private static long idleDrives(Library library) {
        return library.state().drives().stream()
                .filter(drive -> drive.use() == LibraryState.Use.IDLE)
                .count();
    }

    /** Returns the counter of the visits that have a drive in a library. */
    AtomicInteger reading(String library) {
        return reading.computeIfAbsent(library, _ -> new AtomicInteger());
    }

    /**
     * Returns, for each cartridge that files wait for, whether it is loaded, present, suspect or absent. Any thread may
     * call it.
     */
    Map<Tape, Reach> reach() throws IOException {
        Map<Tape, Reach> reach = new HashMap<>();
        Map<ArchiveStore, Set<String>> present = new HashMap<>();
        List<Tape> visited = order.visited();
        for (Tape tape : order.tapes()) {
            Library library = libraries.of(tape.store());
            CartridgeRecord record = TapeStores.data(tape.store()).cartridges().get(tape.barcode());
            Set<String> barcodes = present.computeIfAbsent(tape.store(), _ -> barcodes(library));
            if (!barcodes.contains(tape.barcode()) || failing.isPaused(tape) || isDisabled(tape)) {
                reach.put(tape, Reach.ABSENT);
            } else if (record == null || !record.isTrusted()) {
                reach.put(tape, Reach.SUSPECT);
            } else {
                reach.put(
                        tape,
                        visited.contains(tape) || library.isLoaded(tape.barcode()) ? Reach.LOADED : Reach.PRESENT);
            }
        }
        return reach;
    }

    private static boolean isDisabled(Tape tape) throws IOException {
        CartridgeRecord record = TapeStores.data(tape.store()).cartridges().get(tape.barcode());
        return record != null && record.is(CartridgeRecord.State.DISABLED);
    }

    /** Returns why a cartridge cannot be read, or an empty string if it only has to be inserted. */
    private String obstacle(Tape tape) throws IOException {
        String ofLibrary = libraries.of(tape.store()).obstacle(tape.barcode());
        if (isDisabled(tape)) {
            return "its cartridge " + tape.barcode()
                    + " is disabled: 'scoutfs tape set --state closed' lets it be read again";
        }
        return !ofLibrary.isEmpty() || failing.isPaused(tape)
                ? "the cartridge " + tape.barcode() + " cannot be read now"
                        + (ofLibrary.isEmpty() ? "" : ": " + ofLibrary)
                : "";
    }

    /**
     * Returns the barcodes in a library, or none if the library fails. It reports the failure itself, and a store in
     * another library may have the files.
     */
    private static Set<String> barcodes(Library library) {
        try {
            return library.barcodes();
        } catch (IOException e) {
            return Set.of();
        }
    }

    private void visit(Tape tape, List<Stop> stops) {
        try {
            new TapeVisit(this, tape, writable.test(tape.store()), stops).run();
            failing.succeeded(tape);
        } catch (IOException | FsException e) {
            failing.failed(tape);
            if (!staging.context().isStopped() && staging.volume().isAlive()) {
                String why = e instanceof FsException fs ? Failures.reason(fs) : Reason.of(e);
                staging.log().problem("cannot stage from the cartridge " + tape.barcode() + ", will try again: " + why);
            }
        } finally {
            order.end(tape);
        }
    }

    /** Asks the operator for the absent cartridges that files wait for, and reports those files. */
    private void report(List<Stop> absent) throws IOException {
        Map<Tape, Stop> wanted = new LinkedHashMap<>();
        absent.forEach(stop -> wanted.putIfAbsent(stop.spot().tape(), stop));
        Set<Long> now = new HashSet<>();
        for (Stop stop : wanted.values()) {
            Tape tape = stop.spot().tape();
            long ino = stop.entry().file.ino();
            String obstacle = obstacle(tape);
            if (obstacle.isEmpty()) {
                libraries.of(tape.store()).want(tape.barcode());
            }
            if (now.add(ino) && reported.add(ino)) {
                String why = !obstacle.isEmpty()
                        ? obstacle
                        : "it waits for the cartridge " + tape.barcode() + ": put that into the library";
                staging.log()
                        .troubles()
                        .report(ArchiveTrouble.TAPE, ino, staging.volume().name(ino) + ": " + why);
            }
        }
        reported.stream()
                .filter(ino -> !now.contains(ino))
                .forEach(ino -> staging.log().troubles().clear(ArchiveTrouble.TAPE, ino));
        reported.retainAll(now);
    }

    /**
     * Removes files that cannot be read for now from the order. They come back from the volume's queue if they are
     * still requested. Meanwhile they may have been removed or repacked, or another store may be reachable again.
     */
    private void dropStuckFiles() throws FsException, IOException {
        VolumeIndexes indexes = staging.indexes();
        if (order.size() == 0) {
            return;
        }
        List<Entry> stuck = order.stuck(reach(), staging.room());
        // Drops the caches of the stores whose lock this agent does not hold, because another process may have declared
        // a cartridge lost.
        stuck.stream()
                .flatMap(entry -> order.spots(entry).stream())
                .map(Spot::store)
                .distinct()
                .filter(writable.negate())
                .forEach(store -> store.layout().dropCaches());
        Set<Long> requested = requested(indexes, stuck);
        for (Entry entry : stuck) {
            if (!requested.contains(entry.file.ino())
                    || !TapeOrder.isOnlyOnTape(entry.file) && entry.damaged.isEmpty()) {
                order.remove(entry);
            } else {
                for (Spot spot : order.spots(entry)) {
                    if (hasMoved(entry, spot)) {
                        order.remove(entry);
                    }
                }
            }
        }
    }

    private static boolean hasMoved(Entry entry, Spot spot) throws IOException {
        CopyLocation location = entry.file.locationIn(spot.store());
        Address origin = location == null ? null : TapeObject.origin(location);
        TapeData data = TapeStores.data(spot.store());
        return origin == null
                || !data.locate(origin, 0).stream().limit(1).toList().contains(spot.address())
                        && data.pieces(origin).stream()
                                .noneMatch(piece -> piece.address().equals(spot.address()));
    }

    /** Returns the inode numbers of the given files that still have a stage request. */
    static Set<Long> requested(VolumeIndexes indexes, List<Entry> entries) throws FsException {
        Set<Long> requested = new HashSet<>();
        for (FileFacts file :
                indexes.facts(entries.stream().map(entry -> entry.file.ino()).toList(), false, (_, _) -> {})) {
            if (!file.marks(IndexMark.Kind.STAGE).isEmpty()) {
                requested.add(file.ino());
            }
        }
        return requested;
    }
}

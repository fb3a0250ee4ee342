package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.scoutfs.archive.tape.FetchedCopies.ORDERS;
import static org.scoutfs.archive.tape.FetchedCopies.PIECES;
import static org.scoutfs.archive.tape.FetchedCopies.RESULTS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.library.Library;

/**
 * The standing job that copies pieces from tape into the warm place for the orders of {@link FetchedCopies}, sorted by
 * their positions on tape. Not thread-safe.
 */
final class Fetcher implements JobRunner.Standing {
    private static final long MAX_BYTES = 100L << 30;

    /**
     * The minimum size that a fetched piece counts for in the space limit. It thereby limits the number of fetched
     * pieces.
     */
    private static final long MIN_BYTES = 1 << 20;

    private static final int MAX_ORDERS = 100_000;
    private static final long KEPT_SECONDS = TimeUnit.DAYS.toSeconds(1);

    /**
     * How long a fetched copy is kept even if other copies wait for room, and how long a failed fetch remains the
     * answer for its copy. Commands poll more often than this.
     */
    private static final long SAFE_SECONDS = TimeUnit.HOURS.toSeconds(1);

    /** The minimum time between two attempts to make room by deleting fetched copies. */
    private static final long ROOM_SECONDS = 60;

    /** The time between two listings of the orders by an agent, if requests cost money. */
    private static final long BUCKET_NANOS = TimeUnit.MINUTES.toNanos(2);

    private final ArchiveStore store;
    private final ObjectStorage storage;
    private final Libraries libraries;
    private final HostClock clock;
    private final BooleanSupplier stop;
    private final Map<Address, String> refused = new HashMap<>();
    private final long pauseNanos;

    /** The origin of each ordered copy, with the age of its order in seconds. */
    private final Map<Address, Long> orders = new TreeMap<>();

    private long nextNanos;
    private long sweptSeconds;
    private long limitBytes;
    private long roomBytes;

    Fetcher(JobSite site, ArchiveStore store, BooleanSupplier stop) {
        this.store = store;
        this.storage = store.storage();
        this.libraries = site.libraries();
        this.clock = site.host().clock();
        this.stop = stop;
        this.pauseNanos = site.staging() != null && storage.directory() == null ? BUCKET_NANOS : 0;
        this.nextNanos = clock.nanoTime();
    }

    /**
     * Deletes expired results and pieces. The first call also deletes all results that are failures, because their
     * causes may be gone.
     */
    void sweep() throws IOException {
        sweep(KEPT_SECONDS);
    }

    @Override
    public boolean isDue() throws IOException {
        if (clock.nanoTime() - nextNanos < 0) {
            return false;
        }
        nextNanos = clock.nanoTime() + pauseNanos;
        long now = clock.wallTime().seconds();
        orders.clear();
        storage.forEach(ORDERS, object -> {
            Address origin = FetchedCopies.originOf(object.name().substring(ORDERS.length()));
            if (origin != null) {
                orders.put(origin, now - object.modifiedSeconds());
            }
            return orders.size() < MAX_ORDERS;
        });
        refused.keySet().retainAll(orders.keySet());
        return !orders.isEmpty() || isSweepDue();
    }

    private boolean isSweepDue() {
        return Math.abs(clock.wallTime().seconds() - sweptSeconds) >= SAFE_SECONDS;
    }

    /** Returns when each order has its result or is waiting for room. */
    @Override
    public void run() throws IOException {
        if (isSweepDue()) {
            sweep();
        }
        if (!orders.isEmpty()) {
            TapeData data = TapeStores.data(store);
            Library library = libraries.of(store);
            try (PieceSaver saver =
                    new PieceSaver(data, storage, label -> new CartridgeTurns(data, library, label, clock, stop))) {
                fetch(plan(library, saver), saver);
            }
        }
    }

    private void sweep(long keptSeconds) throws IOException {
        long now = clock.wallTime().seconds();
        Set<String> kept = new HashSet<>();
        List<String> old = new ArrayList<>();
        storage.forEach(RESULTS, object -> {
            long limit = object.bytes() == 0 ? keptSeconds : sweptSeconds == 0 ? Long.MIN_VALUE : SAFE_SECONDS;
            if (now - object.modifiedSeconds() >= limit) {
                old.add(object.name());
            } else if (object.bytes() == 0) {
                kept.add(object.name().substring(RESULTS.length()));
            }
            return true;
        });
        // Results are deleted first, because a result promises that its pieces exist.
        storage.delete(old);
        old.forEach(name -> refused.remove(FetchedCopies.originOf(name.substring(RESULTS.length()))));
        old.clear();
        long[] used = {0};
        storage.forEach(PIECES, object -> {
            String key = object.name().substring(PIECES.length()).replaceFirst("\\.\\d+$", "");
            if (kept.contains(key) || now - object.modifiedSeconds() < keptSeconds) {
                used[0] += Math.max(MIN_BYTES, object.bytes());
            } else {
                old.add(object.name());
            }
            return true;
        });
        storage.delete(old);
        limitBytes = limitBytes(used[0]);
        roomBytes = limitBytes - used[0];
        sweptSeconds = now;
    }

    /**
     * Returns how many bytes the fetched copies may take. In a directory this is at most half of the available space,
     * because the catalog needs room there too.
     */
    private long limitBytes(long usedBytes) throws IOException {
        Path directory = storage.directory();
        return directory == null
                ? MAX_BYTES
                : Math.min(MAX_BYTES, (usedBytes + Files.getFileStore(directory).getUsableSpace()) / 2);
    }

    /**
     * Returns the pieces to read now, sorted by address, and answers the orders (requests to fetch a copy) that need no
     * read or cannot be served.
     */
    private List<TapePiece> plan(Library library, PieceSaver saver) throws IOException {
        List<TapePiece> plan = new ArrayList<>();
        Set<String> present;
        try {
            present = library.barcodes();
        } catch (IOException e) {
            for (Address origin : orders.keySet()) {
                refuse(origin, "it is on tape, and the library does not answer: " + Reason.of(e));
            }
            throw e;
        }
        for (Map.Entry<Address, Long> order : orders.entrySet()) {
            Address origin = order.getKey();
            Address unread = readIndexes(origin, present, saver);
            if (unread != null) {
                refuseAsAbsent(library, origin, unread.barcode(), order.getValue());
                continue;
            }
            List<TapePiece> pieces = TapeStores.data(store).pieces(origin);
            List<TapePiece> missing = missing(origin, pieces);
            List<TapePiece> here = missing.stream()
                    .filter(piece -> present.contains(piece.address().barcode()))
                    .toList();
            if (bytes(here) > roomBytes
                    && plan.isEmpty()
                    && clock.wallTime().seconds() - sweptSeconds >= ROOM_SECONDS) {
                sweep(SAFE_SECONDS);
            }
            if (pieces.isEmpty()) {
                finishOrder(
                        origin,
                        "the store lacks the index of the tar file that holds it: see 'scoutfs archive verify"
                                + " --cartridge'");
            } else if (missing.isEmpty()) {
                finishOrder(origin, "");
            } else if (bytes(missing) > roomBytes && bytes(pieces) > limitBytes) {
                finishOrder(
                        origin,
                        "it is on tape, and too large to pass through " + store.location()
                                + ": use 'scoutfs archive restore --drill' with new devices, and stop the agent with"
                                + " the drives while the drill reads it");
            } else if (here.isEmpty()) {
                refuseAsAbsent(library, origin, missing.getFirst().address().barcode(), order.getValue());
            } else if (bytes(here) <= roomBytes) {
                roomBytes -= bytes(here);
                refused.remove(origin);
                storage.delete(List.of(RESULTS + FetchedCopies.key(origin)));
                plan.addAll(here);
            }
        }
        plan.sort(Comparator.comparing(TapePiece::address));
        return plan;
    }

    /**
     * Reads the indexes of a copy from tape if the store lacks them, as it may after a rebuild. Returns the next tar
     * file to read if its cartridge is absent, otherwise null.
     */
    private @Nullable Address readIndexes(Address origin, Set<String> present, PieceSaver saver) throws IOException {
        TapeData data = TapeStores.data(store);
        Address next = data.pieces(origin).isEmpty() ? data.nextUnreadTarFile(origin) : null;
        for (; next != null && present.contains(next.barcode()); next = data.nextUnreadTarFile(origin)) {
            saver.turnsOf(next).readIndex(next);
        }
        return next;
    }

    private List<TapePiece> missing(Address origin, List<TapePiece> pieces) throws IOException {
        List<TapePiece> missing = new ArrayList<>();
        for (TapePiece piece : pieces) {
            if (storage.info(FetchedCopies.nameOf(origin, piece.member().piece())) == null) {
                missing.add(piece);
            }
        }
        return missing;
    }

    private static long bytes(List<TapePiece> pieces) {
        return pieces.stream()
                .mapToLong(piece -> Math.max(MIN_BYTES, piece.member().storedBytes()))
                .sum();
    }

    /**
     * Handles an order whose cartridge is absent. The command fails at once, but the order stays for a while, so that
     * the operator is asked for the cartridge and it is read if it arrives.
     */
    private void refuseAsAbsent(Library library, Address origin, String barcode, long ageSeconds) throws IOException {
        library.want(barcode);
        refuse(origin, "it is on the cartridge " + barcode + ", which is not in the library: try again when it is");
        if (ageSeconds >= SAFE_SECONDS) {
            storage.delete(List.of(RESULTS + FetchedCopies.key(origin), ORDERS + FetchedCopies.key(origin)));
        }
    }

    /** Writes a failure as the result of an order, but keeps the order. */
    private void refuse(Address origin, String why) throws IOException {
        if (!why.equals(refused.put(origin, why))) {
            result(origin, why);
        }
    }

    private void result(Address origin, String failure) throws IOException {
        storage.put(RESULTS + FetchedCopies.key(origin), failure.getBytes(UTF_8));
    }

    private void finishOrder(Address origin, String failure) throws IOException {
        result(origin, failure);
        storage.delete(List.of(ORDERS + FetchedCopies.key(origin)));
    }

    /**
     * Reads the planned pieces into the warm place. A file that has several pieces gets its result from a later poll.
     */
    private void fetch(List<TapePiece> plan, PieceSaver saver) throws IOException {
        Set<Address> failed = new HashSet<>();
        for (TapePiece piece : plan) {
            try {
                if (!failed.contains(piece.origin())) {
                    saver.save(
                            List.of(piece),
                            FetchedCopies.nameOf(piece.origin(), piece.member().piece()));
                    if (piece.member().piece() == 0 && piece.member().isLastPiece()) {
                        finishOrder(piece.origin(), "");
                    }
                }
            } catch (IOException e) {
                if (stop.getAsBoolean()) {
                    return;
                }
                if (!(e instanceof DamagedObjectException)) {
                    saver.close();
                }
                failed.add(piece.origin());
                finishOrder(
                        piece.origin(),
                        "it could not be read from tape, and is tried again in an hour or two: " + Reason.of(e));
            }
        }
    }
}

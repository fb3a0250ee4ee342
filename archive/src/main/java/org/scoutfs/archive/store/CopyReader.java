package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.error.Reason;

/**
 * Reads the contents of one file from any of its copies. Each part is verified, and comes from the fastest store that
 * has it undamaged. If that store does not answer within seconds, the next one is asked too, and the first answer is
 * used. Not thread-safe.
 *
 * <p>A file of one part is read when the reader is made, and no later call fails or asks a store. In a larger file, a
 * part that cannot be read throws what {@link Read.Failed} describes.
 */
public final class CopyReader implements Read {
    private static final long NO_PART = -1;

    private final StoreSet stores;
    private final CopyAccess access;
    private final @Nullable IOException absent;
    private final BiConsumer<Copy, DamagedObjectException> damage;

    /** Null for a file that shares no request. */
    private final @Nullable Neighbours neighbours;

    private final List<Source> sources = new ArrayList<>();

    /** The copy that was opened first. All other copies must have the same data version and size. */
    private final StoredObject table;

    private final long version;
    private long expectedEnd;
    /** The copy that the last part came from. */
    private @Nullable Copy last;

    private @Nullable DamagedObjectException lastDamage;
    private boolean hasFailed;

    /**
     * A copy that is being read, with its open object and its buffer. If the reader stops waiting for a slow call, that
     * call owns the source from then on.
     */
    private static final class Source {
        final Copy copy;

        @Nullable
        StoredObject object;

        MemorySegment buffer = MemorySegment.NULL;
        long tookNanos;

        Source(Copy copy) {
            this.copy = copy;
        }

        MemorySegment buffer(long bytes) {
            if (buffer.byteSize() < bytes) {
                buffer = MemorySegment.ofArray(new byte[Math.toIntExact(bytes)]);
            }
            return buffer;
        }

        void close() {
            try (StoredObject _ = object) {
                buffer = MemorySegment.NULL;
            } catch (IOException e) {
                // A failure to close is ignored. Nothing is lost, because the object was only read.
            }
        }
    }

    @FunctionalInterface
    private interface Step<T> {
        T from(Source source, StoredObject object) throws IOException;
    }

    /** Opens the first copy that can be read. {@link BatchReader.Item} describes the parameters. */
    public CopyReader(
            StoreSet stores,
            List<Copy> copies,
            @Nullable IOException absent,
            BiConsumer<Copy, DamagedObjectException> damage,
            CopyAccess access,
            @Nullable Neighbours neighbours)
            throws IOException {
        this.stores = stores;
        this.absent = absent;
        this.damage = damage;
        this.access = access;
        this.neighbours = neighbours;
        copies.forEach(copy -> sources.add(new Source(copy)));
        Map.Entry<Copy, StoredObject> first;
        try {
            first = fromAny(NO_PART, (source, object) -> {
                object.loadIfOnePart();
                return Map.entry(source.copy, object);
            });
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
        this.table = first.getValue();
        this.version = first.getKey().location().name().version();
        sources.removeIf(source -> source.copy.location().name().version() != version);
        if (table.loaded() != null) {
            close();
        }
    }

    @Override
    public CopyReader orThrow() {
        return this;
    }

    /** Returns the contents if they are a single part; else null. The caller must not change them. */
    public byte @Nullable [] whole() {
        return table.loaded();
    }

    /** Returns the data version of the file that these contents belong to. */
    public long version() {
        return version;
    }

    /** Returns the size of the contents in bytes. */
    public long size() {
        return table.size();
    }

    /** Returns the number of parts, which is one more than the number of the last part. */
    public long endPart() {
        return table.endPart();
    }

    /**
     * Returns the first part at or after {@code part} that is not a hole, or {@link #endPart} if there is none. Parts
     * are counted from 0.
     */
    public long nextStored(long part) {
        return table.nextStored(part);
    }

    /** Returns {@link ObjectTable#storedBytes()} of the copy that was opened first. */
    public long storedBytes() {
        return table.table().storedBytes();
    }

    /**
     * Returns the size of the contents without holes and omitted blocks of zeros, in the copy that was opened first.
     */
    public long dataBytes() {
        return table.table().dataBytes();
    }

    /** Throws the same exception as a read if all copies are on media that are not loaded. It reads no contents. */
    public void requireLoaded() throws IOException {
        if (whole() == null) {
            fromAny(NO_PART, (_, object) -> {
                object.requireLoaded();
                return object;
            });
        }
    }

    /**
     * Returns the copy that was opened first, for its checksums. They stay usable after this reader is closed, but its
     * contents do not.
     */
    public StoredObject table() {
        return table;
    }

    /** Returns the copy that the last part came from; null before the first. */
    public @Nullable Copy last() {
        return last;
    }

    /** Returns the damage that was met last, even if another copy was sound; null if there was none. */
    public @Nullable DamagedObjectException lastDamage() {
        return lastDamage;
    }

    /** Whether a part could not be read from any copy. */
    public boolean hasFailed() {
        return hasFailed;
    }

    /**
     * Announces that the caller will read the stored parts in order, up to but not including {@code endPart}, so that
     * they can be fetched ahead. The announcement is valid until the next one.
     */
    public void expect(long endPart) {
        expectedEnd = endPart;
    }

    /**
     * Reads a part into the beginning of a buffer.
     *
     * @return what was read, a slice of the buffer
     * @throws DamagedObjectException if it is not what was archived
     */
    public MemorySegment readPart(long part, MemorySegment to) throws IOException {
        if (whole() != null) {
            return table.readPart(part, to);
        }
        long end = expectedEnd;
        Copy preferred = sources.size() == 1 ? sources.getFirst().copy : last;
        MemorySegment read = fromAny(part, (source, object) -> {
            // Only the preferred store reads ahead, so that two stores do not fetch the same parts.
            object.expect(source.copy.equals(preferred) ? end : 0);
            if (object.size() != size()) {
                throw new DamagedObjectException("object " + object.where() + " has " + object.size()
                        + " bytes, but another copy has " + size());
            }
            // A call on another thread gets its own buffer, because it may be abandoned and write into it later.
            return object.borrowPart(
                    part, runsHere(source) ? to : source.buffer(Math.min(size(), ArchiveStore.PART_BYTES)));
        });
        return StoredObject.into(to, read);
    }

    private boolean runsHere(Source source) {
        return health(source).isAlone() || access.hasLoaded(source.copy.store()) || isKnown(source);
    }

    private boolean isKnown(Source source) {
        return neighbours != null && neighbours.isKnown(source.copy);
    }

    private StoreHealth health(Source source) {
        return stores.health(source.copy.store());
    }

    private <T> T fromAny(long part, Step<T> read) throws IOException {
        List<Source> ready = new ArrayList<>(sources);
        ready.removeIf(source -> !isKnown(source) && (source.object == null || !source.object.isFetchedAhead(part)));
        Map<Copy, IOException> failures = new LinkedHashMap<>();
        Deque<Source> left = bestFirst(ready);
        Map<Source, CompletableFuture<T>> running = new LinkedHashMap<>();
        try {
            while (startNext(left, running, read, failures) || !running.isEmpty()) {
                long timeout = !left.isEmpty()
                        ? StoreHealth.SLOW_NANOS
                        : hasCold(failures) ? StoreHealth.HANG_NANOS : StoreSet.TIMEOUT_NANOS;
                Source ended = awaitAny(running, timeout);
                if (ended != null) {
                    try {
                        T value = StoreHealth.result(Objects.requireNonNull(running.remove(ended)));
                        succeeded(ended, part != NO_PART, ready.contains(ended));
                        return value;
                    } catch (IOException e) {
                        failed(ended, e, failures);
                    }
                } else if (left.isEmpty()) {
                    running.keySet()
                            .forEach(source -> failed(source, health(source).timeout(timeout), failures));
                    break;
                } else {
                    running.keySet().forEach(source -> health(source).recordSlow());
                }
            }
        } finally {
            running.forEach(this::abandon);
        }
        hasFailed = true;
        throw chooseFailure(failures);
    }

    /** Returns a source whose call has ended; null after the timeout, which repeats while a store is only busy. */
    private <T> @Nullable Source awaitAny(Map<Source, CompletableFuture<T>> running, long timeoutNanos)
            throws IOException {
        for (long nanos = timeoutNanos;
                !StoreHealth.awaitAny(stores.clock(), running.values(), timeoutNanos);
                nanos += timeoutNanos) {
            long waited = nanos;
            if (running.keySet().stream().noneMatch(source -> health(source).isOnlyBusy(waited))) {
                return null;
            }
        }
        return running.entrySet().stream()
                .filter(call -> call.getValue().isDone())
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /**
     * Returns the sources in the order in which to try them: those in memory, and then the fastest first.
     *
     * @param ready the sources whose answer is already there, or on its way
     */
    private Deque<Source> bestFirst(List<Source> ready) {
        List<Source> sorted = new ArrayList<>(sources);
        if (sorted.size() > 1) {
            Map<Source, Long> ranks = new HashMap<>();
            sources.forEach(source -> ranks.put(source, rank(source, ready)));
            sorted.sort(Comparator.comparing((Source source) -> source.object == null || !source.object.isInMemory())
                    .thenComparing(ranks::get));
        }
        return new ArrayDeque<>(sorted);
    }

    private long rank(Source source, List<Source> ready) {
        if (access.hasLoaded(source.copy.store())
                || neighbours != null
                        && neighbours.isSuspect(source.copy)
                        && !health(source).isSlow()) {
            return -2;
        }
        if (ready.contains(source)) {
            return -1;
        }
        // A whole request counts as one choice among the stores, however many small files it has.
        return ready.stream().anyMatch(this::isKnown)
                ? health(source).expectedNanos()
                : health(source).expectedNanosAndDecay();
    }

    private static boolean hasCold(Map<Copy, IOException> failures) {
        return failures.values().stream().anyMatch(ColdObjectException.class::isInstance);
    }

    /** Starts the read on the next source that may be tried. Returns false if none is left. */
    private <T> boolean startNext(
            Deque<Source> left,
            Map<Source, CompletableFuture<T>> running,
            Step<T> read,
            Map<Copy, IOException> failures) {
        for (Source next = left.poll(); next != null; next = left.poll()) {
            IOException down = runsHere(next) ? null : health(next).whyDown();
            if (down != null && (!access.triesStoresThatAreDown() || hasCold(failures))) {
                failures.put(next.copy, down);
                continue;
            }
            Source source = next;
            StoreSet.Call<T> call = () -> {
                long startNanos = stores.clock().nanoTime();
                StoredObject object = source.object != null
                        ? source.object
                        : neighbours == null ? access.open(source.copy) : neighbours.open(source.copy, access);
                source.object = object;
                T value = read.from(source, object);
                source.tookNanos = stores.clock().nanoTime() - startNanos;
                return value;
            };
            running.put(
                    source,
                    runsHere(source)
                            ? StoreHealth.run(call, Runnable::run)
                            : health(source).start(call));
            return true;
        }
        return false;
    }

    private void abandon(Source source, CompletableFuture<?> call) {
        health(source).recordSlow();
        sources.set(sources.indexOf(source), new Source(source.copy));
        CompletableFuture<?> _ = call.whenComplete((_, _) -> source.close());
    }

    /** Updates the health of a store. The time of a part that was fetched ahead says nothing about its speed. */
    private void succeeded(Source source, boolean isPart, boolean wasAhead) {
        boolean hasRead = isPart || Objects.requireNonNull(source.object).loaded() != null;
        last = hasRead ? source.copy : last;
        if (hasRead && !wasAhead && !access.hasLoaded(source.copy.store())) {
            health(source).answered();
            health(source).recordRead(source.tookNanos);
        }
    }

    private void failed(Source source, IOException why, Map<Copy, IOException> failures) {
        failures.put(source.copy, why);
        switch (why) {
            case DamagedObjectException damaged -> {
                lastDamage = damaged;
                damage.accept(source.copy, damaged);
            }
            case UnloadedException _, UnreadableObjectException _ ->
                health(source).recordSlow();
            case ObjectException _ -> {}
            default -> {
                health(source).failed(why);
                if (neighbours != null) {
                    neighbours.failed(source.copy.store(), why);
                }
            }
        }
    }

    /** Returns the exception to throw after all copies have failed. If a copy is cold, it first orders its restore. */
    private IOException chooseFailure(Map<Copy, IOException> failures) {
        // Prefer a medium, which is loaded within minutes, to a restore, which takes hours. The order is fixed, so that
        // each attempt orders the same copy.
        List<Copy> cold = sources.stream()
                .map(source -> source.copy)
                .filter(copy -> failures.get(copy) instanceof ColdObjectException)
                .sorted(Comparator.comparing(copy -> !(failures.get(copy) instanceof UnloadedException)))
                .sorted(Comparator.comparing(copy -> !access.hasLoaded(copy.store())))
                .toList();
        for (Copy copy : cold) {
            ColdObjectException object = (ColdObjectException) Objects.requireNonNull(failures.get(copy));
            try {
                if (neighbours == null) {
                    stores.run(copy.store(), () -> access.orderRestore(copy, object));
                } else {
                    neighbours.orderOnce(copy, object, stores, access);
                }
                return object;
            } catch (IOException e) {
                failures.put(copy, e);
            }
        }
        List<IOException> all = new ArrayList<>(failures.values());
        if (absent != null) {
            all.add(absent);
        }
        if (all.size() == 1) {
            return all.getFirst();
        }
        String text = all.stream().map(Reason::of).collect(Collectors.joining("; "));
        if (all.stream().anyMatch(failure -> !(failure instanceof ObjectException))) {
            return new IOException(text);
        }
        return all.stream()
                .filter(failure -> !(failure instanceof DamagedObjectException))
                .findFirst()
                .orElseGet(() -> new DamagedObjectException(all.isEmpty() ? "no store has a copy" : text));
    }

    @Override
    public void close() {
        sources.forEach(Source::close);
        sources.clear();
    }
}

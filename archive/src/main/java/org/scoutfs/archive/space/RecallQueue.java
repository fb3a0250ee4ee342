package org.scoutfs.archive.space;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.StoreLink;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.error.FsException;

/**
 * The queue of the files that one process has to stage. It decides what runs when, and when a file is retried.
 * Thread-safe.
 *
 * <p>Each store has one lane for programs, one for read-ahead and one for requests, and each lane runs a limited number
 * of pieces at once. A piece is one file or a batch of small files, and runs in a lane of the best store that has its
 * files. So a store that hangs delays only the files that no other store has, and no program waits behind a request.
 * Within a lane, users take turns, a slice of a file or a batch at a time.
 *
 * <p>Each lane can always run a few pieces. Further pieces must be small, and run only if the store's {@link StoreLink}
 * allows another transfer.
 */
public final class RecallQueue {
    private static final long PROGRAM_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long ROOM_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MAX_METADATA_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /**
     * The maximum size of a file or batch that may be staged in addition to the few that can always run at once. A
     * larger file has several parts in flight instead.
     */
    private static final long MAX_EXTRA_BYTES = 2L * ArchiveStore.PART_BYTES;

    private static final Listener NOBODY = (_, _, _) -> {};

    private final Staging staging;
    private final StoreSet stores;
    /** The staging of read-ahead. It orders no restores from cold storage, because nobody has asked for its files. */
    final Staging ahead;

    private final Executor threads;
    private final Capacity capacity;
    private final RecallLane loading;
    private final Map<Priority, Backoff<Long>> retries;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** The pieces that wait, by their route and their user. The route and the user whose turn it is come first. */
    private final SequencedMap<Route, SequencedMap<Integer, Deque<Piece>>> waiting = new LinkedHashMap<>();

    private final Map<Lane, Integer> running = new HashMap<>();

    /**
     * The jobs of the files that are queued or running for programs, by inode number. {@code requested} has the other
     * queued or running files.
     */
    private final Map<Long, StageJob> recalled = new ConcurrentHashMap<>();

    private final Set<Long> requested = ConcurrentHashMap.newKeySet();
    private final Set<Long> inBatchesAhead = ConcurrentHashMap.newKeySet();

    /** For whom a file is staged. */
    enum Priority {
        PROGRAM(8),
        /** The file is read ahead, because a program is expected to read it next. */
        AHEAD(2),
        REQUEST(4);

        /** The number of pieces that a lane of this priority may run without a slot of the store's link. */
        final int assured;

        Priority(int assured) {
            this.assured = assured;
        }
    }

    /**
     * The maximum number of files or batches that are staged at once from one store, for programs and for requests.
     * Read-ahead has the same limit as requests.
     */
    public record Capacity(int programs, int requests) {
        /** Returns how many threads the queue can keep busy. */
        public int threads(StoreSet stores) {
            return (programs + 2 * requests) * Math.max(1, stores.all().size());
        }
    }

    /** Receives the results of files. It is called on the staging threads, and must not wait for them. */
    interface Listener {
        /** Is called before the first slice of a file that a program waits for. */
        default void starting(long ino, int uid) {}

        /** Whether a program on some host waits for a requested file. */
        default boolean isAwaited(long ino) {
            return false;
        }

        void ended(long ino, int uid, RecallResult result);
    }

    /**
     * A unit of work: a batch of small files, or one file whose job stages it a slice at a time.
     *
     * @param first whether none of it was tried yet
     */
    private record Piece(
            List<OfflineFile> files,
            @Nullable StageJob job,
            int uid,
            Priority priority,
            Listener listener,
            boolean first) {
        Piece next(OfflineFile file, StageJob rest) {
            return new Piece(List.of(file), rest, uid, priority, listener, false);
        }

        /** Returns the offline bytes of the files; 0 if they are not known. */
        long bytes() {
            return files.stream().mapToLong(OfflineFile::bytes).sum();
        }

        boolean isAwaited() {
            return job != null
                    && (job.isWanted() || listener.isAwaited(files.getFirst().ino()));
        }
    }

    /** The key of a queue of pieces that have the same priority and can be read from the same stores. */
    private record Route(Priority priority, List<ArchiveStore> stores) {}

    private record Lane(long store, Priority priority) {}

    private record Running(Piece piece, Lane lane, StoreLink.@Nullable Slot slot) {}

    /**
     * Creates a queue.
     *
     * @param threads an executor with {@link Capacity#threads} threads
     * @param loading takes the requested files whose media this process can load
     */
    public RecallQueue(Staging staging, Executor threads, Capacity capacity, RecallLane loading) {
        this.staging = staging;
        this.stores = staging.stores();
        this.ahead = new Staging(staging, CopyAccess.AHEAD);
        this.threads = threads;
        this.capacity = capacity;
        this.loading = loading;

        this.retries = Map.of(
                Priority.PROGRAM,
                new Backoff<>(staging.clock, PROGRAM_RETRY_NANOS, PROGRAM_RETRY_NANOS),
                Priority.AHEAD,
                new Backoff<>(staging.clock, MAX_RETRY_NANOS, MAX_RETRY_NANOS),
                Priority.REQUEST,
                new Backoff<>(staging.clock, FIRST_RETRY_NANOS, MAX_RETRY_NANOS));
    }

    Staging staging() {
        return staging;
    }

    private Backoff<Long> retries(Priority priority) {
        return Objects.requireNonNull(retries.get(priority));
    }

    /** Whether a file is queued or being staged. */
    public boolean contains(long ino) {
        return recalled.containsKey(ino) || requested.contains(ino);
    }

    /** Returns the number of files that are queued or being staged for programs. */
    int recalls() {
        return recalled.size();
    }

    /** Whether a requested file may be added now: it is in no lane, and the pause after its last failure is over. */
    boolean takesRequest(long ino, boolean awaited) {
        return !loading.has(ino, awaited)
                && !contains(ino)
                && !retries(Priority.REQUEST).isPaused(ino);
    }

    /** Postpones the request for a file as if it had failed. */
    void postponeRequest(long ino) {
        retries(Priority.REQUEST).failed(ino);
    }

    /**
     * Notes the offset at which a program waits, if the file is being staged.
     *
     * @return whether the caller has to add the file: it is not queued for a program, and the pause after its last
     *     failure is over
     */
    boolean noteWait(long ino, long offset) {
        StageJob job = recalled.get(ino);
        if (job != null) {
            job.noteWait(offset);
        }
        return job == null && !retries(Priority.PROGRAM).isPaused(ino);
    }

    /**
     * Adds a file that a program waits for at an offset. Staging starts with the next {@link #poll}, unless read-ahead
     * has just begun it.
     */
    void recall(OfflineFile file, long offset, int uid, Listener listener) {
        StageJob job = new StageJob(staging, file.readBy(uid), offset);
        if (recalled.putIfAbsent(file.ino(), job) == null) {
            enqueue(List.of(new Piece(List.of(file), job, uid, Priority.PROGRAM, listener, true)), false);
        }
    }

    /**
     * Starts staging files that a user's program is expected to read, in that order. A file that fails is left until a
     * program recalls it.
     */
    void readAhead(List<OfflineFile> files, int uid) {
        Map<Long, OfflineFile> own = new LinkedHashMap<>();
        files.stream()
                .filter(file -> !retries(Priority.AHEAD).isPaused(file.ino()) && requested.add(file.ino()))
                .forEach(file -> own.put(file.ino(), file.readBy(uid)));
        List<Long> order = List.copyOf(own.keySet());
        Map<Long, Piece> pieces = new HashMap<>();
        pieces(own, uid, Priority.AHEAD, NOBODY)
                .forEach(piece -> piece.files.forEach(file -> pieces.put(file.ino(), piece)));
        Set<Piece> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        enqueue(order.stream().map(pieces::get).filter(seen::add).toList(), false);
        poll();
    }

    /** Whether a batch is reading a file ahead just now, so that a program had better wait for that. */
    boolean isInBatchAhead(long ino) {
        return inBatchesAhead.contains(ino);
    }

    /** Adds requested files. From the next {@link #poll} on they are staged in the order of the store. */
    void request(List<OfflineFile> files, int uid, Listener listener) {
        Map<Long, OfflineFile> own = new LinkedHashMap<>();
        for (OfflineFile file : files) {
            if (goesToLane(file, listener)) {
                listener.ended(file.ino(), uid, new RecallResult.InLane());
            } else {
                own.put(file.ino(), file);
                requested.add(file.ino());
            }
        }
        enqueue(pieces(own, uid, Priority.REQUEST, listener), false);
    }

    /** Divides files into batches and single files, in the order of the store. */
    private List<Piece> pieces(Map<Long, OfflineFile> files, int uid, Priority priority, Listener listener) {
        List<Piece> pieces = new ArrayList<>();
        for (List<OfflineFile> batch : SmallStaging.batches(staging, List.copyOf(files.values()))) {
            batch.forEach(file -> files.remove(file.ino()));
            pieces.add(new Piece(batch, null, uid, priority, listener, true));
        }
        files.values().stream()
                .sorted(OfflineFile.STORE_ORDER)
                .forEach(file -> pieces.add(new Piece(
                        List.of(file), new StageJob(staging(priority), file), uid, priority, listener, true)));
        return pieces;
    }

    private Staging staging(Priority priority) {
        return priority == Priority.AHEAD ? ahead : staging;
    }

    /**
     * Stages requested files, and returns their results.
     *
     * @param stop is asked several times a second. If it is true, some results are missing, but their files are still
     *     staged
     */
    Map<Long, RecallResult> stageAll(List<OfflineFile> files, int uid, BooleanSupplier stop)
            throws InterruptedException {
        Map<Long, RecallResult> results = new ConcurrentHashMap<>();
        long count = files.stream().map(OfflineFile::ino).distinct().count();
        request(files, uid, (ino, _, result) -> results.put(ino, result));
        while (results.size() < count && !stop.getAsBoolean()) {
            poll();
            await(POLL_NANOS, () -> results.size() == count);
        }
        return new HashMap<>(results);
    }

    /**
     * Offers a small file directly to the lane for media, and returns whether it was taken. A small file needs no job
     * to find its first medium.
     */
    private boolean goesToLane(OfflineFile file, Listener listener) {
        try {
            return file.simple() && loading.add(file, null, listener.isAwaited(file.ino()));
        } catch (IOException e) {
            // The file's job will hit the same failure, and report it.
            return false;
        }
    }

    /**
     * Queues files or batches for staging, by their priority and stores.
     *
     * @param first whether they go before the other work of their user
     */
    private void enqueue(List<Piece> pieces, boolean first) {
        lock.lock();
        try {
            for (Piece piece : first ? pieces.reversed() : pieces) {
                Route route = new Route(piece.priority, piece.files.getFirst().stores(stores));
                Deque<Piece> line = waiting.computeIfAbsent(route, _ -> new LinkedHashMap<>())
                        .computeIfAbsent(piece.uid, _ -> new ArrayDeque<>());
                if (first) {
                    line.addFirst(piece);
                } else {
                    line.addLast(piece);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns the number of a user's pieces of one priority that wait to run. */
    int waiting(int uid, Priority priority) {
        lock.lock();
        try {
            return waiting.entrySet().stream()
                    .filter(route -> route.getKey().priority == priority)
                    .map(route -> route.getValue().get(uid))
                    .mapToInt(line -> line == null ? 0 : line.size())
                    .sum();
        } finally {
            lock.unlock();
        }
    }

    /** Waits up to {@code nanos} for a condition that depends on the results which listeners have received. */
    void await(long nanos, BooleanSupplier until) throws InterruptedException {
        lock.lock();
        try {
            for (long left = nanos; left > 0 && !until.getAsBoolean(); ) {
                left = staging.clock.awaitNanos(lock, changed, left);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Starts all pieces whose lane has room now. It must be called periodically, because a store may go down or come
     * back.
     */
    void poll() {
        for (Running next = take(null); next != null; next = take(null)) {
            Running first = next;
            try {
                threads.execute(() -> work(first));
            } catch (RejectedExecutionException e) {
                // The threads take no more work, because the agent is ending. Drop the work, and free its transfer
                // slot.
                if (first.slot != null) {
                    first.slot.close();
                }
                return;
            }
        }
        evict().forEach(piece -> end(piece, piece.files, new RecallResult.Later(null)));
    }

    private void work(Running first) {
        for (Running next = first; next != null; ) {
            Running now = next;
            try (StoreLink.Slot _ = now.slot) {
                StoreLink.runAwaited(now.piece::isAwaited, () -> run(now));
            }
            next = take(now.lane);
            if (next != null) {
                poll();
            }
        }
    }

    /**
     * Takes the next file or batch that may be staged now; null if there is none.
     *
     * @param freed the store and priority of work that has just ended; null if none has
     */
    private @Nullable Running take(@Nullable Lane freed) {
        lock.lock();
        try {
            if (freed != null) {
                running.merge(freed, -1, Integer::sum);
                changed.signalAll();
            }
            for (Route route : List.copyOf(waiting.keySet())) {
                Lane lane = lane(route);
                int count = running.getOrDefault(lane, 0);
                boolean isExtra = count >= lane.priority.assured;
                StoreLink.Slot slot = isExtra && count < capacity(lane) ? slot(route, lane) : null;
                if (isExtra ? slot != null : count < capacity(lane)) {
                    running.merge(lane, 1, Integer::sum);
                    return new Running(nextInTurn(route), lane, slot);
                }
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    /** Removes the next piece of a route, and puts its user and the route behind the others. */
    private Piece nextInTurn(Route route) {
        SequencedMap<Integer, Deque<Piece>> users = Objects.requireNonNull(waiting.remove(route));
        Deque<Piece> line = users.pollFirstEntry().getValue();
        Piece next = line.remove();
        if (!line.isEmpty()) {
            users.put(next.uid, line);
        }
        if (!users.isEmpty()) {
            waiting.put(route, users);
        }
        return next;
    }

    private StoreLink.@Nullable Slot slot(Route route, Lane lane) {
        ArchiveStore store = stores.store(lane.store);
        Piece next = Objects.requireNonNull(waiting.get(route))
                .firstEntry()
                .getValue()
                .element();
        long bytes = next.job == null ? Math.min(next.bytes(), MAX_EXTRA_BYTES) : next.bytes();
        return store == null || bytes > MAX_EXTRA_BYTES
                ? null
                : store.links()
                        .down()
                        .tryTake(2 * (bytes == 0 ? ArchiveStore.PART_BYTES : bytes), lane.priority == Priority.PROGRAM);
    }

    private Lane lane(Route route) {
        Comparator<ArchiveStore> fastest =
                Comparator.comparingLong(store -> stores.health(store).expectedNanos());
        return new Lane(route.stores.stream().min(fastest).map(ArchiveStore::id).orElse(0L), route.priority);
    }

    /**
     * Returns how many files or batches of one priority may be staged from one store at once. While programs are served
     * from a store, its requests are limited to one: programs come first, but cannot starve the requests.
     */
    private int capacity(Lane lane) {
        return switch (lane.priority) {
            case PROGRAM -> capacity.programs;
            case AHEAD -> capacity.requests;
            case REQUEST -> running.getOrDefault(new Lane(lane.store, Priority.PROGRAM), 0) > 0 ? 1 : capacity.requests;
        };
    }

    /**
     * Removes and returns the requests and read-aheads whose stores are all down. While they are queued, the same
     * user's other requests would not be read from the index.
     */
    private List<Piece> evict() {
        lock.lock();
        try {
            List<Piece> evicted = new ArrayList<>();
            for (Route route : List.copyOf(waiting.keySet())) {
                if (route.priority != Priority.PROGRAM
                        && route.stores.stream()
                                .allMatch(store -> stores.stalledNanos(store) > 0 && stores.isDown(store))) {
                    Objects.requireNonNull(waiting.remove(route)).values().forEach(evicted::addAll);
                }
            }
            return evicted;
        } finally {
            lock.unlock();
        }
    }

    private void run(Running now) {
        Piece piece = now.piece;
        OfflineFile file = piece.files.getFirst();
        StageJob job = piece.job;
        try {
            if (job == null) {
                measure(now, runBatch(piece));
                return;
            }
            if (piece.first && piece.priority == Priority.AHEAD && recalled.putIfAbsent(file.ino(), job) != null) {
                // The file is already being staged for a program, so it need not be read ahead.
                requested.remove(file.ino());
                return;
            }
            if (piece.first && piece.priority == Priority.PROGRAM) {
                piece.listener.starting(file.ino(), piece.uid);
            }
            RecallResult result = job.stageSlice(() -> isContended(now.lane));
            measure(now, result instanceof RecallResult.Staged && job.hasRead());
            if (result == null) {
                // A request continues before the next one starts, so that each file is read in one go.
                enqueue(List.of(piece.next(file, job)), piece.priority != Priority.PROGRAM);
            } else {
                end(piece, piece.files, toLane(piece, file, result));
            }
        } catch (FsException | IOException e) {
            end(piece, piece.files, new RecallResult.Later(e));
        }
    }

    /** Whether any piece waits to run, or a lane has to give way to programs. */
    private boolean isContended(Lane lane) {
        lock.lock();
        try {
            return !waiting.isEmpty() || running.getOrDefault(lane, 0) > capacity(lane);
        } finally {
            lock.unlock();
        }
    }

    private static void measure(Running now, boolean staged) {
        if (staged && now.slot != null && now.piece.bytes() > 0) {
            now.slot.moved(now.piece.bytes());
        }
    }

    /** Stages a batch, and returns whether all its files are online. Each file that has no result yet gets a job. */
    private boolean runBatch(Piece piece) throws FsException, IOException {
        if (piece.priority == Priority.AHEAD) {
            piece.files.forEach(file -> inBatchesAhead.add(file.ino()));
        }
        Map<Long, RecallResult> results = staging(piece.priority).stageBatch(piece.files);
        List<Piece> jobs = new ArrayList<>();
        for (OfflineFile file : piece.files) {
            RecallResult result = results.getOrDefault(
                    file.ino(), piece.priority == Priority.AHEAD ? new RecallResult.Later(null) : null);
            if (result == null) {
                jobs.add(piece.next(file, new StageJob(staging, file)));
            } else {
                end(piece, List.of(file), toLane(piece, file, result));
            }
        }
        enqueue(jobs, true);
        return results.size() == piece.files.size()
                && results.values().stream().allMatch(RecallResult.Staged.class::isInstance);
    }

    private RecallResult toLane(Piece piece, OfflineFile file, RecallResult result) {
        try {
            return result instanceof RecallResult.Unloaded(UnloadedException where)
                            && piece.priority == Priority.REQUEST
                            && loading.add(file, where, piece.listener.isAwaited(file.ino()))
                    ? new RecallResult.InLane()
                    : result;
        } catch (IOException e) {
            return new RecallResult.Later(e);
        }
    }

    private boolean awaitsRoom(Piece piece, OfflineFile file) {
        return staging.context().pressure().expectsRoom()
                && (piece.priority == Priority.PROGRAM || piece.listener.isAwaited(file.ino()));
    }

    private void end(Piece piece, List<OfflineFile> files, RecallResult result) {
        Backoff<Long> retries = retries(piece.priority);
        for (OfflineFile file : files) {
            switch (result) {
                case RecallResult.Later later
                when later.lacksMetadata() ->
                    // Each try fetches the contents.
                    retries.failed(file.ino(), FIRST_RETRY_NANOS, MAX_METADATA_RETRY_NANOS);
                case RecallResult.Later later
                when later.lacksRoom() && awaitsRoom(piece, file) ->
                    retries.failed(file.ino(), ROOM_RETRY_NANOS, ROOM_RETRY_NANOS);
                case RecallResult.Cold _, RecallResult.Unloaded _, RecallResult.Later _ -> retries.failed(file.ino());
                default -> retries.succeeded(file.ino());
            }
            try {
                piece.listener.ended(file.ino(), piece.uid, result);
            } finally {
                if (piece.job != null) {
                    recalled.remove(file.ino(), piece.job);
                }
                if (piece.priority != Priority.PROGRAM) {
                    inBatchesAhead.remove(file.ino());
                    requested.remove(file.ino());
                }
            }
        }
    }
}

package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.stage.Recaller.Piece;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.stores.CopyAccess;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.transfer.Awaited;
import org.scoutfs.archive.transfer.StoreLink;
import org.scoutfs.error.FsException;

/**
 * The files that one process has to stage. It decides what runs when, and when a file is tried again. All threads.
 *
 * <p>Each store has a lane with so many places for programs, and so many for requests. A piece of work takes a place in
 * the lane of the best store that has its files. So a store that hangs holds up only the files that no other store has,
 * and no program waits behind a request. Within a lane users take turns, a slice or a batch at a time.
 *
 * <p>A few places of each kind are always there. The others are for small pieces, and need a slot of the store's link.
 */
public final class RecallQueue {
    private static final long PROGRAM_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long ROOM_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** A larger file has parts in flight instead. */
    private static final long MAX_EXTRA_BYTES = 2L * ArchiveStore.PART_BYTES;

    private static final Listener NOBODY = (_, _, _) -> {};

    private final Staging staging;
    private final StoreSet stores;
    private final Recaller recaller;
    /** It orders no restores, since nobody has asked for its files. */
    private final Recaller aheadRecaller;

    private final Executor threads;
    private final Capacity places;
    private final RecallLane loading;
    private final Map<Priority, Backoff<Long>> retries;

    /** The files that programs wait for, and for which room is being made. */
    private final Backoff<Long> lackingRoom;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** The pieces that wait. The route whose turn it is comes first. */
    private final SequencedMap<Route, Turns<Queued>> waiting = new LinkedHashMap<>();

    private final Map<Lane, Integer> running = new HashMap<>();

    /** The files that wait or run, with the jobs of those that programs wait for. */
    private final Map<Long, StageJob> recalled = new ConcurrentHashMap<>();

    private final Set<Long> requested = ConcurrentHashMap.newKeySet();

    /** For whom a file is staged. */
    enum Priority {
        PROGRAM(8),
        /** A program is expected to read it next. */
        AHEAD(2),
        REQUEST(4);

        /** So many places of a lane need no slot. */
        final int assured;

        Priority(int assured) {
            this.assured = assured;
        }
    }

    /** How many pieces run in the lane of one store at most. Read-ahead has as many places as requests. */
    public record Capacity(int programs, int requests) {
        /** Returns how many threads the queue can keep busy. */
        public int threads(StoreSet stores) {
            return (programs + 2 * requests) * Math.max(1, stores.all().size());
        }
    }

    /** Learns what becomes of files. It is called on the threads that stage, and must not wait for them. */
    interface Listener {
        /** Is called before the first slice of a file that a program waits for. */
        default void starting(long ino, int uid) {}

        /** Whether a program on some host waits for a requested file. */
        default boolean isAwaited(long ino) {
            return false;
        }

        void ended(long ino, int uid, RecallResult result);
    }

    private record Queued(Piece piece, int uid, Priority priority, Listener listener, boolean first) {
        Queued next(Piece rest) {
            return new Queued(rest, uid, priority, listener, false);
        }
    }

    /** Pieces that may come from the same stores. */
    private record Route(Priority priority, List<ArchiveStore> stores) {}

    private record Lane(long store, Priority priority) {}

    private record Running(Queued queued, Lane lane, StoreLink.@Nullable Slot slot) {}

    /**
     * @param threads has {@link Capacity#threads}
     * @param loading takes the requested files whose media this process can load
     */
    public RecallQueue(Staging staging, Executor threads, Capacity places, RecallLane loading) {
        this.staging = staging;
        this.stores = staging.stores();
        this.recaller = new Recaller(staging);
        this.aheadRecaller = new Recaller(new Staging(staging, CopyAccess.CHECK));
        this.threads = threads;
        this.places = places;
        this.loading = loading;
        this.lackingRoom = new Backoff<>(staging.clock, ROOM_RETRY_NANOS, ROOM_RETRY_NANOS);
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

    Recaller recaller() {
        return recaller;
    }

    private Backoff<Long> retries(Priority priority) {
        return Objects.requireNonNull(retries.get(priority));
    }

    /** Whether a file waits or runs. */
    public boolean contains(long ino) {
        return recalled.containsKey(ino) || requested.contains(ino);
    }

    /** Returns how many files wait or run for programs. */
    int recalls() {
        return recalled.size();
    }

    /** Whether a requested file is in no lane, and its last failure is long enough ago. */
    boolean takesRequest(long ino, boolean awaited) {
        return !loading.has(ino, awaited)
                && !contains(ino)
                && !lackingRoom.isPaused(ino)
                && !retries(Priority.REQUEST).isPaused(ino);
    }

    /** Lets a request rest as if it had failed. */
    void putOffRequest(long ino) {
        retries(Priority.REQUEST).failed(ino);
    }

    /**
     * Notes where a program waits in a file that is being staged.
     *
     * @return whether the file has to be added: it is not here, and its last failure is long enough ago
     */
    boolean want(long ino, long offset) {
        StageJob job = recalled.get(ino);
        if (job != null) {
            job.want(offset);
        }
        return job == null
                && !lackingRoom.isPaused(ino)
                && !retries(Priority.PROGRAM).isPaused(ino);
    }

    /**
     * Adds a file that a program waits for at an offset. It starts with the next {@link #poll}.
     *
     * @return false if it has just begun to be read ahead
     */
    boolean recall(OfflineFile file, long offset, int uid, Listener listener) {
        StageJob job = new StageJob(staging, file.ino(), offset);
        if (recalled.putIfAbsent(file.ino(), job) != null) {
            return false;
        }
        enqueue(List.of(new Queued(new Piece(List.of(file), job), uid, Priority.PROGRAM, listener, true)), false);
        return true;
    }

    /** Starts files that a user's program is expected to read, in that order. What fails is left to its recall. */
    void readAhead(List<OfflineFile> files, int uid) {
        enqueue(
                files.stream()
                        .filter(file -> !retries(Priority.AHEAD).isPaused(file.ino()) && requested.add(file.ino()))
                        .map(file -> new Queued(aheadRecaller.whole(file), uid, Priority.AHEAD, NOBODY, true))
                        .toList(),
                false);
        poll();
    }

    /** Adds requested files. From the next {@link #poll} on they are staged in the order of the store. */
    void request(List<OfflineFile> files, int uid, Listener listener) {
        List<OfflineFile> own = new ArrayList<>();
        for (OfflineFile file : files) {
            if (goesToLane(file, listener)) {
                listener.ended(file.ino(), uid, new RecallResult.InLane());
            } else {
                own.add(file);
                requested.add(file.ino());
            }
        }
        SmallStaging.Plan plan = staging.small.plan(own);
        enqueue(
                Stream.concat(
                                plan.batches().stream().map(batch -> new Piece(batch, null)),
                                plan.singles().stream().map(recaller::whole))
                        .map(piece -> new Queued(piece, uid, Priority.REQUEST, listener, true))
                        .toList(),
                false);
    }

    /** A small file needs no job to find out which medium it begins on. */
    private boolean goesToLane(OfflineFile file, Listener listener) {
        try {
            return file.simple() && loading.add(file, null, listener.isAwaited(file.ino()));
        } catch (IOException e) {
            // Its job meets the same failure, and reports it.
            return false;
        }
    }

    /** @param first whether they go before the other pieces of their user */
    private void enqueue(List<Queued> pieces, boolean first) {
        lock.lock();
        try {
            for (Queued queued : first ? pieces.reversed() : pieces) {
                Route route =
                        new Route(queued.priority, queued.piece.files.getFirst().stores(stores));
                waiting.computeIfAbsent(route, _ -> new Turns<>()).add(queued.uid, queued, first);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns how many pieces of a user wait for a place. */
    int waiting(int uid, Priority priority) {
        lock.lock();
        try {
            return waiting.entrySet().stream()
                    .filter(route -> route.getKey().priority == priority)
                    .mapToInt(route -> route.getValue().size(uid))
                    .sum();
        } finally {
            lock.unlock();
        }
    }

    /** Waits at most so long until a condition holds that depends on what listeners have learned. */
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

    /** Starts what has a place now. A store may have gone down or come back, so it has to be called now and then. */
    void poll() {
        for (Running next = take(null); next != null; next = take(null)) {
            Running first = next;
            try {
                threads.execute(() -> work(first));
            } catch (RejectedExecutionException e) {
                // The agent is ending.
                if (first.slot != null) {
                    first.slot.close();
                }
                return;
            }
        }
        evict().forEach(queued -> end(queued, queued.piece.files, new RecallResult.Later(null)));
    }

    private void work(Running first) {
        for (Running piece = first; piece != null; ) {
            Running now = piece;
            try (StoreLink.Slot _ = now.slot) {
                Awaited.run(() -> isAwaited(now.queued), () -> run(now));
            }
            piece = take(piece.lane);
            if (piece != null) {
                poll();
            }
        }
    }

    private static boolean isAwaited(Queued queued) {
        StageJob job = queued.piece.job;
        return job != null && (job.isWanted() || queued.listener.isAwaited(job.ino()));
    }

    /** @param freed the lane of a piece that has ended */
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
                StoreLink.Slot slot = isExtra && count < places(lane) ? slot(route, lane) : null;
                if (isExtra ? slot != null : count < places(lane)) {
                    Turns<Queued> pieces = Objects.requireNonNull(waiting.remove(route));
                    Queued next = pieces.next();
                    if (!pieces.isEmpty()) {
                        waiting.put(route, pieces);
                    }
                    running.merge(lane, 1, Integer::sum);
                    return new Running(next, lane, slot);
                }
            }
            return null;
        } finally {
            lock.unlock();
        }
    }

    private StoreLink.@Nullable Slot slot(Route route, Lane lane) {
        ArchiveStore store = stores.store(lane.store);
        long bytes = Objects.requireNonNull(waiting.get(route)).peek().piece.bytes();
        return store == null || bytes > MAX_EXTRA_BYTES
                ? null
                : store.links()
                        .down()
                        .tryTake(2 * (bytes == 0 ? ArchiveStore.PART_BYTES : bytes), lane.priority == Priority.PROGRAM);
    }

    private Lane lane(Route route) {
        return new Lane(route.stores.isEmpty() ? 0 : stores.best(route.stores).id(), route.priority);
    }

    /** Store and device belong to the programs first, but programs that never stop do not stop the requests. */
    private int places(Lane lane) {
        return switch (lane.priority) {
            case PROGRAM -> places.programs;
            case AHEAD -> places.requests;
            case REQUEST -> running.getOrDefault(new Lane(lane.store, Priority.PROGRAM), 0) > 0 ? 1 : places.requests;
        };
    }

    /** Requests that wait for stores which are all down would keep those of the same user from being read. */
    private List<Queued> evict() {
        lock.lock();
        try {
            List<Queued> evicted = new ArrayList<>();
            for (Route route : List.copyOf(waiting.keySet())) {
                if (route.priority != Priority.PROGRAM
                        && route.stores.stream()
                                .allMatch(store -> stores.stalledNanos(store) > 0 && stores.isDown(store))) {
                    for (Turns<Queued> pieces = Objects.requireNonNull(waiting.remove(route)); !pieces.isEmpty(); ) {
                        evicted.add(pieces.next());
                    }
                }
            }
            return evicted;
        } finally {
            lock.unlock();
        }
    }

    private void run(Running now) {
        Queued queued = now.queued;
        List<OfflineFile> files = queued.piece.files;
        StageJob job = queued.piece.job;
        try {
            if (job == null) {
                measure(now, runBatch(queued));
                return;
            }
            if (queued.first && queued.priority == Priority.AHEAD && recalled.putIfAbsent(job.ino(), job) != null) {
                // A program has come to it first.
                requested.remove(job.ino());
                return;
            }
            if (queued.first && queued.priority == Priority.PROGRAM) {
                queued.listener.starting(files.getFirst().ino(), queued.uid);
            }
            RecallResult result = (queued.priority == Priority.AHEAD ? aheadRecaller : recaller).slice(queued.piece);
            measure(now, result instanceof RecallResult.Staged && job.hasRead());
            if (result == null) {
                // A request goes on before the next one, so that each file is read in one go.
                enqueue(List.of(queued.next(queued.piece)), queued.priority != Priority.PROGRAM);
            } else {
                end(queued, files, toLane(queued, result));
            }
        } catch (FsException | IOException e) {
            end(queued, files, new RecallResult.Later(e));
        }
    }

    private static void measure(Running piece, boolean staged) {
        if (staged && piece.slot != null && piece.queued.piece.bytes() > 0) {
            piece.slot.moved(piece.queued.piece.bytes());
        }
    }

    /** The files that a batch leaves offline get jobs, which say what is wrong. Returns whether there are none. */
    private boolean runBatch(Queued queued) throws FsException {
        List<OfflineFile> files = queued.piece.files;
        List<OfflineFile> left =
                files.stream().anyMatch(file -> recaller.heldUp(file) != null) ? files : staging.small.stage(files);
        enqueue(left.stream().map(file -> queued.next(recaller.whole(file))).toList(), true);
        Set<Long> offline = left.stream().map(OfflineFile::ino).collect(Collectors.toSet());
        end(queued, files.stream().filter(file -> !offline.contains(file.ino())).toList(), new RecallResult.Staged());
        return left.isEmpty();
    }

    private RecallResult toLane(Queued queued, RecallResult result) throws IOException {
        OfflineFile file = queued.piece.files.getFirst();
        return result instanceof RecallResult.Unloaded(UnloadedException where)
                        && queued.priority == Priority.REQUEST
                        && loading.add(file, where, queued.listener.isAwaited(file.ino()))
                ? new RecallResult.InLane()
                : result;
    }

    private boolean awaitsRoom(Queued queued, OfflineFile file) {
        return staging.context().pressure().expectsRoom()
                && (queued.priority == Priority.PROGRAM || queued.listener.isAwaited(file.ino()));
    }

    private void end(Queued queued, List<OfflineFile> files, RecallResult result) {
        for (OfflineFile file : files) {
            switch (result) {
                case RecallResult.Later later
                when later.lacksRoom() && awaitsRoom(queued, file) -> lackingRoom.failed(file.ino());
                case RecallResult.Cold _, RecallResult.Unloaded _, RecallResult.Later _ ->
                    retries(queued.priority).failed(file.ino());
                default -> retries(queued.priority).succeeded(file.ino());
            }
            try {
                queued.listener.ended(file.ino(), queued.uid, result);
            } finally {
                if (queued.piece.job != null) {
                    recalled.remove(file.ino(), queued.piece.job);
                }
                if (queued.priority != Priority.PROGRAM) {
                    requested.remove(file.ino());
                }
            }
        }
    }
}

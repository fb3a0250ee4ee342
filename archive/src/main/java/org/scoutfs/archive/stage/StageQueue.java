package org.scoutfs.archive.stage;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentTroubles;
import org.scoutfs.archive.report.Tasks;
import org.scoutfs.archive.stage.RequestedStage.Piece;
import org.scoutfs.archive.stage.RequestedStage.Result;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.HostClock;

/**
 * Serves the stage requests of users, which are the marks of one index. One thread, and those of an executor that the
 * {@link Stager} does not use, so that no program waits behind a request.
 *
 * <p>Users take turns. Each has a cursor that passes through their entries again and again, a window at a time. A
 * window is staged in the order of the store. A file that cannot be staged now stays in the index for a later pass: so
 * the first pass orders all restores from cold storage, and gives all that is on tape to the {@link TapeRecalls}.
 */
public final class StageQueue {
    /** The windows of all users share so many entries. */
    private static final int ALL_ENTRIES = 32_768;

    private static final int MIN_WINDOW = 16;
    private static final int MAX_WINDOW = 4096;

    /** A turn has a piece for each thread, and more up to these limits. */
    private static final int TURN_PIECES = 64;

    private static final long TURN_BYTES = 64 << 20;

    /** A turn waits so long for the recalls of programs to end. */
    private static final long YIELD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long YIELD_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Between two passes, and more for each entry that was left. */
    private static final long PASS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long ENTRY_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long FIRST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Staging staging;
    private final HostClock clock;
    private final Stager readers;
    private final ExecutorService threads;
    private final int threadCount;
    private final BooleanSupplier serves;
    private final RequestedStage stage;
    private final TapeOrder tape;
    private final Backoff<Long> retries;
    private final Map<Long, User> users = new TreeMap<>();
    private long nextLogNanos;

    /** Whether a request was left because of a failure or a cold copy. */
    private boolean incomplete;

    private static final class User {
        final long uid;
        final Deque<Piece> pieces = new ArrayDeque<>();
        /** The files of {@link Staging#requested} that are this user's. */
        final Set<Long> claimed = new HashSet<>();

        Marked cursor;
        long notBeforeNanos;
        int passes;

        /** Entries of this pass, and those among them that have left the index. */
        long seen;

        long ended;

        User(long uid, long nowNanos) {
            this.uid = uid;
            this.cursor = Marked.first(IndexMark.Kind.STAGE, uid);
            this.notBeforeNanos = nowNanos;
        }
    }

    /** @param serves whether this agent is the one to serve; asked only while the index has entries */
    public StageQueue(
            Staging staging, Stager readers, ExecutorService threads, int threadCount, BooleanSupplier serves) {
        this(staging, readers, threads, threadCount, serves, new TapeOrder(staging.clock, _ -> false));
    }

    /** @param tape takes the files whose cartridges this agent can load */
    public StageQueue(
            Staging staging,
            Stager readers,
            ExecutorService threads,
            int threadCount,
            BooleanSupplier serves,
            TapeOrder tape) {
        this.tape = tape;
        this.staging = staging;
        this.clock = staging.clock;
        this.readers = readers;
        this.threads = threads;
        this.threadCount = threadCount;
        this.serves = serves;
        this.stage = new RequestedStage(staging);
        this.retries = new Backoff<>(clock, FIRST_RETRY_NANOS, MAX_RETRY_NANOS);
        this.nextLogNanos = clock.nanoTime();
    }

    /**
     * Gives each user one turn.
     *
     * @return whether there may be more to do at once
     */
    public boolean round() throws FsException, IOException, InterruptedException {
        return round(Integer.MAX_VALUE);
    }

    /**
     * Makes one pass through all requests that were committed.
     *
     * @return whether none had to be left or given up
     */
    public boolean drain() throws FsException, IOException, InterruptedException {
        VolumeIndexes indexes = staging.indexes();
        if (indexes != null) {
            indexes.refresh();
        }
        forget(Set.of());
        incomplete = false;
        while (round(1)) {
            // the next round
        }
        return !incomplete;
    }

    private boolean round(int maxPasses) throws FsException, IOException, InterruptedException {
        VolumeIndexes indexes = staging.indexes();
        Set<Long> present = new HashSet<>();
        boolean worked = false;
        for (long uid = 0; indexes != null && uid <= IndexMark.MAX_NUMBER; uid++) {
            List<Marked> first = indexes.marked(Marked.first(IndexMark.Kind.STAGE, uid), 1);
            if (first.isEmpty() || staging.stop.getAsBoolean() || !serves.getAsBoolean()) {
                break;
            }
            uid = first.getFirst().mark().high();
            present.add(uid);
            User user = users.computeIfAbsent(uid, number -> new User(number, clock.nanoTime()));
            try {
                worked |= user.passes < maxPasses && turn(indexes, user);
            } catch (FsException | IOException e) {
                // it goes on behind its window, and finds the rest in the next pass
                user.pieces.clear();
                release(user, List.copyOf(user.claimed));
                throw e;
            }
        }
        forget(present);
        return worked;
    }

    private void forget(Set<Long> except) {
        for (User user : List.copyOf(users.values())) {
            if (!except.contains(user.uid)) {
                release(user, List.copyOf(user.claimed));
                users.remove(user.uid);
            }
        }
    }

    private void release(User user, List<Long> inos) {
        inos.stream().filter(user.claimed::remove).forEach(staging.requested::remove);
    }

    private boolean turn(VolumeIndexes indexes, User user) throws FsException, IOException, InterruptedException {
        Turn turn = new Turn(user);
        if (user.pieces.isEmpty() && (clock.nanoTime() - user.notBeforeNanos < 0 || !readWindow(indexes, turn))) {
            return false;
        }
        List<Piece> pieces = take(turn);
        if (!pieces.isEmpty()) {
            yieldToReaders();
            run(pieces, turn);
        }
        Set<Long> stay = new RequestMarks(staging.volume, indexes).end(turn.ended, turn.failures);
        for (long ino : turn.ended) {
            if (stay.contains(ino)) {
                turn.later(ino);
            } else {
                retries.succeeded(ino);
                user.ended++;
            }
        }
        release(user, List.copyOf(turn.ended));
        turn.report();
        return true;
    }

    /** @return false if the pass is over */
    private boolean readWindow(VolumeIndexes indexes, Turn turn) throws FsException, IOException {
        User user = turn.user;
        int window = Math.clamp(ALL_ENTRIES / users.size(), MIN_WINDOW, MAX_WINDOW);
        List<Marked> entries = indexes.marked(user.cursor, window).stream()
                .filter(entry -> entry.mark().high() == user.uid)
                .toList();
        if (entries.isEmpty()) {
            endPass(indexes, user);
            return false;
        }
        user.cursor = entries.getLast().next();
        user.seen += entries.size();
        Set<Long> due = new LinkedHashSet<>();
        Set<Long> waitedFor = new HashSet<>();
        for (Marked entry : entries) {
            boolean program = entry.mark().low() == TapeRequests.PROGRAM;
            if (program) {
                waitedFor.add(entry.ino());
            }
            if (!tape.has(entry.ino(), program) && !retries.isPaused(entry.ino())) {
                due.add(entry.ino());
            }
        }
        List<OfflineFile> files = new ArrayList<>();
        for (FileFacts facts : indexes.facts(List.copyOf(due), false, turn::unreadable)) {
            if (facts.marks(IndexMark.Kind.STAGE).isEmpty()) {
                continue;
            }
            due.remove(facts.ino());
            if (OfflineFile.isOffline(facts)) {
                OfflineFile file = staging.offline(facts);
                if (!file.simple() || !file.isOnlyOnTape() || !tape.add(file, null, waitedFor.contains(file.ino()))) {
                    files.add(file);
                }
            } else {
                turn.ended.add(facts.ino());
            }
        }
        // stale, or an attribute of another program in the same index
        due.forEach(retries::failed);
        SmallStaging.Plan plan = staging.small.plan(files);
        plan.batches().forEach(batch -> user.pieces.add(new Piece(batch, null)));
        plan.singles().forEach(file -> user.pieces.add(stage.single(file)));
        return true;
    }

    private void endPass(VolumeIndexes indexes, User user) throws FsException {
        boolean changed = user.ended > 0;
        user.notBeforeNanos = clock.nanoTime() + PASS_NANOS + Math.max(0, user.seen - user.ended) * ENTRY_NANOS;
        user.cursor = Marked.first(IndexMark.Kind.STAGE, user.uid);
        user.passes++;
        user.seen = 0;
        user.ended = 0;
        if (changed) {
            indexes.refresh();
        }
    }

    private List<Piece> take(Turn turn) {
        List<Piece> pieces = new ArrayList<>();
        long bytes = 0;
        while (!turn.user.pieces.isEmpty()
                && (pieces.size() < threadCount || pieces.size() < TURN_PIECES && bytes < TURN_BYTES)) {
            Piece next = turn.user.pieces.remove();
            Piece piece = new Piece(
                    next.files().stream().filter(file -> claim(file, turn)).toList(), next.job());
            if (!piece.files().isEmpty()) {
                pieces.add(piece);
                bytes += piece.bytes();
            }
        }
        return pieces;
    }

    private boolean claim(OfflineFile file, Turn turn) {
        long ino = file.ino();
        if (stage.isHeldUp(file)) {
            turn.later(ino);
            return false;
        }
        if (readers.isRecalling(ino) || !turn.user.claimed.contains(ino) && !staging.requested.add(ino)) {
            // a program or another user has it staged just now
            release(turn.user, List.of(ino));
            return false;
        }
        turn.user.claimed.add(ino);
        return true;
    }

    /** Store and device are theirs first, but programs that never stop do not stop the queue. */
    private void yieldToReaders() throws InterruptedException {
        long start = clock.nanoTime();
        while (!readers.isIdle() && clock.nanoTime() - start < YIELD_NANOS) {
            clock.sleep(YIELD_POLL_NANOS);
        }
    }

    private void run(List<Piece> pieces, Turn turn) throws FsException, IOException, InterruptedException {
        List<Future<Result>> running = new ArrayList<>();
        try {
            for (Piece piece : pieces) {
                running.add(threads.submit(() -> stage.run(piece)));
            }
        } catch (RejectedExecutionException e) {
            // the agent is ending
            return;
        }
        List<Piece> left = new ArrayList<>();
        for (int i = 0; i < pieces.size(); i++) {
            left.addAll(turn.note(pieces.get(i), Tasks.await(running.get(i))));
        }
        left.reversed().forEach(turn.user.pieces::addFirst);
    }

    /** What becomes of files in one turn of a user. */
    private final class Turn {
        final User user;
        /** Online, gone or given up, as far as is known. */
        final Set<Long> ended = new LinkedHashSet<>();

        final Map<Long, FailureMark> failures = new LinkedHashMap<>();
        final Map<Long, String> problems = new LinkedHashMap<>();

        Turn(User user) {
            this.user = user;
        }

        /** @return the work that is left of the piece */
        List<Piece> note(Piece piece, Result result) throws IOException {
            long ino = piece.files().getFirst().ino();
            switch (result) {
                case Result.Staged(List<Piece> left) -> {
                    piece.files().forEach(file -> ended.add(file.ino()));
                    left.forEach(rest -> ended.remove(rest.files().getFirst().ino()));
                    return left;
                }
                case Result.Later later -> {
                    later(ino);
                    if (later.problem() != null) {
                        problems.put(ino, later.problem());
                    }
                }
                case Result.OnTape next -> {
                    if (tape.add(piece.files().getFirst(), next, false)) {
                        release(user, List.of(ino));
                    } else {
                        later(ino);
                    }
                }
                case Result.Failed(FailureMark why) -> {
                    incomplete = true;
                    failures.put(ino, why);
                    ended.add(ino);
                }
            }
            return List.of();
        }

        void later(long ino) {
            incomplete = true;
            retries.failed(ino);
            release(user, List.of(ino));
        }

        void unreadable(long ino, FsException why) {
            incomplete = true;
            problems.put(ino, Failures.line(why));
        }

        void report() {
            staging.log.count(AgentCount.STAGES_PUT_OFF, problems.size());
            if (!problems.isEmpty() && clock.nanoTime() - nextLogNanos >= 0) {
                nextLogNanos = clock.nanoTime() + LOG_NANOS;
                Map.Entry<Long, String> first = problems.entrySet().iterator().next();
                staging.log.problem("a request of user " + user.uid + " stays in the queue: "
                        + AgentTroubles.summary(
                                staging.volume.name(first.getKey()) + ": " + first.getValue(),
                                problems.size(),
                                "file"));
            }
        }
    }
}

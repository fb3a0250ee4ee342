package org.scoutfs.archive.space;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentTroubles;
import org.scoutfs.archive.hosts.Job;
import org.scoutfs.archive.hosts.SharedQueue;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.rules.RuledFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.archive.volume.VolumeIndexes.Marked;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.HostClock;

/**
 * Reads the stage requests of users, which are marks in one index, and gives their files to the {@link RecallQueue}.
 * Not thread-safe.
 *
 * <p>Each user has a cursor that passes through that user's entries repeatedly, a window at a time. A file that cannot
 * be staged now stays in the index for a later pass. So the first pass orders all restores from cold storage, and hands
 * all files on tape to their lane. The agents of other hosts take over part of a backlog.
 */
public final class RequestedRecalls {
    /** The number of stage requests that are read from the index at a time, for all users together. */
    private static final int ALL_ENTRIES = 32_768;

    private static final int MIN_WINDOW = 16;
    private static final int MAX_WINDOW = 4096;

    /**
     * More of a user's requests are read from the index when no more than this number of the user's files or batches
     * wait in the queue.
     */
    private static final int LOW_PIECES = 4;

    /**
     * The pause between two passes through a user's requests. It grows by {@code ENTRY_NANOS} for each request that was
     * left.
     */
    private static final long PASS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long ENTRY_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    /** The longest time that a round waits for results, before it looks for new requests. */
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * How long the request for a staged file may stay while other files are being staged. Ending it takes two commits,
     * for which those files wait.
     */
    private static final long END_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RecallQueue queue;
    private final Staging staging;
    private final HostClock clock;
    private final BooleanSupplier serves;
    private final Map<Long, User> users = new TreeMap<>();

    /**
     * The files that are being worked on and whose results are not processed yet. The value is true if a program waits
     * for the file.
     */
    private final Map<Long, Boolean> given = new ConcurrentHashMap<>();

    /**
     * The files that wait for the {@link RecallQueue} or for a mover, in one line per user. {@code lines} has the users
     * with such files.
     */
    private final SharedQueue<OfflineFile> waiting;

    private final Set<Integer> lines = new TreeSet<>(Integer::compareUnsigned);
    private final Queue<Ended> ended = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inQueue = new AtomicInteger();
    private final RecallQueue.Listener listener = new Results();
    /** The results of the files whose requests have to be ended with a call of their own, by {@code endNanos}. */
    private final List<Ended> unended = new ArrayList<>();

    private long endNanos;

    /** Whether requests have ended that the index may still show. */
    private boolean indexIsStale;

    private long nextLogNanos;

    /** Whether any request was left unfinished because of a failure or a cold copy. */
    private boolean incomplete;

    /** Whether requests are passed through only once. Each file must then be seen online after a commit. */
    private boolean draining;

    private record Ended(long ino, int uid, RecallResult result) {}

    private static final class User {
        final long uid;
        Marked cursor;
        long notBeforeNanos;
        int passes;

        /**
         * The number of the user's stage requests seen in this pass through the index. {@code taken} counts those that
         * were queued or have ended.
         */
        long seen;

        long taken;

        User(long uid, long nowNanos) {
            this.uid = uid;
            this.cursor = Marked.first(IndexMark.Kind.STAGE, uid);
            this.notBeforeNanos = nowNanos;
        }
    }

    private final class Results implements RecallQueue.Listener {
        @Override
        public boolean isAwaited(long ino) {
            return given.getOrDefault(ino, false);
        }

        @Override
        public void ended(long ino, int uid, RecallResult result) {
            ended.add(new Ended(ino, uid, result));
            inQueue.decrementAndGet();
        }
    }

    /**
     * Creates the reader of requests.
     *
     * @param serves whether this agent is the one that serves requests; it is asked only while there is work
     */
    public RequestedRecalls(RecallQueue queue, BooleanSupplier serves) {
        this.queue = queue;
        this.staging = queue.staging();
        this.clock = staging.clock;
        this.serves = serves;
        this.waiting =
                new SharedQueue<>(staging.context(), Job.STAGE, new BatchRecalls.Items(staging, listener::isAwaited));
        this.nextLogNanos = clock.nanoTime();
    }

    /**
     * Gives each user one turn, waits a moment for results, and ends the requests that are done.
     *
     * @return whether there may be more to do at once
     */
    public boolean round() throws FsException, InterruptedException {
        draining = false;
        staging.lost.review();
        return serve();
    }

    /**
     * Makes one pass through all committed requests.
     *
     * @return whether all were served, and none was postponed or has failed
     */
    public boolean drain() throws FsException, InterruptedException {
        staging.indexes().refresh();
        users.clear();
        incomplete = false;
        draining = true;
        while (serve() && !staging.stop.getAsBoolean()) {
            // The next round follows at once.
        }
        return !incomplete;
    }

    private boolean serve() throws FsException, InterruptedException {
        VolumeIndexes indexes = staging.indexes();
        Set<Long> present = new HashSet<>();
        List<User> reading = new ArrayList<>();
        for (long uid = 0; uid <= IndexMark.MAX_NUMBER; uid++) {
            uid = nextUser(indexes, uid);
            if (uid < 0 || staging.stop.getAsBoolean() || !serves.getAsBoolean()) {
                break;
            }
            present.add(uid);
            User user = users.computeIfAbsent(uid, number -> new User(number, clock.nanoTime()));
            boolean due = (!draining || user.passes == 0) && clock.nanoTime() - user.notBeforeNanos >= 0;
            if (due && (!needsWindow(user) || readWindow(indexes, user))) {
                reading.add(user);
            } else if (due && nextUser(indexes, uid) != uid) {
                // The pass has left no request, so the next one needs no pause.
                present.remove(uid);
            }
        }
        users.keySet().retainAll(present);
        waiting.share();
        gather(reading);
        takeResults();
        if (inQueue.get() == 0 || !unended.isEmpty() && clock.nanoTime() - endNanos >= 0) {
            endRequests(indexes);
        }
        return !reading.isEmpty() || !given.isEmpty();
    }

    /**
     * Returns the first user from {@code uid} on who has requests, or whose pass has not ended; -1 if there is none. A
     * search among the requests of a pass would read all that have ended again, after each commit.
     */
    private long nextUser(VolumeIndexes indexes, long uid) throws FsException {
        long inPass = users.values().stream()
                .filter(user -> user.uid >= uid && user.seen > 0)
                .mapToLong(user -> user.uid)
                .min()
                .orElse(-1);
        Marked from = Marked.first(IndexMark.Kind.STAGE, uid);
        List<Marked> first =
                inPass < 0 ? indexes.marked(from, 1) : inPass == uid ? List.of() : indexes.markedBelow(from, inPass, 1);
        return first.isEmpty() ? inPass : first.getFirst().mark().high();
    }

    /**
     * Keeps the {@link RecallQueue} filled for a moment, or until more requests of one of the given users have to be
     * read from the index.
     */
    private void gather(List<User> reading) throws InterruptedException {
        long end = clock.nanoTime() + GATHER_NANOS;
        BooleanSupplier needsFiles = () -> lines.stream().anyMatch(this::isLow);
        do {
            takeReturned();
            fillQueue();
            queue.await(
                    end - clock.nanoTime(),
                    () -> inQueue.get() == 0
                            || needsFiles.getAsBoolean()
                            || reading.stream().anyMatch(this::needsWindow));
        } while (needsFiles.getAsBoolean() && end - clock.nanoTime() > 0);
        if (inQueue.get() == 0 && ended.isEmpty() && reading.isEmpty()) {
            waiting.awaitReturned();
        }
    }

    private void takeReturned() {
        for (SharedQueue.Returned<OfflineFile> one : waiting.takeReturned()) {
            if (one.done()) {
                // Note the use here, because the mover's own note arrives only seconds later, through the stores.
                staging.stores
                        .all()
                        .forEach(store -> store.uses()
                                .add(one.file().ino(), staging.context().nowSeconds()));
                ended.add(new Ended(one.file().ino(), one.line(), new RecallResult.Staged()));
            } else {
                waiting.addLocal(one.line(), one.file());
                lines.add(one.line());
            }
        }
    }

    private void fillQueue() {
        for (int uid : lines) {
            while (isLow(uid) && !waiting.isEmpty(uid)) {
                List<OfflineFile> files = waiting.take(uid, Integer.MAX_VALUE);
                inQueue.addAndGet(files.size());
                queue.request(files, uid, listener);
            }
        }
        lines.removeIf(waiting::isEmpty);
        queue.poll();
    }

    private boolean isLow(int uid) {
        return queue.waiting(uid, RecallQueue.Priority.REQUEST) <= LOW_PIECES;
    }

    private boolean needsWindow(User user) {
        return isLow((int) user.uid) && waiting.isEmpty((int) user.uid) || waiting.wantsMore();
    }

    /**
     * Reads a user's next stage requests from the index. Returns false if the pass through that user's requests has
     * ended.
     */
    private boolean readWindow(VolumeIndexes indexes, User user) throws FsException {
        if (user.seen == 0) {
            refreshIndex(indexes);
        }
        int window = Math.clamp(ALL_ENTRIES / users.size(), MIN_WINDOW, MAX_WINDOW);
        List<Marked> entries = indexes.marked(user.cursor, window).stream()
                .filter(entry -> entry.mark().high() == user.uid)
                .toList();
        if (entries.isEmpty()) {
            user.notBeforeNanos = clock.nanoTime() + PASS_NANOS + Math.max(0, user.seen - user.taken) * ENTRY_NANOS;
            user.cursor = Marked.first(IndexMark.Kind.STAGE, user.uid);
            user.passes++;
            user.seen = 0;
            user.taken = 0;
            return false;
        }
        user.cursor = entries.getLast().next();
        user.seen += entries.size();
        Map<Long, Boolean> due = new LinkedHashMap<>();
        for (Marked entry : entries) {
            boolean awaited = entry.mark().low() == LoadRequests.PROGRAM;
            if (queue.takesRequest(entry.ino(), awaited) && !given.containsKey(entry.ino())) {
                due.merge(entry.ino(), awaited, Boolean::logicalOr);
            }
        }
        request(user, due);
        return true;
    }

    private void request(User user, Map<Long, Boolean> due) throws FsException {
        int uid = (int) user.uid;
        List<OfflineFile> files = new ArrayList<>();
        VolumeIndexes.Failed unreadable = (ino, why) -> ended.add(new Ended(ino, uid, new RecallResult.Later(why)));
        RuleBook book = staging.files().book();
        for (RuledFile ruled : book.find(List.copyOf(due.keySet()), unreadable).inodes()) {
            FileFacts facts = ruled.facts();
            if (facts.marks(IndexMark.Kind.STAGE).isEmpty()) {
                continue;
            }
            user.taken++;
            given.put(facts.ino(), Objects.requireNonNull(due.remove(facts.ino())));
            if (OfflineFile.isOffline(facts)) {
                files.add(staging.offline(facts));
                if (files.getLast().simple() && !draining) {
                    staging.marks.plan(ruled);
                }
            } else {
                ended.add(new Ended(facts.ino(), uid, new RecallResult.Staged()));
            }
        }
        // Postpone the remaining index entries: they are stale, or are attributes of another program in the same index.
        due.keySet().forEach(queue::postponeRequest);
        files.sort(OfflineFile.STORE_ORDER);
        files.forEach(file -> waiting.add(uid, file));
        lines.add(uid);
    }

    private void takeResults() {
        for (Ended next = ended.poll(); next != null; next = ended.poll()) {
            if (staging.marks.forget(next.ino)) {
                indexIsStale = true;
                given.remove(next.ino);
            } else {
                if (!canWait(next)) {
                    endNanos = clock.nanoTime();
                } else if (unended.isEmpty()) {
                    endNanos = clock.nanoTime() + END_NANOS;
                }
                unended.add(next);
            }
        }
    }

    /**
     * Whether a request may end later. It keeps its file from being released, and the command of another user may
     * already have returned.
     */
    private boolean canWait(Ended file) {
        return file.result instanceof RecallResult.Staged
                && !listener.isAwaited(file.ino)
                && users.size() == 1
                && !staging.context().pressure().isDemanded();
    }

    /**
     * Ends the requests of the files that are online or have failed for good. The other requests stay for a later pass.
     */
    private void endRequests(VolumeIndexes indexes) throws FsException {
        List<Ended> results = List.copyOf(unended);
        unended.clear();
        results.forEach(file -> given.remove(file.ino));
        Set<Long> over = new LinkedHashSet<>();
        Map<Long, FailureMark> failures = new LinkedHashMap<>();
        for (Ended file : results) {
            switch (file.result) {
                case RecallResult.Staged _, RecallResult.Changed _ -> over.add(file.ino);
                case RecallResult.Failed failed -> {
                    staging.reportFailed(file.ino, failed);
                    failures.put(file.ino, failed.mark());
                    over.add(file.ino);
                    incomplete = true;
                }
                case RecallResult.Cold _, RecallResult.Unloaded _, RecallResult.Later _ -> incomplete = true;
                case RecallResult.InLane _ -> {}
            }
        }
        report(results);
        Set<Long> stay = staging.endRequests(over, failures);
        stay.forEach(queue::postponeRequest);
        incomplete |= !stay.isEmpty();
        indexIsStale |= !over.isEmpty();
        if (given.isEmpty()) {
            refreshIndex(indexes);
        }
    }

    /** Commits the ends of requests, so that the next pass does not read their files again. */
    private void refreshIndex(VolumeIndexes indexes) throws FsException {
        if (indexIsStale) {
            indexes.refresh();
            indexIsStale = false;
        }
    }

    private void report(List<Ended> results) {
        List<Ended> problems = results.stream()
                .filter(file -> file.result instanceof RecallResult.Later later && later.why() != null)
                .toList();
        staging.log.count(AgentCount.STAGES_PUT_OFF, problems.size());
        if (!problems.isEmpty() && clock.nanoTime() - nextLogNanos >= 0) {
            nextLogNanos = clock.nanoTime() + LOG_NANOS;
            Ended first = problems.getFirst();
            String what = staging.volume.name(first.ino) + ": " + ((RecallResult.Later) first.result).problem();
            staging.log.problem("a request of user " + Integer.toUnsignedString(first.uid) + " stays in the queue: "
                    + AgentTroubles.summary(what, problems.size(), "file"));
        }
    }
}

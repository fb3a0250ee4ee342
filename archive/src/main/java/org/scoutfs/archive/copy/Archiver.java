package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.copy.Result.Outcome;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Follows the index of changed contents and archives the files that it finds. One thread calls {@link #pass}; the
 * copies run on the threads of an executor.
 *
 * <p>The saved position moves past a file only when the file's record is durable, or the file is gone, is empty, has
 * changed again (and so appears again later in the index), or is listed in the position for a retry. So a crash at any
 * moment loses nothing. It repeats at most two minutes of checks, and two packs of small files or one batch on tape.
 *
 * <p>When it meets released files that the store lacks, or records that need a check, it leaves the index up to that
 * moment to its {@link OldWork}, and goes on with the new changes.
 */
public final class Archiver implements AutoCloseable {
    /** The delay before a file is checked again that has changed while it was being copied. */
    private static final long CHANGED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * A pass starts no new batch after this time, so that the store's other work gets its turn even if changes keep
     * coming.
     */
    private static final long PASS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long HURRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Reading the index pauses while the writer has this number of files. Each takes a few hundred bytes of memory. */
    private static final int MAX_IN_WRITER = 400_000;

    /** The maximum number of index batches that are read at once for a writer that shares its work with other hosts. */
    private static final int MAX_BATCHES = 32;

    private final Volume volume;
    private final ArchiveStore store;
    private final History history;
    private final Staging staging;
    private final CopyOptions options;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final Settling settling;
    private final FileResults files;
    private final CopyPlanner planner;
    private final DueFiles rules;
    private final StoreWriter writer;
    private final Records records;
    private final PendingFiles pending;
    private final SafePositions positions = new SafePositions();

    /** The files that the catalog has found without a copy, and that the next pass checks. */
    private final Queue<Long> hints = new ConcurrentLinkedQueue<>();

    /**
     * The archiver's progress in the index of changes. If it is null, the next pass continues from the saved position.
     */
    private @Nullable Cursor cursor;

    private volatile boolean behind;
    private boolean idle;

    /** Whether the work that the last pass has left is for files on the data device. */
    private volatile boolean behindOnDisk;

    /** The files in the writer that can be released when they have their copies. */
    private final Set<Long> releasable = ConcurrentHashMap.newKeySet();

    /**
     * Whether programs waited for space at the last pass. {@code hurriedNanos} is when the pending files were last made
     * due for that reason.
     */
    private boolean urgent;

    private long hurriedNanos;

    /** The archiver's progress in the index. It is ahead of the saved position while a pack is incomplete. */
    private static final class Cursor {
        final ChangeIndex index;
        final SkippedFiles skipped;
        final OldWork old;

        /** The last entry of the last complete batch. */
        SeqEntry done;

        /** The seq of the last entry of the batch that is in progress. */
        long begunSeq;

        Cursor(Volume volume, HostClock clock, StorePosition from, OldWork old) {
            StorePosition.Lead lead = from.lead();
            this.old = old;
            done = lead == null ? new SeqEntry(from.seq(), from.ino()) : new SeqEntry(lead.seq(), lead.ino());
            index = new ChangeIndex(volume, ChangeIndex.after(done.seq(), done.ino()));
            skipped = new SkippedFiles(volume, clock, from.skipped());
            begunSeq = done.seq();
        }

        /**
         * Leaves all changes up to a seq to the old work. The latest of them count as new too, unless they are
         * released.
         */
        void skipTo(long seq) throws FsException {
            long recent = old.recentSeq(done.seq(), seq);
            old.takeRange(done, seq);
            done = recent > done.seq() ? new SeqEntry(recent, -1) : done;
            begunSeq = done.seq();
            index.rewind(ChangeIndex.after(done.seq(), done.ino()));
        }
    }

    /** Makes the archiver of a store in a directory or a bucket. */
    public Archiver(
            Staging staging, ArchiveStore store, History history, CopyOptions options, ExecutorService threads) {
        this(staging, store, history, options, threads, () -> {});
    }

    /**
     * Creates the archiver of a store in a directory or a bucket.
     *
     * @param wake is called when a pass has become {@linkplain #isDue due}
     */
    public Archiver(
            Staging staging,
            ArchiveStore store,
            History history,
            CopyOptions options,
            ExecutorService threads,
            Runnable wake) {
        this(
                staging,
                store,
                history,
                options,
                threads,
                files -> new ObjectsWriter(staging, store, files, threads, options.copies(), wake));
    }

    /**
     * Creates an archiver with the writer that {@code writers} makes.
     *
     * @param staging stages offline files; its context says when copies must stop
     */
    public Archiver(
            Staging staging,
            ArchiveStore store,
            History history,
            CopyOptions options,
            ExecutorService threads,
            StoreWriter.Factory writers) {
        this.volume = staging.volume();
        this.store = store;
        this.history = history;
        this.staging = staging;
        this.options = options;
        this.clock = staging.clock();
        this.log = staging.log();
        this.stop = staging.context().stop();
        this.settling = new Settling(options, clock, store.layout().needsDrives());
        this.files = new FileResults(staging, store);
        this.records = new Records(staging.context(), store, files, threads);
        this.planner = new CopyPlanner(staging, store, files, settling, records);
        this.rules = new DueFiles(staging.files(), store, clock);
        this.writer = writers.make(files);
        this.pending = new PendingFiles(clock);
    }

    /**
     * Makes the next pass check the given files. This is needed because the index hides a file with a change in an open
     * transaction, and so never shows a file that is written all the time. Thread-safe.
     */
    public void hint(Collection<Long> inos) {
        if (hints.isEmpty()) {
            hints.addAll(inos);
        }
    }

    /** Creates the {@link BusyNames} for the catalog of this archiver's store. */
    public BusyNames busyNames(BooleanSupplier stopCopies) {
        return new BusyNames(staging, store, settling, options.once(), stopCopies);
    }

    /**
     * Archives the files that have changed and settled, and those whose retry is due.
     *
     * @param flush whether to complete the open pack, so that small files get their records now although it has room
     *     and time left
     * @return the number of files that have failed and will be retried
     * @throws FsException if the volume does not answer
     * @throws IOException if the store does not answer
     */
    public long pass(boolean flush) throws FsException, IOException, InterruptedException {
        boolean done = false;
        try {
            Cursor at = cursor == null ? resume() : cursor;
            long start = clock.nanoTime();
            expeditePending();
            idle = true;
            boolean more;
            boolean first = true;
            do {
                collect();
                if (positions.size() >= MAX_IN_WRITER) {
                    more = options.once() && writer.await();
                    save(at);
                    continue;
                }
                archive(due());
                more = rescan(at);
                more |= nextBatch(at);
                if (!at.old.hasQueue() && (first || rules.isInRound())) {
                    at.old.add(rules.due(options.once()));
                    first = false;
                }
                behindOnDisk = more || at.old.makesRoom();
                more = more || nextOld(at) || !at.old.hasQueue() && (first || rules.isInRound());
                save(at);
            } while (more && !stop.getAsBoolean() && (options.once() || clock.nanoTime() - start < PASS_NANOS));
            behind = more;
            if (options.once()) {
                awaitWriter(at);
                archive(due());
                awaitWriter(at);
            } else if (flush) {
                writer.flush();
            } else if (!more) {
                writer.caughtUp();
            }
            collect();
            save(at);
            done = true;
            StorePosition.Skipped skipped = at.skipped.range();
            return pending.failed() + (skipped == null ? 0 : skipped.files());
        } finally {
            if (!done) {
                close();
            }
        }
    }

    /** Whether the last pass has found no change in the index. */
    public boolean isIdle() {
        return idle;
    }

    /** Whether the last pass ended before it reached the end of the index, so that the next pass is due at once. */
    public boolean isBehind() {
        return behind && cursor != null;
    }

    /**
     * Whether a large copy or a full pack has ended, or other hosts have handed back files that they had taken over to
     * copy, so that a pass has to process them. Thread-safe.
     */
    public boolean isDue() {
        return writer.isDue();
    }

    /**
     * Whether the archiver is copying files that can be released afterwards, or has changes left to check. Thread-safe.
     */
    public boolean isMakingRoom() {
        return behind && behindOnDisk || !releasable.isEmpty();
    }

    /**
     * Rechecks pending files early while programs wait for space. Pins end and stores come back, so a file that had to
     * settle a moment ago may be needed now.
     */
    private void expeditePending() {
        boolean before = urgent;
        urgent = staging.context().pressure().isUrgent();
        if (urgent && (!before || clock.nanoTime() - hurriedNanos >= HURRY_NANOS)) {
            hurriedNanos = clock.nanoTime();
            pending.expedite();
        }
    }

    private Cursor resume() throws IOException {
        StorePosition saved = history.position();
        saved.again().stream().filter(ino -> !pending.contains(ino)).forEach(ino -> pending.retryIn(ino, 0));
        Cursor at = new Cursor(volume, clock, saved, new OldWork(staging, store, history.checksSeq(), saved));
        cursor = at;
        return at;
    }

    /** Sets the records of the files that the writer has confirmed, without starting new copies. */
    public void recordConfirmed() throws FsException, IOException, InterruptedException {
        // A pass that has failed leaves the batch with the writer.
        Cursor _ = cursor == null ? resume() : cursor;
        collect();
    }

    /** Discards what the writer has only in memory. The next pass continues from the saved position. */
    @Override
    public void close() throws IOException {
        cursor = null;
        try {
            writer.close();
        } finally {
            positions.reset(writer);
            records.retainFilesOf(writer);
            releasable.removeIf(ino -> !writer.contains(ino));
        }
    }

    private List<Long> due() {
        Set<Long> inos = new LinkedHashSet<>(pending.due());
        for (Long ino = hints.poll(); ino != null; ino = hints.poll()) {
            if (!pending.contains(ino)) {
                inos.add(ino);
            }
        }
        return List.copyOf(inos);
    }

    /** Processes the next batch of the index of changes. Returns false if there was none. */
    private boolean nextBatch(Cursor at) throws FsException, IOException, InterruptedException {
        List<SeqEntry> batch = at.index.next();
        if (batch.isEmpty()) {
            return false;
        }
        idle = false;
        for (int count = 1; !batch.isEmpty(); count++) {
            add(at, batch);
            batch = count < MAX_BATCHES && writer.wantsMore() ? at.index.next() : List.of();
        }
        collect();
        return true;
    }

    private void add(Cursor at, List<SeqEntry> batch) throws FsException, IOException {
        at.begunSeq = batch.getLast().seq();
        CopyPlanner.Plan plan =
                !at.old.hasRange() && at.old.checks(batch.getFirst().seq())
                        ? null
                        : plan(batch.stream().map(SeqEntry::ino).toList());
        Set<Long> old = new HashSet<>();
        if (plan != null) {
            plan.due().stream()
                    .filter(file -> file.elsewhere() && !file.avoidsDevice())
                    .forEach(file -> old.add(file.ino()));
        }
        if (plan == null || !old.isEmpty() && !at.old.hasRange()) {
            if (plan != null) {
                plan.due().forEach(file -> records.forget(file.ino()));
            }
            at.skipTo(Math.max(at.begunSeq, volume.stableSeq()));
            return;
        }
        batch.stream().filter(entry -> !at.old.covers(entry.seq())).forEach(entry -> old.remove(entry.ino()));
        old.forEach(records::forget);
        plan.due().removeIf(file -> old.contains(file.ino()));
        plan.releasable().removeIf(old::contains);
        add(plan);
        at.done = batch.getLast();
    }

    /**
     * Copies the next portion of the old work, unless new files would have to wait for it. Returns whether the pass
     * should go on.
     */
    private boolean nextOld(Cursor at) throws FsException, IOException, InterruptedException {
        if (!at.old.isLeft()) {
            return false;
        }
        if (writer.hasBacklog() || urgent && !releasable.isEmpty() && !at.old.makesRoom()) {
            if (options.once()) {
                boolean _ = writer.await();
            }
            return options.once();
        }
        long start = clock.nanoTime();
        OldWork.Portion portion = at.old.next();
        add(portion.inos().stream().filter(ino -> !pending.hasFailed(ino)).toList());
        for (int count = 1; count < MAX_BATCHES && at.old.hasQueue() && writer.wantsMore(); count++) {
            add(at.old.next().inos().stream()
                    .filter(ino -> !pending.hasFailed(ino))
                    .toList());
        }
        collect();
        at.old.took(portion, clock.nanoTime() - start);
        return true;
    }

    /**
     * Retries the next batch of the failed files that did not fit into the retry list, if their rescan is due. Returns
     * whether the rescan continues.
     */
    private boolean rescan(Cursor at) throws FsException, IOException, InterruptedException {
        if (!at.skipped.isDue()) {
            return false;
        }
        List<Long> inos = at.skipped.next();
        if (inos.isEmpty()) {
            writer.flush();
            collect();
            at.skipped.endRescan();
        } else {
            archive(inos.stream().filter(ino -> !pending.contains(ino)).toList());
        }
        return !inos.isEmpty();
    }

    private void archive(List<Long> inos) throws FsException, IOException, InterruptedException {
        add(inos);
        collect();
    }

    private void add(List<Long> inos) throws FsException, IOException {
        add(plan(inos));
    }

    private CopyPlanner.Plan plan(List<Long> inos) throws FsException, IOException {
        // Files that the writer already has are not planned again: their change is noticed when the record is set.
        writer.changed(inos.stream().filter(writer::contains).toList());
        return planner.plan(
                inos.stream().distinct().filter(ino -> !writer.contains(ino)).toList());
    }

    private void add(CopyPlanner.Plan plan) throws FsException, IOException {
        plan.decided().forEach(file -> handleResult(file.ino(), file.result()));
        plan.due().forEach(file -> positions.hold(file.ino()));
        // A file that keeps failing does not count as making room, or programs would wait for ever.
        plan.releasable().stream().filter(ino -> !pending.hasFailed(ino)).forEach(releasable::add);
        writer.add(plan.due());
    }

    /** Takes all results that the writer has ready, and sets the records of the files that it has written. */
    private void collect() throws FsException, IOException, InterruptedException {
        for (List<StoreWriter.Done> some = writer.confirmed(); !some.isEmpty(); some = writer.confirmed()) {
            List<Result.Written> written = new ArrayList<>();
            for (StoreWriter.Done file : some) {
                if (file.result().written() != null) {
                    written.add(file.result().written());
                } else {
                    handleResult(file.ino(), file.result());
                }
            }
            if (!written.isEmpty()) {
                records.set(written).forEach(file -> handleResult(file.ino(), file.result()));
                writer.recorded();
            }
        }
    }

    private void awaitWriter(Cursor at) throws FsException, IOException, InterruptedException {
        while (!stop.getAsBoolean() && writer.await()) {
            collect();
            save(at);
        }
        writer.flush();
    }

    private void handleResult(long ino, Result result) {
        positions.free(ino);
        if (result.outcome() != Result.Outcome.IN_FLIGHT) {
            releasable.remove(ino);
            records.forget(ino);
        }
        switch (result.outcome()) {
            case ARCHIVED, CURRENT -> {
                pending.remove(ino);
                settling.forget(ino);
                files.clearTroubles(ino);
            }
            case WAITING -> pending.retryIn(ino, result.waitNanos());
            case IN_FLIGHT, STOPPED -> pending.retryIn(ino, 0);
            case CHANGED, INTERIM -> {
                files.clearTroubles(ino);
                // Retry the file explicitly: its change was skipped while it was being copied, and the position in the
                // index may be past that change.
                settling.changed(ino, result.outcome() == Outcome.INTERIM);
                if (pending.contains(ino) || pending.size() < PendingFiles.MAX_FILES) {
                    pending.retryIn(ino, CHANGED_NANOS);
                } else {
                    skip();
                }
            }
            case NAMELESS, COLD, WRONG_SUM, FAILED -> {
                settling.forget(ino);
                boolean kept = result.outcome() == Outcome.NAMELESS
                        ? pending.retryNameless(ino)
                        : pending.retryFailed(ino, result.outcome() == Outcome.FAILED);
                if (!kept) {
                    skip();
                }
            }

            case WRITTEN -> throw new IllegalStateException("inode " + ino + " has not got its record");
        }
        log.progress(() -> "archived " + Counted.of(log.get(AgentCount.FILES_ARCHIVED), "file"));
    }

    private void skip() {
        Cursor at = Objects.requireNonNull(cursor);
        at.skipped.add(history.position().seq(), at.begunSeq);
    }

    private void save(Cursor at) throws FsException, IOException {
        StorePosition safe = positions.next(
                at.old.position(new StorePosition(at.done.seq(), at.done.ino(), pending.all(), at.skipped.range())));
        if (safe != null) {
            history.save(safe);
        }
        history.confirmPosition(false);
    }

    /** Prints a line for each file that a pass would archive; changes nothing. */
    public void printPlan() throws FsException, IOException {
        StorePosition from = History.position(volume, store);
        printPlan(List.copyOf(from.again()));
        StorePosition.Skipped skipped = from.skipped();
        ChangeIndex index = new ChangeIndex(
                volume,
                skipped == null ? ChangeIndex.after(from.seq(), from.ino()) : new SeqEntry(skipped.firstSeq(), 0));
        for (List<Long> inos = index.nextInos(); !inos.isEmpty() && !stop.getAsBoolean(); inos = index.nextInos()) {
            printPlan(inos.stream().filter(ino -> !from.again().contains(ino)).toList());
        }
    }

    private void printPlan(List<Long> inos) throws FsException {
        for (FileStatus file : staging.files().read(inos)) {
            if (file.needsCopyIn(store)) {
                log.plain("would archive " + volume.name(file.ino()) + ", "
                        + file.state().size() + " bytes");
            }
        }
    }
}

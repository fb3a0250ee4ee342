package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.Result.Outcome;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.report.AgentCount;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StorePosition;
import org.scoutfs.archive.tape.drives.Libraries;
import org.scoutfs.archive.volume.ChangeIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * Follows the index of changed contents and archives what it finds. One thread calls {@link #pass}; copies run on the
 * threads of an executor.
 *
 * <p>The saved position is behind a file only when the file's record is durable, or the file is gone, is empty, has
 * changed again (and so comes again at a later place), or is listed in the position. So an end at any moment loses
 * nothing and repeats at most a minute of checks, and one pack of small files or one batch on tape.
 */
public final class Archiver implements AutoCloseable {
    /** How long a small file waits for others that share its pack. */
    private static final long PACK_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Until a file that has changed under its copy is checked again. */
    private static final long CHANGED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A pass begins no batch after so long: while changes keep coming, other stores need their turns. */
    private static final long PASS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int TAPE_RECORDS = 16_384;
    private static final long TAPE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Volume volume;
    private final ArchiveStore store;
    private final History history;
    private final Staging staging;
    private final ExecutorService threads;
    private final CopyOptions options;
    private final HostClock clock;
    private final AgentLog log;
    private final BooleanSupplier stop;
    private final Settling settling;
    private final RuleFilter rules;
    private final FileArchiver files;
    private final FileBatch batches;
    private final LargeCopies large;
    private final Packer packer;
    private final PendingFiles pending;

    /** Files that the catalog has seen without a copy. */
    private final Queue<Long> hints = new ConcurrentLinkedQueue<>();

    /** Null: go on from the saved position. */
    private @Nullable Cursor cursor;

    private boolean behind;

    /** Of a tape store. */
    private @Nullable TapeCopies tape;

    private final TapePositions tapePositions = new TapePositions();

    /** How far this is, which is ahead of the saved position while a pack is not complete. */
    private static final class Cursor {
        final ChangeIndex index;
        final SkippedFiles skipped;

        /** The last entry of the last complete batch. */
        SeqEntry done;

        /** That of the batch that has begun. */
        long begunSeq;

        Cursor(Volume volume, HostClock clock, StorePosition from) {
            index = new ChangeIndex(volume, ChangeIndex.after(from.seq(), from.ino()));
            skipped = new SkippedFiles(volume, clock, from.skipped());
            done = new SeqEntry(from.seq(), from.ino());
            begunSeq = from.seq();
        }
    }

    public Archiver(
            Volume volume,
            ArchiveStore store,
            History history,
            Staging staging,
            CopyOptions options,
            ExecutorService threads,
            HostClock clock,
            AgentLog log,
            BooleanSupplier stop) {
        this.volume = volume;
        this.store = store;
        this.history = history;
        this.staging = staging;
        this.threads = threads;
        this.options = options;
        this.clock = clock;
        this.log = log;
        this.stop = stop;
        this.settling = new Settling(options, clock);
        this.rules = new RuleFilter(volume, store, settling, clock, log);
        this.files = new FileArchiver(volume, store, staging, settling, clock, log, stop);
        this.batches = new FileBatch(volume, store, files, settling, threads, clock);
        this.large = new LargeCopies(files, threads, options.copies());
        this.packer = new Packer(store, clock, PACK_NANOS);
        this.pending = new PendingFiles(clock);
    }

    /**
     * Has files checked with the next pass. The index does not show a file while it has a change in an open
     * transaction, so never one that is written all the time. Any thread.
     */
    public void hint(Collection<Long> inos) {
        if (hints.isEmpty()) {
            hints.addAll(inos);
        }
    }

    /** Needed before the first pass into a tape store. The caller gives the writer a thread. */
    public TapeCopies writeTo(Libraries libraries, Host host) {
        tape = new TapeCopies(store, staging, files, threads, libraries, options.once(), host);
        return tape;
    }

    /** For the catalog of the same store. */
    public BusyNames busyNames(BooleanSupplier stopCopies) {
        return new BusyNames(volume, store, settling, rules, options.once(), clock, stopCopies);
    }

    /**
     * Archives what has changed and has settled, and what is due to be tried again.
     *
     * @param flush whether small files get their records now, although their pack has room and time left
     * @return how many files have failed and are left to try again
     * @throws FsException if the volume does not answer
     * @throws IOException if the store does not
     */
    public long pass(boolean flush) throws FsException, IOException, InterruptedException {
        boolean done = false;
        try {
            Cursor at = cursor == null ? resume() : cursor;
            long start = clock.nanoTime();
            boolean more;
            boolean first = true;
            do {
                large.collect(false, this::takeLarge);
                more = collectTape();
                if (tape != null && tape.queued() >= TapeQueue.MAX_FILES) {
                    more |= awaitRoomOnTape();
                    save(at);
                    continue;
                }
                archive(due());
                more |= rescan(at);
                if (first || rules.isInRound()) {
                    archive(rules.due(options.once()).stream()
                            .filter(ino -> !pending.contains(ino))
                            .toList());
                    more |= rules.isInRound();
                    first = false;
                }
                more |= nextBatch(at);
                if (packer.isDue()) {
                    recordPack();
                }
                save(at);
            } while (more && !stop.getAsBoolean() && (options.once() || clock.nanoTime() - start < PASS_NANOS));
            behind = more;
            large.collect(options.once(), this::takeLarge);
            if (options.once()) {
                archive(due());
                large.collect(true, this::take);
                awaitTape(at);
            }
            while (stop.getAsBoolean() && collectTape()) {
                // all that is on tape gets its record
            }
            if (flush || options.once()) {
                recordPack();
            }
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

    /** Whether the last pass has ended before the last change, so that the next one is due at once. */
    public boolean isBehind() {
        return behind && cursor != null;
    }

    private Cursor resume() {
        StorePosition saved = history.position();
        saved.again().stream().filter(ino -> !pending.contains(ino)).forEach(ino -> pending.retryIn(ino, 0));
        Cursor at = new Cursor(volume, clock, saved);
        cursor = at;
        return at;
    }

    /** Gives up a pack that is not complete: the next pass goes on from the saved position. */
    @Override
    public void close() throws IOException {
        cursor = null;
        tapePositions.clear();
        packer.close();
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

    /** @return whether there was one */
    private boolean nextBatch(Cursor at) throws FsException, IOException, InterruptedException {
        List<SeqEntry> batch = at.index.next();
        if (batch.isEmpty()) {
            return false;
        }
        at.begunSeq = batch.getLast().seq();
        long checksSeq = history.checksSeq();
        new RecordCheck(volume, store)
                .check(batch.stream()
                        .filter(entry -> entry.seq() <= checksSeq)
                        .map(SeqEntry::ino)
                        .toList());
        if (archive(batch.stream().map(SeqEntry::ino).toList())) {
            at.done = batch.getLast();
        } else {
            at.index.rewind(ChangeIndex.after(at.done.seq(), at.done.ino()));
        }
        return true;
    }

    /** @return whether a rescan is under way */
    private boolean rescan(Cursor at) throws FsException, IOException, InterruptedException {
        if (!at.skipped.isDue()) {
            return false;
        }
        List<Long> inos = at.skipped.next();
        if (inos.isEmpty()) {
            recordPack();
            at.skipped.endRescan();
        } else if (!archive(inos.stream().filter(ino -> !pending.contains(ino)).toList())) {
            at.skipped.add(at.done.seq(), at.done.seq());
        }
        return !inos.isEmpty();
    }

    /** @return false if it was to stop before the last one */
    private boolean archive(List<Long> inos) throws FsException, IOException, InterruptedException {
        boolean[] complete = {true};
        // A later change of a file in the pack shows when it gets its record, and one of a large file after its copy.
        List<Long> others = new ArrayList<>(inos);
        others.removeIf(ino -> packer.contains(ino) || large.contains(ino) || tape != null && tape.queue.contains(ino));
        Set<Long> excluded = rules.excluded(others);
        for (long ino : excluded) {
            take(ino, Result.of(Outcome.CURRENT));
        }
        others.removeIf(excluded::contains);
        batches.archive(others, large.maxOtherBytes(), (ino, result) -> {
            complete[0] &= result.outcome() != Outcome.STOPPED;
            take(ino, result);
            if (packer.isFull()) {
                recordPack();
            }
        });
        return complete[0];
    }

    private void recordPack() throws FsException, IOException, InterruptedException {
        batches.record(packer.finish(), this::take);
    }

    /** Gives files that are on tape their records. @return whether there may be more */
    private boolean collectTape() throws FsException, IOException, InterruptedException {
        List<TapeQueue.Done> some = tape == null ? List.of() : tape.queue.collect(TAPE_RECORDS);
        List<Packer.Packed> written = new ArrayList<>();
        for (TapeQueue.Done file : some) {
            if (file.written() != null) {
                written.add(file.written());
            } else {
                take(file.ino(), Objects.requireNonNull(file.result()));
            }
        }
        batches.record(written, this::take);
        if (tape != null && !written.isEmpty()) {
            volume.sync();
            tape.catalog().recorded();
        }
        return some.size() == TAPE_RECORDS;
    }

    /** @return whether the pass goes on */
    private boolean awaitRoomOnTape() throws IOException, InterruptedException {
        if (options.once()) {
            Objects.requireNonNull(tape).requireProgress();
            clock.sleep(TAPE_POLL_NANOS);
        }
        return options.once();
    }

    private void awaitTape(Cursor at) throws FsException, IOException, InterruptedException {
        TapeCopies writer = tape;
        if (writer == null) {
            return;
        }
        writer.flush(true);
        try {
            while (writer.queued() > 0 && !stop.getAsBoolean()) {
                if (!collectTape()) {
                    save(at);
                    writer.requireProgress();
                    clock.sleep(TAPE_POLL_NANOS);
                }
            }
        } finally {
            writer.flush(false);
        }
    }

    private void takeLarge(long ino, Result result) throws IOException {
        take(ino, result);
        if (result.outcome() == Outcome.ARCHIVED || result.outcome() == Outcome.CURRENT) {
            // the index may have shown a later change while the result was not collected
            pending.retryIn(ino, 0);
        }
    }

    private void take(long ino, Result result) throws IOException {
        switch (result.outcome()) {
            case ARCHIVED, CURRENT -> {
                pending.remove(ino);
                settling.forget(ino);
                files.over(ino);
            }
            case PACKED -> packer.add(Objects.requireNonNull(result.small()));
            case QUEUED -> Objects.requireNonNull(tape).queue.add(Objects.requireNonNull(result.queued()));
            case WAITING -> pending.retryIn(ino, result.waitNanos());
            case LARGE -> {
                pending.retryIn(ino, 0);
                large.start(ino);
            }
            case CHANGED, INTERIM -> {
                files.over(ino);
                // Its change may be behind the position already: it was passed over while the file was in the pack.
                settling.changed(ino, result.outcome() == Outcome.INTERIM);
                if (pending.contains(ino) || pending.size() < PendingFiles.MAX_FILES) {
                    pending.retryIn(ino, CHANGED_NANOS);
                } else {
                    skip();
                }
            }
            case NAMELESS, COLD, WRONG_SUM, FAILED -> {
                settling.forget(ino);
                if (!pending.retryFailed(ino, result.outcome() == Outcome.FAILED)) {
                    skip();
                }
            }
            case STOPPED -> {}
        }
        log.progress("archived " + Counted.of(log.get(AgentCount.FILES_ARCHIVED), "file"));
    }

    private void skip() {
        Cursor at = Objects.requireNonNull(cursor);
        at.skipped.add(history.position().seq(), at.begunSeq);
    }

    /** Not while files are in a pack that is not complete. */
    private void save(Cursor at) throws FsException, IOException {
        if (packer.isEmpty()) {
            StorePosition now = new StorePosition(at.done.seq(), at.done.ino(), pending.all(), at.skipped.range());
            now = tape == null ? now : tapePositions.next(tape.queue, now);
            if (now != null && !now.equals(history.position())) {
                history.save(now);
            }
        }
        history.confirmPosition(false);
    }

    /** Prints a line for each file that a pass would archive; changes nothing. */
    public void show() throws FsException, IOException {
        StorePosition from = History.position(volume, store);
        for (long ino : from.again()) {
            show(ino);
        }
        StorePosition.Skipped skipped = from.skipped();
        ChangeIndex index = new ChangeIndex(
                volume,
                skipped == null ? ChangeIndex.after(from.seq(), from.ino()) : new SeqEntry(skipped.firstSeq(), 0));
        for (List<Long> inos = index.nextInos(); !inos.isEmpty() && !stop.getAsBoolean(); inos = index.nextInos()) {
            for (long ino : inos) {
                if (!from.again().contains(ino)) {
                    show(ino);
                }
            }
        }
    }

    private void show(long ino) throws FsException {
        if (rules.includes(ino)) {
            files.show(ino);
        }
    }
}

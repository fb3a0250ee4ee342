package org.scoutfs.archive.hosts;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.host.HostClock;

/**
 * Gives batches of a {@link Backlog} to movers, reads their replies, and takes batches back from dead or slow movers.
 * It runs a thread while files wait or are with movers.
 */
final class Dispatcher<T> {
    /**
     * The number of batches of one job that a mover has at a time, so that it stays busy while one is being replaced.
     */
    static final int BATCHES = 2;

    /** The size of the largest batch, as a multiple of the smallest. */
    private static final int MAX_FACTOR = 128;

    /**
     * The delay before the first batch is given out. Sharing is not worth its marks for files that this host reaches
     * within this time.
     */
    private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long ROSTER_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How long the idle thread waits for more files before it ends. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The period over which a mover's speed is measured. A mover loses its batches if it moves no more than a quarter
     * of what the fastest host moves.
     */
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int SLOW_FACTOR = 4;

    private final ArchiveContext context;
    private final HostClock clock;
    private final Job job;
    private final SharedQueue.Items<T> items;
    private final Backlog<T> backlog;
    private final long batchBytes;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile int available;

    // Only the thread that has set the flag "running" uses the following fields.
    private final SortedMap<Long, MoverState> movers = new TreeMap<>();
    private final List<Given> given = new ArrayList<>();
    private final List<AttributeChange> changes = new ArrayList<>();
    private long rosterNanos;
    private Progress own;
    private double bestRate;

    /** The number of bytes that a host had moved at one moment. */
    private record Progress(long nanos, long bytes) {
        double rateSince(Progress before) {
            return (double) (bytes - before.bytes) / Math.max(1, nanos - before.nanos);
        }
    }

    /** A batch that a mover has. */
    private final class Given {
        final MoverState mover;
        final BatchMarks marks;

        /** The files of the batch. Null for an empty batch, which only asks whether the mover is alive. */
        final Backlog.@Nullable Share<T> share;

        Progress judged = new Progress(clock.nanoTime(), 0);

        Given(MoverState mover, BatchMarks marks, Backlog.@Nullable Share<T> share) {
            this.mover = mover;
            this.marks = marks;
            this.share = share;
        }
    }

    /**
     * Creates a dispatcher.
     *
     * @param batchBytes the size of the smallest batch
     */
    Dispatcher(ArchiveContext context, Job job, SharedQueue.Items<T> items, Backlog<T> backlog, long batchBytes) {
        this.context = context;
        this.clock = context.clock();
        this.job = job;
        this.items = items;
        this.backlog = backlog;
        this.batchBytes = batchBytes;
        this.rosterNanos = clock.nanoTime() - ROSTER_NANOS;
        this.own = new Progress(clock.nanoTime(), 0);
    }

    /** Returns how many movers may take batches now. Thread-safe. */
    int movers() {
        return available;
    }

    /**
     * Returns the weight of the next batch: its bytes, plus a fixed amount per file. Batches shrink with the number of
     * waiting files, so that all hosts finish together. Thread-safe.
     */
    long batchWeight() {
        return Math.clamp(
                backlog.movableWeight() / (2L * BATCHES * (1 + available)), batchBytes, MAX_FACTOR * batchBytes);
    }

    /** Whether batches are below their maximum size, so that a larger backlog would make them larger. Thread-safe. */
    boolean wouldGiveMore() {
        return batchWeight() < MAX_FACTOR * batchBytes;
    }

    /** Starts the dispatcher's thread if there are movers and it is not running yet. Thread-safe. */
    void start() throws FsException {
        VolumeIndexes indexes = context.volume().indexes();
        if (context.isStopped() || !running.compareAndSet(false, true)) {
            return;
        }
        boolean started = false;
        try {
            readRoster();
            if (!movers.isEmpty()) {
                own = new Progress(clock.nanoTime(), job.movedBytes(context.stores()));
                context.stores().host().threads().platform("archive-dispatch", () -> run(indexes));
                started = true;
            }
        } finally {
            if (!started) {
                running.set(false);
            }
        }
    }

    private void run(VolumeIndexes indexes) {
        try {
            clock.sleep(DELAY_NANOS);
            for (long busyNanos = clock.nanoTime() - DELAY_NANOS;
                    !context.isStopped() && clock.nanoTime() - busyNanos < LINGER_NANOS; ) {
                if (!given.isEmpty() || !movers.isEmpty() && backlog.movableFiles() > 0) {
                    poll(indexes);
                    busyNanos = clock.nanoTime();
                }
                clock.sleep(POLL_NANOS);
            }
            endAll();
            write(indexes);
        } catch (FsException e) {
            // Stop sharing work for now. If the failure affects more than the batches' marks, this host's own work hits
            // it too. The movers remove any marks that are left.
            movers.values().forEach(MoverState::pause);
            if (!given.isEmpty() && !context.isStopped() && context.volume().isAlive()) {
                context.log()
                        .info("cannot share work with other hosts, so this host does it itself: " + Failures.reason(e));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            endAll();
            changes.clear();
            available = 0;
            running.set(false);
        }
    }

    private void endAll() {
        List.copyOf(given).forEach(batch -> end(batch, new BitSet()));
    }

    private void poll(VolumeIndexes indexes) throws FsException {
        readRoster();
        if (clock.nanoTime() - own.nanos >= WINDOW_NANOS) {
            Progress now = new Progress(clock.nanoTime(), job.movedBytes(context.stores()));
            bestRate = Math.max(bestRate / 2, now.rateSince(own));
            own = now;
        }
        Map<Long, FileFacts> files = BatchMarks.facts(
                indexes, given.stream().map(batch -> batch.marks).toList());
        for (Given batch : List.copyOf(given)) {
            checkReply(batch, files.get(batch.marks.ino()));
        }
        boolean calls = false;
        for (int round = 0; round < BATCHES && !job.isLimited(context.stores()); round++) {
            for (MoverState mover : movers.values()) {
                calls |= give(mover) && !mover.expectsBatches();
            }
        }
        write(indexes);
        if (calls) {
            Movers.call(context.volume(), context.stores().host().random().nextLong());
            // Commit now, because the other hosts need the root directory and would have to wait for that.
            context.volume().sync();
        }
    }

    private void readRoster() throws FsException {
        if (clock.nanoTime() - rosterNanos >= ROSTER_NANOS) {
            Map<Long, String> listed = Movers.read(context.volume());
            listed.remove(Movers.numberOf(context.volume().ident()));
            movers.keySet().retainAll(listed.keySet());
            listed.forEach((number, name) -> movers.computeIfAbsent(number, _ -> new MoverState(number, name, clock)));
            rosterNanos = clock.nanoTime();
        }
        available = (int)
                movers.values().stream().filter(mover -> !mover.isPaused()).count();
    }

    /**
     * Writes and commits the pending changes of marks. If the volume refuses the marks of a batch, the next poll finds
     * them missing and takes the batch back.
     */
    private void write(VolumeIndexes indexes) throws FsException {
        if (!changes.isEmpty()) {
            indexes.change(changes, (_, _) -> {});
            changes.clear();
            context.volume().sync();
        }
    }

    private void checkReply(Given batch, @Nullable FileFacts file) {
        MoverState mover = batch.mover;
        if (file == null || !batch.marks.isOrderedIn(file)) {
            mover.pause();
            end(batch, new BitSet());
            return;
        }
        Reply reply = batch.marks.replyIn(file);
        if (reply instanceof Reply.Done(BitSet done)) {
            mover.recordBatchEnd(!done.isEmpty());
            // Pause a mover that completed none of its files. By failing fast it would take all waiting files, and
            // leave them all to this host.
            if (batch.share != null && done.isEmpty()) {
                mover.pause();
            }
            end(batch, done);
        } else if (reply instanceof Reply.Refused
                || !movers.containsKey(mover.number)
                || batch.share != null && !backlog.isAway(batch.share)) {
            mover.pause();
            end(batch, new BitSet());
        } else if (clock.nanoTime() - batch.judged.nanos >= WINDOW_NANOS) {
            checkSpeed(batch, reply instanceof Reply.Working(long bytes) ? bytes : -1);
        }
    }

    /**
     * Measures the speed of a batch's mover, and takes the batch back if it is too slow.
     *
     * @param movedBytes the bytes that the mover has reported; -1 if it has not replied at all
     */
    private void checkSpeed(Given batch, long movedBytes) {
        Progress now = new Progress(clock.nanoTime(), movedBytes);
        double rate = now.rateSince(batch.judged);
        batch.judged = now;
        if (SLOW_FACTOR * rate > bestRate) {
            bestRate = Math.max(bestRate, rate);
            batch.mover.recordAlive();
            return;
        }
        if (batch.share != null) {
            context.log()
                    .info("the agent " + batch.mover.name + (rate > 0 ? " is slow" : " makes no progress")
                            + ", so this host takes over " + Counted.of(batch.share.items.size(), "file") + " from it");
        }

        batch.mover.pause();
        end(batch, new BitSet());
    }

    private void end(Given batch, BitSet done) {
        given.remove(batch);
        changes.addAll(batch.marks.removal());
        if (batch.share != null) {
            backlog.giveBack(batch.share, done);
            items.returned();
        }
    }

    /**
     * Gives a mover its next batch, and returns whether it did. A mover that may be dead gets only an empty batch, so
     * that no file waits for it.
     */
    private boolean give(MoverState mover) throws FsException {
        long has = given.stream().filter(batch -> batch.mover == mover).count();
        if (mover.isPaused() || has >= (mover.isAlive() ? BATCHES : 1)) {
            return false;
        }
        if (!mover.isAlive()) {
            Optional<T> any = backlog.peek();
            any.ifPresent(file -> order(mover, items.entry(file).ino(), null));
            return any.isPresent();
        }
        Backlog.Share<T> share = backlog.share(batchWeight());
        if (share == null) {
            return false;
        }
        Given batch = order(mover, items.entry(share.items.getFirst().file()).ino(), share);
        if (!items.admit(share.weight())) {
            end(batch, new BitSet());
            mover.pause();
        }
        return true;
    }

    private Given order(MoverState mover, long ino, Backlog.@Nullable Share<T> share) {
        long number = context.stores().host().random().nextLong() & IndexMark.MAX_NUMBER;
        Given batch =
                new Given(mover, new BatchMarks(ino, new IndexMark(IndexMark.Kind.BATCH, mover.number, number)), share);
        List<Batch.Entry> files = share == null
                ? List.of()
                : share.items.stream().map(item -> items.entry(item.file())).toList();
        given.add(batch);
        changes.addAll(batch.marks.order(new Batch(job, files)));
        return batch;
    }
}

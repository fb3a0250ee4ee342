package org.scoutfs.archive.hosts;

import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * Lets an agent work as a mover, which copies, stages, verifies or releases files for other processes. It finds the
 * batches of files that they have given to this agent, runs each on its own thread, and replies. Not thread-safe,
 * unless a method says otherwise.
 */
public final class Mover {
    /**
     * For this long after a wake-up call or the end of a batch, the mover refreshes the index of batches at each poll,
     * so that it sees the next batch at once.
     */
    static final long EAGER_NANOS = TimeUnit.SECONDS.toNanos(12);

    /**
     * The time within which the next batch usually comes after a wake-up call or a finished batch. The mover polls
     * faster meanwhile.
     */
    private static final long NEXT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long NEXT_POLL_MS = 200;
    private static final long POLL_MS = 1000;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * A reply that nobody has taken for this long is removed, because the process that gave the batch must have died.
     */
    private static final long UNREAD_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final long SWEEP_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int MAX_RUNNING = 16;

    private final ArchiveContext context;
    private final VolumeIndexes indexes;
    private final HostClock clock;
    private final Jobs jobs;

    private final long number;
    private final Map<BatchMarks, Taken> taken = new LinkedHashMap<>();
    private final AtomicBoolean anyEnded = new AtomicBoolean();
    private @Nullable String call;
    private long eventNanos;
    private long sweepNanos;

    /** The jobs that an agent can do for other processes. */
    public interface Jobs {
        /** Whether the agent can do a job now. */
        boolean accepts(Job job);

        /**
         * Runs a batch. The process that gave the batch retries and reports the files that are left undone.
         *
         * @param context its stop condition becomes true when the batch is taken back
         * @return the inode numbers of the files that are done
         */
        Set<Long> run(Batch batch, ArchiveContext context) throws FsException, IOException, InterruptedException;

        /** Runs work on a new thread. When the work ends, the caller's loop must check {@link #isDue}. */
        void start(Runnable work);
    }

    /** A batch that this mover has found. */
    private static final class Taken {
        final Job job;
        final long movedBefore;
        long repliedNanos;
        boolean finished;
        volatile boolean withdrawn;
        volatile @Nullable Reply result;

        Taken(Job job, long movedBefore, long nowNanos) {
            this.job = job;
            this.movedBefore = movedBefore;
            this.repliedNanos = nowNanos;
        }
    }

    public Mover(ArchiveContext context, VolumeIndexes indexes, Jobs jobs) {
        this.context = context;
        this.indexes = indexes;
        this.clock = context.clock();
        this.jobs = jobs;
        this.number = Movers.numberOf(context.volume().ident());
        this.eventNanos = clock.nanoTime() - EAGER_NANOS;
        this.sweepNanos = clock.nanoTime() - SWEEP_NANOS;
    }

    /** Whether a batch has ended since the last call of {@link #poll}. Thread-safe. */
    public boolean isDue() {
        return anyEnded.get();
    }

    private long since(long nanos) {
        return clock.nanoTime() - nanos;
    }

    /** Starts new batches and writes the replies that are due. Returns the milliseconds until the next call. */
    public long poll() throws FsException {
        anyEnded.set(false);
        String latest = Movers.readCall(context.volume());
        boolean first = call == null;
        if (call != null && !call.equals(latest)) {
            eventNanos = clock.nanoTime();
        }
        call = latest;
        if (since(eventNanos) < EAGER_NANOS) {
            indexes.refresh();
        }
        for (BatchMarks marks : BatchMarks.of(indexes, number)) {
            if (!taken.containsKey(marks)) {
                take(marks, first);
            }
        }
        reply();
        if (since(sweepNanos) >= SWEEP_NANOS) {
            sweepNanos = clock.nanoTime();
            sweep();
        }
        return since(eventNanos) < NEXT_NANOS ? NEXT_POLL_MS : POLL_MS;
    }

    private void change(List<AttributeChange> changes) throws FsException {
        if (!changes.isEmpty()) {
            indexes.change(changes, (_, _) -> {});
            context.volume().sync();
        }
    }

    /**
     * Starts or refuses a newly found batch.
     *
     * @param old whether the batch was given to an earlier agent on this mount, perhaps long ago; it is then refused
     */
    private void take(BatchMarks marks, boolean old) throws FsException {
        String text = marks.readOrder(context.volume());
        Batch batch = text == null ? null : Batch.parse(text);
        Job job = batch == null ? Job.STAGE : batch.job();
        Taken own = new Taken(job, job.movedBytes(context.stores()), clock.nanoTime());
        long running =
                taken.values().stream().filter(other -> other.result == null).count();
        taken.put(marks, own);
        if (batch == null || old || running >= MAX_RUNNING || !jobs.accepts(job)) {
            own.result = new Reply.Refused();
            // A batch whose text is gone needs no reply: it has ended, although the index may still show it.
            own.finished = text == null;
        } else if (batch.files().isEmpty()) {
            own.result = new Reply.Done(new BitSet());
        } else {
            jobs.start(() -> run(batch, own));
        }
    }

    private void run(Batch batch, Taken own) {
        BitSet done = new BitSet();
        try {
            Set<Long> inos = jobs.run(batch, context.until(() -> own.withdrawn || context.isStopped()));
            for (int i = 0; i < batch.files().size(); i++) {
                done.set(i, inos.contains(batch.files().get(i).ino()));
            }
        } catch (FsException | IOException e) {
            if (!context.isStopped()) {
                String why = e instanceof FsException fs ? Failures.reason(fs) : Reason.of(e);
                context.log()
                        .problem("cannot finish a batch of "
                                + Counted.of(batch.files().size(), "file")
                                + " for another host, which will do the work itself: " + why);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        own.result = new Reply.Done(done);
        anyEnded.set(true);
    }

    private boolean isReplyDue(Taken own) {
        return own.finished
                ? since(own.repliedNanos) >= UNREAD_NANOS
                : own.result != null || since(own.repliedNanos) >= PROGRESS_NANOS;
    }

    /**
     * Reports the progress or result of batches to the processes that gave them, where that is due. A finished batch is
     * remembered until the index cannot show it any more.
     */
    private void reply() throws FsException {
        List<BatchMarks> due = taken.entrySet().stream()
                .filter(batch -> isReplyDue(batch.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        Map<Long, FileFacts> files = BatchMarks.facts(indexes, due);
        List<AttributeChange> changes = new ArrayList<>();
        List<Runnable> afterwards = new ArrayList<>();
        for (BatchMarks marks : due) {
            Taken own = Objects.requireNonNull(taken.get(marks));
            FileFacts file = files.get(marks.ino());
            Reply result = own.result;
            if (own.finished) {
                boolean left = file != null
                        && (marks.replyIn(file) != null
                                || file.attribute(marks.entry().name()) != null);
                changes.addAll(left ? marks.removal() : List.of());
                afterwards.add(() -> taken.remove(marks));
                continue;
            }
            own.withdrawn = !marks.isOrderedIn(file);
            if (!own.withdrawn) {
                changes.addAll(marks.reply(
                        result != null
                                ? result
                                : new Reply.Working(own.job.movedBytes(context.stores()) - own.movedBefore)));
            }
            afterwards.add(() -> {
                own.repliedNanos = clock.nanoTime();
                own.finished = result != null;
                eventNanos = own.finished ? own.repliedNanos : eventNanos;
            });
        }
        change(changes);
        afterwards.forEach(Runnable::run);
    }

    /**
     * Removes the batches of movers that are no longer in the roster. The process that gave them may be gone too, and
     * could not remove them.
     */
    private void sweep() throws FsException {
        Set<Long> movers = Movers.read(context.volume()).keySet();
        change(BatchMarks.from(indexes, 0).stream()
                .filter(marks -> marks.mover() != number && !movers.contains(marks.mover()))
                .flatMap(marks -> marks.removal().stream())
                .toList());
    }
}

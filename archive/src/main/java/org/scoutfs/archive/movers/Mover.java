package org.scoutfs.archive.movers;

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
import org.scoutfs.archive.stores.ArchiveContext;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * An agent's part as a mover: it finds the batches that other processes have given it, runs each on a thread of its
 * own, and replies. One thread calls it, unless a method says otherwise.
 */
public final class Mover {
    /** For so long after a call or the end of a batch, it makes the index show the next batch at once. */
    static final long EAGER_NANOS = TimeUnit.SECONDS.toNanos(12);

    /** The next batch mostly comes within this time. */
    private static final long NEXT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long NEXT_POLL_MS = 200;
    private static final long POLL_MS = 1000;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A reply that nobody has taken for so long is to a process that has died. */
    private static final long UNREAD_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final long SWEEP_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int MAX_RUNNING = 16;

    private final ArchiveContext context;
    private final VolumeIndexes indexes;
    private final HostClock clock;
    private final Jobs jobs;
    private final String name;
    private final long number;
    private final Map<BatchMarks, Taken> taken = new LinkedHashMap<>();
    private final AtomicBoolean anyEnded = new AtomicBoolean();
    private @Nullable String call;
    private long eventNanos;
    private long sweepNanos;

    /** What an agent can do for others. */
    public interface Jobs {
        /** Whether it can do a job now. */
        boolean accepts(Job job);

        /**
         * Does a batch. What it leaves undone is repeated and reported by the process that has given the batch.
         *
         * @param context stops when the batch is taken back
         * @return the inode numbers of the files that are done
         */
        Set<Long> run(Batch batch, ArchiveContext context) throws FsException, IOException, InterruptedException;

        /** Runs work on a new thread, and has {@link #isDue} checked afterwards. */
        void start(Runnable work);
    }

    /** A batch that this mover has found. */
    private static final class Taken {
        final Job job;
        final long movedBefore;
        long repliedNanos;
        boolean over;
        volatile boolean withdrawn;
        volatile @Nullable Reply result;

        Taken(Job job, long movedBefore, long nowNanos) {
            this.job = job;
            this.movedBefore = movedBefore;
            this.repliedNanos = nowNanos;
        }
    }

    /** @param name of this agent in the messages of others */
    public Mover(ArchiveContext context, VolumeIndexes indexes, String name, Jobs jobs) {
        this.context = context;
        this.indexes = indexes;
        this.clock = context.clock();
        this.jobs = jobs;
        this.name = name;
        this.number = Roster.numberOf(context.volume());
        this.eventNanos = clock.nanoTime() - EAGER_NANOS;
        this.sweepNanos = clock.nanoTime() - SWEEP_NANOS;
    }

    /** Whether a batch has ended since the last turn. Any thread. */
    public boolean isDue() {
        return anyEnded.get();
    }

    private long since(long nanos) {
        return clock.nanoTime() - nanos;
    }

    /** Replies, takes up new batches, and returns the milliseconds until the next turn. */
    public long turn() throws FsException {
        anyEnded.set(false);
        Roster roster = Roster.read(indexes);
        if (!roster.movers().containsKey(number) && !context.isStopped()) {
            change(List.of(Roster.entry(number, name)));
        }
        boolean first = call == null;
        if (call != null && !call.equals(roster.call())) {
            eventNanos = clock.nanoTime();
        }
        call = roster.call();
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
            sweep(roster);
        }
        return since(eventNanos) < NEXT_NANOS ? NEXT_POLL_MS : POLL_MS;
    }

    private void change(List<AttributeChange> changes) throws FsException {
        if (!changes.isEmpty()) {
            indexes.change(changes, (_, _) -> {});
            context.volume().sync();
        }
    }

    /** @param old whether the batch was given to an earlier agent on this mount, perhaps long ago */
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
            // The index may still show a batch that has ended.
            own.over = text == null;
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
                String why = e instanceof FsException fs ? Failures.line(fs) : Reason.of(e);
                context.log()
                        .problem("a batch of " + Counted.of(batch.files().size(), "file")
                                + " goes back to the host that it came from: " + why);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        own.result = new Reply.Done(done);
        anyEnded.set(true);
    }

    private boolean isReplyDue(Taken own) {
        return own.over
                ? since(own.repliedNanos) >= UNREAD_NANOS
                : own.result != null || since(own.repliedNanos) >= PROGRESS_NANOS;
    }

    /** A batch is remembered until the index cannot show it any more. */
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
            if (own.over) {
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
                own.over = result != null;
                eventNanos = own.over ? own.repliedNanos : eventNanos;
            });
        }
        change(changes);
        afterwards.forEach(Runnable::run);
    }

    /** Removes the batches of movers that are gone. The process that has given them may be gone too. */
    private void sweep(Roster roster) throws FsException {
        change(BatchMarks.from(indexes, 0).stream()
                .filter(marks -> marks.mover() != number && !roster.movers().containsKey(marks.mover()))
                .flatMap(marks -> marks.removal().stream())
                .toList());
    }

    /** Leaves the roster, so that others take their batches back at once. */
    public void leave() throws FsException {
        change(List.of(Roster.entry(number, null)));
    }
}

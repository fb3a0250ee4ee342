package org.scoutfs.archive.tape.jobs;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ShownText;

/**
 * The side of a command: requests one job, and follows it to its end. If no process has the store's lock and the drives
 * are on this host, it takes the lock and runs the jobs itself. {@link #run} by one thread, {@link #cancel} by any.
 */
public final class JobClient {
    static final String ORPHANED = "the process that ran it has ended; what was done stays: repeat the command";

    private static final long SILENCE_NANOS = 3 * RunningJob.HEARTBEAT_NANOS;
    private static final long DIRECTORY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long BUCKET_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final JobSite site;
    private final ArchiveStore store;
    private final JobFiles files;
    private final HostClock clock;
    private final Listener listener;
    private final AtomicInteger cancels = new AtomicInteger();
    private volatile ObjectStorage.@Nullable Held lock;
    private @Nullable JobRunner runner;
    private @Nullable JobReport last;
    private long changedNanos;
    private long linesSeen;
    private boolean stopWritten;

    /** Gets what the user is to see. */
    public interface Listener {
        void line(JobReport.Line line);

        void progress(String text);

        /** About the job, and not from it. */
        void remark(String text);
    }

    /** @param site is used only if this process runs the job itself */
    public JobClient(JobSite site, ArchiveStore store, Listener listener) {
        this.site = site;
        this.store = store;
        this.files = new JobFiles(store.storage());
        this.clock = site.host().clock();
        this.listener = listener;
    }

    /** The first call stops the job. The second ends the wait for that. */
    public void cancel() {
        cancels.incrementAndGet();
    }

    /**
     * Follows the same job if that is under way already.
     *
     * @throws InterruptedIOException if it was stopped
     * @throws BadArgumentException if nothing else has failed
     * @throws IOException if it has failed, or its end is not known; the message says which
     */
    public void run(String kind, List<String> arguments) throws IOException, InterruptedException {
        try {
            if (!isServed()) {
                throw new IOException("no agent runs for " + store.location() + ", whose drives are on the host "
                        + ShownText.of(String.valueOf(site.libraries().otherHost(store)))
                        + ": start the agent, or run this command there");
            }
            JobReport result = follow(
                    submit(new JobRequest(kind, arguments, clock.wallTime().seconds())));
            awaitOthers();
            if (result.state() != JobReport.State.DONE) {
                throw switch (result.state()) {
                    case STOPPED -> new InterruptedIOException(result.failure());
                    case REFUSED -> new BadArgumentException(result.failure());
                    default -> new IOException(result.failure());
                };
            }
        } finally {
            try (ObjectStorage.Held _ = lock) {
                lock = null;
                if (runner != null) {
                    // the next holder of the lock needs the devices
                    site.libraries().release();
                }
            }
        }
    }

    /** Whether another process has the lock, or this one now. */
    private boolean isServed() throws IOException {
        if (!site.libraries().has(store)) {
            return store.isLocked();
        }
        if (lock == null) {
            lock = store.tryLock();
            if (lock != null) {
                TapeStores.data(store).forget();
                runner = new JobRunner(site, store, () -> !isHeld());
            }
        }
        return true;
    }

    private boolean isHeld() {
        ObjectStorage.Held held = lock;
        return held != null && held.isHeld();
    }

    private String submit(JobRequest request) throws IOException {
        for (JobFiles.Job job : files.jobs()) {
            JobReport report = job.report();
            boolean alive = report == null
                    ? request.seconds() - job.request().seconds() < JobRunner.EXPIRY_SECONDS / 2
                    : !report.isFinal() && runner == null;
            if (alive && !job.cancelled() && job.request().isSameWork(request)) {
                listener.remark("the same job was requested before, and has not ended: following it");
                return job.id();
            }
        }
        if (runner == null && files.isBucket()) {
            listener.remark("the agent takes the job within a minute");
        }
        return files.submit(request, site.host().random().nextLong());
    }

    private JobReport follow(String id) throws IOException, InterruptedException {
        changedNanos = clock.nanoTime();
        while (true) {
            IOException failure = null;
            try {
                JobReport result = poll(id);
                if (result != null) {
                    return result;
                }
            } catch (IOException e) {
                failure = e;
            } catch (IllegalArgumentException e) {
                failure = new IOException("its report is damaged: " + e.getMessage(), e);
            }
            if (cancels.get() > 1) {
                throw new InterruptedIOException(
                        stopWritten
                                ? "the job is cancelled, and stops after the command in flight"
                                : unknown("the job could not be cancelled"));
            }
            if (clock.nanoTime() - changedNanos > SILENCE_NANOS) {
                throw giveUp(id, failure);
            }
            pause();
        }
    }

    /** @return null while it goes on */
    private @Nullable JobReport poll(String id) throws IOException {
        if (cancels.get() > 0 && !stopWritten) {
            files.stop(id);
            stopWritten = true;
            listener.remark("stopping the job; interrupt again to leave without waiting for that");
        }
        // before the report is read: a process writes its last one before it gives the lock up
        boolean served = isServed();
        if (runner != null) {
            runner.poll();
        }
        JobReport report = files.report(id);
        if (report != null && !report.equals(last)) {
            show(report);
        }
        if (report != null && report.isFinal()) {
            return report;
        }
        if (!served) {
            files.stop(id);
            return JobReport.failed(
                    0, report == null ? "the agent has ended before it took the job: repeat the command" : ORPHANED);
        }
        return null;
    }

    private void show(JobReport report) {
        last = report;
        changedNanos = clock.nanoTime();
        if (report.dropped() > linesSeen) {
            listener.remark(Counted.of(report.dropped() - linesSeen, "line is", "lines are")
                    + " left out; the agent's log has all");
        }
        report.lines().stream().skip(Math.max(0, linesSeen - report.dropped())).forEach(listener::line);
        linesSeen = report.dropped() + report.lines().size();
        listener.progress(report.isFinal() ? "" : report.progress());
    }

    private IOException giveUp(String id, @Nullable IOException failure) {
        if (failure != null) {
            return new IOException(unknown("cannot follow the job: " + Reason.of(failure)), failure);
        }
        if (last != null) {
            return new IOException(unknown("the agent has not reported on the job for three minutes"));
        }
        String silent = "the process with the lock of " + store.location() + " has not taken the job in three minutes";
        try {
            files.stop(id);
            return new IOException(silent + ", so it is withdrawn: repeat the command when 'archive run --once',"
                    + " or whatever else has the lock, has ended");
        } catch (IOException e) {
            return new IOException(unknown(silent), e);
        }
    }

    private String unknown(String why) {
        return why
                + (runner != null
                        ? ". It stops with this command, which can be repeated"
                        : ". It may go on: see 'scoutfs tape status --store', or repeat the command to follow it");
    }

    /** Jobs of other commands that this process has begun. */
    private void awaitOthers() throws IOException, InterruptedException {
        JobRunner own = runner;
        if (own != null && !own.isIdle()) {
            own.stopAccepting();
            listener.remark("this job has ended; waiting for those of other commands, which this process runs");
            for (int before = cancels.get(); !own.isIdle() && cancels.get() == before; pause()) {
                own.poll();
            }
        }
    }

    private void pause() throws InterruptedException {
        clock.sleep(files.isBucket() ? BUCKET_NANOS : DIRECTORY_NANOS);
    }
}

package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ShownText;

/**
 * The command's side of a job: requests one job and follows it to its end. If no process holds the store's lock and the
 * drives are on this host, the client takes the lock and runs the jobs itself. One thread calls {@link #run}; any
 * thread may call {@link #cancel}.
 */
public final class JobClient {
    static final String ORPHANED = "the process that ran the job has ended; what was done stays: repeat the command";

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

    /** Receives the output that the user should see. */
    public interface Listener {
        void line(JobReport.Line line);

        void progress(String text);

        /** Receives a remark of the client about the job, as opposed to the job's own output. */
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

    /** Asks the job to stop. A second call also ends the wait for the job to stop. */
    public void cancel() {
        cancels.incrementAndGet();
    }

    /**
     * Requests a job and waits for its end. If the same job is already in progress, follows that job instead.
     *
     * @throws InterruptedIOException if the job was stopped
     * @throws BadArgumentException if bad arguments were the job's only problem
     * @throws IOException if the job has failed or its outcome is unknown; the message says which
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
                    // Closes the devices, because the next holder of the store's lock needs them.
                    site.libraries().closeDevices();
                }
            }
        }
    }

    /**
     * Returns whether some process holds the store's lock. First tries to take the lock if the drives are on this host.
     */
    private boolean isServed() throws IOException {
        if (!site.libraries().has(store)) {
            return store.isLocked();
        }
        if (lock == null) {
            lock = store.tryLock();
            if (lock != null) {
                TapeStores.data(store).clearCaches();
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
                failure = new IOException("the report of the job is damaged: " + e.getMessage(), e);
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

    /**
     * Polls the job once.
     *
     * @return the final report, or null while the job is still running
     */
    private @Nullable JobReport poll(String id) throws IOException {
        if (cancels.get() > 0 && !stopWritten) {
            files.stop(id);
            stopWritten = true;
            listener.remark("stopping the job; interrupt again to leave without waiting for that");
        }
        // The lock is checked before the report is read, because a process writes its last report before it unlocks.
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
                        ? ". The job stops with this command, which can be repeated"
                        : ". The job may still be running: see 'scoutfs tape status --store',"
                                + " or repeat the command to follow it");
    }

    /** Waits for the jobs that this process has started for other commands. */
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

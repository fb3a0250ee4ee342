package org.scoutfs.archive.tape;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.RewriteLimit;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * A job from its first report to its last. The job's own thread calls {@link #run}; the runner's thread calls the other
 * methods.
 */
final class RunningJob {
    /** The longest time between two reports, even if nothing has changed. The command treats silence as a failure. */
    static final long HEARTBEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String id;
    private final JobRequest request;
    private final JobSite site;
    private final JobFiles files;
    private final JobContext context;
    private final RewriteLimit limit;
    private final ReentrantLock saving = new ReentrantLock();
    private volatile boolean cancelled;
    private volatile @Nullable JobReport result;
    private volatile @Nullable JobReport saved;
    private long savedNanos;
    private JobReport.State failed = JobReport.State.FAILED;

    RunningJob(String id, JobRequest request, JobSite site, ArchiveStore store, BooleanSupplier ending) {
        this.id = id;
        this.request = request;
        this.site = site;
        this.files = new JobFiles(store.storage());
        this.limit = new RewriteLimit(store, site.host().clock());
        this.context = new JobContext(site, store, request, () -> cancelled || ending.getAsBoolean());
    }

    void run(TapeJob job) {
        site.log().accept("tape " + request.text() + " begins");
        String failure = "the job has ended with an internal error; see the log";
        try {
            failure = attempt(job);
        } finally {
            JobReport.State state =
                    failure.isEmpty() ? JobReport.State.DONE : context.isStopped() ? JobReport.State.STOPPED : failed;
            if (state == JobReport.State.STOPPED) {
                failure = cancelled
                        ? "it was cancelled; what it has done stays, and the command can be repeated"
                        : "the process with the drives has stopped; what was done stays: repeat the command";
            }
            site.log().accept("tape " + request.text() + (failure.isEmpty() ? " is done" : " ends: " + failure));
            result = context.report(seconds()).ended(state, seconds(), failure);
            try {
                save();
            } catch (IOException e) {
                // The job runner will try again to save the report.
            }
        }
    }

    /**
     * Runs the job.
     *
     * @return why the job has failed, or an empty string if it succeeded
     */
    private String attempt(TapeJob job) {
        try {
            site.libraries().reload(context.store());
            job.run(context);
            failed = context.hasOnlyBadArguments() ? JobReport.State.REFUSED : failed;
            return context.problemSummary();
        } catch (BadArgumentException e) {
            failed = context.hasOnlyBadArguments() ? JobReport.State.REFUSED : failed;
            return Reason.of(e);
        } catch (FsException e) {
            return Failures.reason(e);
        } catch (IOException | InterruptedException e) {
            return Reason.of(e);
        } catch (UncheckedIOException e) {
            return Reason.of(Objects.requireNonNullElse(e.getCause(), e));
        } catch (IllegalArgumentException e) {
            return "the job is refused: " + e.getMessage();
        } catch (RuntimeException e) {
            StringWriter trace = new StringWriter();
            e.printStackTrace(new PrintWriter(trace));
            site.log().accept(trace.toString().strip());
            return "the job has ended with an internal error: " + e;
        }
    }

    void cancel() {
        cancelled = true;
    }

    boolean hasEnded() {
        return result != null;
    }

    /** Returns the job's final report once it is saved in the store, otherwise null. */
    @Nullable
    JobReport savedResult() {
        JobReport last = saved;
        return last != null && last.isFinal() ? last : null;
    }

    /** Writes the report if it has changed or is old. Only the final one is exempt from the {@link RewriteLimit}. */
    void save() throws IOException {
        saving.lock();
        try {
            JobReport last = saved;
            long nanos = site.host().clock().nanoTime();
            boolean current = last != null
                    && (last.isFinal()
                            || result == null
                                    && nanos - savedNanos < HEARTBEAT_NANOS
                                    && last.equals(context.report(last.seconds())));
            if (!current && (result != null || limit.allows(true))) {
                JobReport next = Objects.requireNonNullElse(result, context.report(seconds()));
                files.write(id, next);
                limit.countWrite();
                saved = next;
                savedNanos = nanos;
            }
        } finally {
            saving.unlock();
        }
    }

    private long seconds() {
        return site.host().clock().wallTime().seconds();
    }
}

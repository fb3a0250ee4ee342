package org.scoutfs.archive.tape.jobs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.tape.drives.Libraries;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.tape.library.Library;

/** What a running job has, and where its output goes. All threads. */
public final class JobContext {
    /** A report has only the last lines; the log of the agent has all. */
    private static final int MAX_LINES = 1000;

    private static final int MAX_LINE_CHARS = 2000;

    private final JobSite site;
    private final ArchiveStore store;
    private final JobRequest request;
    private final BooleanSupplier stop;

    @GuardedBy("this")
    private final Deque<JobReport.Line> lines = new ArrayDeque<>();

    @GuardedBy("this")
    private long dropped;

    @GuardedBy("this")
    private long problems;

    @GuardedBy("this")
    private long badArguments;

    @GuardedBy("this")
    private String firstProblem = "";

    private volatile String progress = "";

    public JobContext(JobSite site, ArchiveStore store, JobRequest request, BooleanSupplier stop) {
        this.site = site;
        this.store = store;
        this.request = request;
        this.stop = stop;
    }

    /** A tape store, whose lock this process has. */
    public ArchiveStore store() {
        return store;
    }

    /** All that the process has open, this one among them. */
    public List<ArchiveStore> stores() {
        return site.stores();
    }

    public Libraries libraries() {
        return site.libraries();
    }

    /** That of the store. */
    public Library library() throws IOException {
        return site.libraries().of(store);
    }

    /** How many drives the job may use at a time. Beside an agent some stay for recalls. */
    public int drives() throws IOException {
        try {
            int all = Math.max(1, library().drives());
            return staging() == null ? all : library().drivesForWork();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            // The work meets this again if it needs the library.
            return 1;
        }
    }

    /** A drill leaves a rebuilt place beside the living one, and its cartridges are those of the living store. */
    public void requireOwnCartridges() throws IOException {
        if (StoreHistory.isRebuilt(store.storage())) {
            throw new IOException(store.location()
                    + " was rebuilt from tape, and no agent archives into it yet. It may be that of a drill,"
                    + " so it changes no cartridge. After a real restore, start the agent first");
        }
    }

    public Host host() {
        return site.host();
    }

    /** Null without a mounted volume. */
    public @Nullable Staging staging() {
        return site.staging();
    }

    public List<String> arguments() {
        return request.arguments();
    }

    /** The user has cancelled it, the agent stops, or the lock is lost. */
    public boolean isStopped() {
        return stop.getAsBoolean();
    }

    public void requireGoingOn() throws InterruptedIOException {
        if (isStopped()) {
            throw new InterruptedIOException("stopped");
        }
    }

    /** A line for standard output. */
    public void print(String text) {
        add(text, false);
    }

    /** A line for standard error. The job goes on, and fails at its end. */
    public void problem(String text) {
        add(text, true);
    }

    /** As the other, with the reason of a failure behind the text. */
    public void problem(String text, IOException why) {
        problem(text + ": " + Reason.of(why));
        synchronized (this) {
            badArguments += why instanceof BadArgumentException ? 1 : 0;
        }
    }

    /** What it does now; replaces the last. Cheap. */
    public void progress(String text) {
        progress = cut(text);
    }

    private void add(String text, boolean problem) {
        site.log().accept("tape " + request.kind() + ": " + text);
        synchronized (this) {
            firstProblem = problem && problems == 0 ? cut(text) : firstProblem;
            problems += problem ? 1 : 0;
            lines.add(new JobReport.Line(cut(text), problem));
            if (lines.size() > MAX_LINES) {
                lines.remove();
                dropped++;
            }
        }
    }

    private static String cut(String text) {
        return text.length() > MAX_LINE_CHARS ? text.substring(0, MAX_LINE_CHARS) + "..." : text;
    }

    public synchronized long problems() {
        return problems;
    }

    /** The first problem, and how many more there are; empty if there is none. */
    synchronized String problemSummary() {
        return problems <= 1 ? firstProblem : firstProblem + "; and " + Counted.of(problems - 1, "more problem");
    }

    /** Whether no problem has another cause than a bad argument. */
    synchronized boolean hasOnlyBadArguments() {
        return problems == badArguments;
    }

    /** As of a job that runs. */
    public synchronized JobReport report(long seconds) {
        return new JobReport(JobReport.State.RUNNING, seconds, progress, dropped, List.copyOf(lines), "");
    }
}

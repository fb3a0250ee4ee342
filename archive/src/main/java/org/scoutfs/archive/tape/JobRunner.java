package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.libc.ShownText;

/**
 * Runs the jobs of one store while this process holds the store's lock. One thread polls for requests; each job runs in
 * its own thread.
 */
public final class JobRunner {
    static final String THREAD = "archive-job";

    private static final int MAX_RUNNING = 32;
    private static final int MAX_RESULTS = 50;
    private static final long RESULT_SECONDS = TimeUnit.DAYS.toSeconds(7);

    /**
     * The age at which a request is refused. A request whose command was killed must not surprise an administrator days
     * later.
     */
    public static final long EXPIRY_SECONDS = TimeUnit.HOURS.toSeconds(1);

    private static final long DIRECTORY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long BUSY_BUCKET_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long IDLE_BUCKET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final JobSite site;
    private final ArchiveStore store;
    private final JobFiles files;
    private final BooleanSupplier ending;
    private final HostClock clock;
    private final Map<String, RunningJob> running = new ConcurrentSkipListMap<>();

    /** For each finished job, the Unix time at which it ended. The reports of these jobs are not read again. */
    private final NavigableMap<String, Long> results = new TreeMap<>();

    private final List<StandingRun> standing = new CopyOnWriteArrayList<>();
    private final Consumer<Runnable> start;
    private boolean accepting = true;
    private long nextNanos;

    /**
     * A job that has no request and no report, because its work is ordered copy by copy. It runs in one thread at a
     * time.
     */
    interface Standing {
        boolean isDue() throws IOException;

        void run() throws IOException;
    }

    /**
     * @param ending stops the jobs when it returns true. It must also return true while this process does not hold the
     *     lock
     */
    public JobRunner(JobSite site, ArchiveStore store, BooleanSupplier ending) {
        this(site, store, ending, job -> site.host().threads().platform(THREAD, job));
    }

    /** @param start runs a job in a new thread */
    JobRunner(JobSite site, ArchiveStore store, BooleanSupplier ending, Consumer<Runnable> start) {
        this.start = start;
        this.site = site;
        this.store = store;
        this.files = new JobFiles(store.storage());
        this.ending = ending;
        this.clock = site.host().clock();
        this.nextNanos = clock.nanoTime();
    }

    /** Returns whether no job is running. Any thread may call it. */
    public boolean isIdle() {
        return standing.stream().noneMatch(job -> job.running)
                && running.values().stream().allMatch(RunningJob::hasEnded);
    }

    /**
     * Adds a standing job.
     *
     * @param problems receives {@code failure} with the reason, once for a failure that repeats
     */
    void add(Standing job, String failure, Consumer<String> problems) {
        standing.add(new StandingRun(job, why -> problems.accept(failure + ": " + why)));
    }

    /** A standing job, with its thread and its last failure. */
    private final class StandingRun {
        private final Standing job;
        private final Consumer<String> problems;
        private volatile boolean running;
        private String failure = "";
        private long notBeforeNanos = clock.nanoTime();

        StandingRun(Standing job, Consumer<String> problems) {
            this.job = job;
            this.problems = problems;
        }

        void startIfDue() {
            try {
                if (!running && clock.nanoTime() - notBeforeNanos >= 0 && job.isDue()) {
                    running = true;
                    start.accept(this::run);
                }
            } catch (IOException e) {
                failed(e);
            }
        }

        private void run() {
            try {
                job.run();
                failure = "";
            } catch (IOException e) {
                failed(e);
            } finally {
                running = false;
            }
        }

        private void failed(IOException why) {
            if (!Reason.of(why).equals(failure) && !ending.getAsBoolean()) {
                problems.accept(Reason.of(why));
            }
            failure = Reason.of(why);
            notBeforeNanos = clock.nanoTime() + RETRY_NANOS;
        }
    }

    /** Stops starting new jobs. Later requests are left to the next process that takes the lock. */
    void stopAccepting() {
        accepting = false;
    }

    /**
     * Starts new jobs, and writes the reports of running ones. It can be called often, because it accesses the store
     * only when a poll is due.
     */
    public void poll() throws IOException {
        if (ending.getAsBoolean()) {
            return;
        }
        standing.forEach(StandingRun::startIfDue);
        if (clock.nanoTime() - nextNanos < 0 || !accepting && running.isEmpty()) {
            return;
        }
        try {
            List<JobFiles.Entry> entries = files.list();
            results.keySet().retainAll(entries.stream().map(JobFiles.Entry::id).collect(Collectors.toSet()));
            for (JobFiles.Entry entry : entries) {
                RunningJob job = running.get(entry.id());
                if (job != null && entry.stopped()) {
                    job.cancel();
                } else if (job == null && accepting && !results.containsKey(entry.id())) {
                    take(entry);
                }
            }
            saveReports();
            removeOldResults();
        } finally {
            nextNanos = clock.nanoTime()
                    + (!files.isBucket() ? DIRECTORY_NANOS : running.isEmpty() ? IDLE_BUCKET_NANOS : BUSY_BUCKET_NANOS);
        }
    }

    private void take(JobFiles.Entry entry) throws IOException {
        try {
            JobReport report = entry.reported() ? files.report(entry.id()) : null;
            JobRequest request = report == null ? files.request(entry.id()) : null;
            if (report != null && report.isFinal()) {
                results.put(entry.id(), report.seconds());
            } else if (report != null) {
                end(entry.id(), report.ended(JobReport.State.FAILED, seconds(), JobClient.ORPHANED));
            } else if (request == null) {
                files.remove(entry.id());
            } else if (entry.stopped()) {
                String why = "it was cancelled before it began";
                end(entry.id(), JobReport.failed(0, "").ended(JobReport.State.STOPPED, seconds(), why));
            } else {
                begin(entry.id(), request);
            }
        } catch (IllegalArgumentException e) {
            end(
                    entry.id(),
                    JobReport.failed(
                            seconds(), "the request or report of the job is damaged: " + ShownText.of(Reason.of(e))));
        }
    }

    private void begin(String id, JobRequest request) throws IOException {
        TapeJob kind = site.kinds().get(request.kind());
        if (kind == null) {
            refuse(id, "the agent does not know '" + ShownText.of(request.kind()) + "': upgrade and restart it");
        } else if (seconds() - request.seconds() > EXPIRY_SECONDS) {
            refuse(
                    id,
                    "the job was requested more than an hour ago, or the clocks of the hosts differ: repeat the"
                            + " command");
        } else if (running.size() >= MAX_RUNNING) {
            refuse(id, MAX_RUNNING + " jobs are already running: repeat the command later");
        } else {
            RunningJob job = new RunningJob(id, request, site, store, ending);
            // The first report is saved before the job starts, so that the next holder of the lock does not start it
            // again.
            job.save();
            running.put(id, job);
            start.accept(() -> job.run(kind));
        }
    }

    private void refuse(String id, String why) throws IOException {
        end(id, JobReport.failed(seconds(), why));
    }

    private void end(String id, JobReport report) throws IOException {
        files.write(id, report);
        results.put(id, report.seconds());
        site.log().accept("the tape job " + id + " ends: " + report.failure());
    }

    private void saveReports() throws IOException {
        for (Map.Entry<String, RunningJob> job : List.copyOf(running.entrySet())) {
            job.getValue().save();
            JobReport result = job.getValue().savedResult();
            if (result != null) {
                results.put(job.getKey(), result.seconds());
                running.remove(job.getKey());
            }
        }
    }

    private void removeOldResults() throws IOException {
        for (Map.Entry<String, Long> result : new TreeMap<>(results).entrySet()) {
            // A recent result is always kept, because its command may not have read it yet.
            long age = seconds() - result.getValue();
            if (age > (results.size() > MAX_RESULTS ? EXPIRY_SECONDS : RESULT_SECONDS)) {
                files.remove(result.getKey());
                results.remove(result.getKey());
            }
        }
    }

    private long seconds() {
        return clock.wallTime().seconds();
    }
}

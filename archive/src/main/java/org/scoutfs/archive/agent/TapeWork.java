package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.TapeCatalog;
import org.scoutfs.archive.copy.TapeCopies;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.report.LibraryReport;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.stage.TapeOrder;
import org.scoutfs.archive.stage.TapeRecalls;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.drives.Fetcher;
import org.scoutfs.archive.tape.drives.Libraries;
import org.scoutfs.archive.tape.jobs.JobRunner;
import org.scoutfs.archive.tape.jobs.JobSite;
import org.scoutfs.cli.command.Failures;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.tape.library.Library;

/**
 * What a session does with the drives of its host: an {@code archive-tape} thread writes for each store,
 * {@code archive-jobs} serves its commands, and {@code archive-recalls} has cartridges read. The devices are open only
 * while this agent is the one to use them.
 */
final class TapeWork {
    private static final long POLL_MS = 1000;
    private static final long FAILED_MS = 10_000;
    private static final long JOBS_FAILED_MS = 30_000;

    private final Staging staging;
    private final List<ArchiveStore> stores;
    private final Libraries libraries;
    private final SessionThreads threads;
    private final AgentLog log;
    private final long pollMs;
    private final TapeOrder order;
    private final TapeRecalls recalls;
    private final List<Writer> writers = new ArrayList<>();
    private final boolean hasDrives;
    private final boolean once;

    /** Those whose threads have not ended. */
    private final Set<Writer> turning = ConcurrentHashMap.newKeySet();

    /** How often recalls were polled, and found nothing that goes on by itself. */
    private final AtomicLong idlePolls = new AtomicLong();

    private record Writer(StoreWork work, TapeCopies copies, JobRunner jobs, LibraryWatch watch) {}

    TapeWork(
            Staging staging,
            List<ArchiveStore> stores,
            Libraries libraries,
            AgentOptions options,
            SessionThreads threads) {
        this.staging = staging;
        this.stores = stores;
        this.libraries = libraries;
        this.threads = threads;
        this.log = staging.log();
        this.pollMs = Math.min(POLL_MS, 10 * options.pollMs());
        this.once = options.once();
        this.hasDrives = stores.stream().anyMatch(libraries::has);
        this.order = new TapeOrder(staging.clock(), libraries::has);
        this.recalls = new TapeRecalls(
                staging, order, libraries, (name, visit) -> threads.start(name, visit::run), this::isHeld);
    }

    boolean hasDrives() {
        return hasDrives;
    }

    TapeOrder order() {
        return order;
    }

    /** Before {@link #start}, for each tape store that this agent may archive into. */
    void add(StoreWork work, CatalogWork catalog, Host host) {
        JobSite site = new JobSite(stores, libraries, host, staging, JobKinds.ALL, log::info);
        JobRunner jobs = new JobRunner(site, work.store(), () -> threads.isEnding() || !work.isHeld());
        writers.add(new Writer(
                work, work.archiver().writeTo(libraries, host), jobs, new LibraryWatch(work.store(), host.clock())));
        catalog.copyTo(writers.getLast().copies.catalog());
    }

    private boolean isHeld(ArchiveStore store) {
        return writers.stream().anyMatch(writer -> writer.work.store().id() == store.id() && writer.work.isHeld());
    }

    void start() {
        for (Writer writer : writers) {
            turning.add(writer);
            threads.start("archive-tape", () -> write(writer));
            if (!once) {
                threads.start("archive-jobs", () -> runJobs(writer));
                threads.start("archive-fetch", () -> fetch(writer.work));
            }
        }
        if (hasDrives) {
            threads.start("archive-recalls", this::recall);
        }
    }

    /** For the status in a store: empty unless this agent serves its drives. */
    String status(ArchiveStore store) throws IOException {
        for (Writer writer : writers) {
            if (writer.work.store().id() == store.id() && writer.work.isHeld() && !once && !threads.isEnding()) {
                LibraryReport report =
                        writer.watch.report(libraries.of(store), writer.copies.queues(order.size(store)));
                return report == null ? "" : report.lines();
            }
        }
        return "";
    }

    /**
     * An idle agent is to know of failed devices, too. Once they were asked for, the library polls them itself.
     *
     * @param opened what this has returned before
     */
    private @Nullable Library openDevices(ArchiveStore store, @Nullable Library opened) {
        Library library = opened;
        try {
            library = libraries.of(store);
            if (!library.equals(opened)) {
                reloadDrained(store);
                int _ = library.drives();
            }
        } catch (IOException e) {
            // the library reports it
        }
        return library;
    }

    private void reloadDrained(ArchiveStore store) {
        try {
            libraries.reload(store);
        } catch (IOException e) {
            log.problem(Reason.of(e));
        }
    }

    private void write(Writer writer) throws InterruptedException {
        Library opened = null;
        while (!threads.isEnding()) {
            opened = !once && writer.work.isHeld() ? openDevices(writer.work.store(), opened) : null;
            writer.copies.turn(() -> threads.isEnding() || !writer.work.isHeld());
            threads.pause(pollMs);
        }
        turning.remove(writer);
    }

    private void runJobs(Writer writer) throws InterruptedException {
        String reported = "";
        while (!threads.isEnding()) {
            try {
                writer.jobs.poll();
                reported = "";
                threads.pause(pollMs);
            } catch (IOException e) {
                if (!Reason.of(e).equals(reported)) {
                    reported = Reason.of(e);
                    log.problem("cannot poll for tape jobs, will try again: " + reported);
                }
                threads.pause(JOBS_FAILED_MS);
            }
        }
        // the session waits for this thread, and so for their last reports
        while (!writer.jobs.isIdle()) {
            staging.clock().sleep(TimeUnit.MILLISECONDS.toNanos(pollMs));
        }
    }

    private void fetch(StoreWork work) throws InterruptedException {
        Fetcher fetcher =
                new Fetcher(work.store(), libraries, staging.clock(), () -> threads.isEnding() || !work.isHeld());
        String reported = "";
        while (!threads.isEnding()) {
            try {
                if (work.isHeld()) {
                    fetcher.poll();
                }
                reported = "";
            } catch (IOException e) {
                if (!threads.isEnding() && !Reason.of(e).equals(reported)) {
                    reported = Reason.of(e);
                    log.problem("cannot fetch earlier files from tape, will try again: " + reported);
                }
            }
            threads.pause(reported.isEmpty() ? fetcher.pauseMs() : Math.max(FAILED_MS, fetcher.pauseMs()));
        }
    }

    private void recall() throws InterruptedException {
        while (!threads.isEnding()) {
            long pauseMs = pollMs;
            boolean busy = false;
            try {
                busy = recalls.poll();
                // A file that waits for a cartridge leaves the order now and then, and comes again. A library that was
                // closed meanwhile would never get to eject for the operator.
                if (order.size() == 0
                        && !busy
                        && writers.stream().noneMatch(this::mayWrite)
                        && !libraries.wantCartridge()) {
                    libraries.release();
                }
            } catch (IOException | FsException e) {
                if (!threads.isEnding() && staging.volume().isAlive()) {
                    String why = e instanceof FsException fs ? Failures.line(fs) : Reason.of(e);
                    log.problem("cannot stage from tape, will try again: " + why);
                }
                pauseMs = FAILED_MS;
            }
            if (!busy) {
                idlePolls.incrementAndGet();
                threads.wake();
            }
            threads.pause(pauseMs);
        }
    }

    private boolean mayWrite(Writer writer) {
        return writer.work.isHeld() || writer.copies.isWriting() || !writer.jobs.isIdle();
    }

    /** Waits until nothing more is read without an administrator. @return whether all was staged */
    boolean awaitRecalls() throws InterruptedException {
        // the poll that is under way may have begun before the last file came
        long polls = idlePolls.get() + 2;
        if (hasDrives) {
            threads.pause(Long.MAX_VALUE, () -> idlePolls.get() >= polls);
        }
        return recalls.isComplete();
    }

    /** Waits until the latest state of each store is on tape. @return whether all are */
    boolean awaitCatalogs() throws InterruptedException {
        writers.forEach(writer -> writer.copies.catalog().hurry());
        boolean all = true;
        for (Writer writer : writers) {
            TapeCatalog catalog = writer.copies.catalog();
            try {
                while (!catalog.isCurrent()
                        && catalog.unreadable() == null
                        && writer.work.isHeld()
                        && !threads.isEnding()) {
                    writer.copies.requireProgress();
                    threads.pause(pollMs);
                }
            } catch (IOException e) {
                log.problem("the latest state is not on tape: " + Reason.of(e));
            }
            all &= catalog.isCurrent();
        }
        return all;
    }

    /** After a stop. A drive cannot be interrupted, so each store gets a thread that may be left behind. */
    void saveCatalogs(BooleanSupplier late) throws InterruptedException {
        AtomicInteger running = new AtomicInteger();
        for (Writer writer : writers) {
            if (writer.work.isHeld()
                    && !turning.contains(writer)
                    && !writer.copies.catalog().isCurrent()) {
                writer.copies.catalog().hurry();
                running.incrementAndGet();
                threads.start("archive-tape", () -> {
                    try {
                        writer.copies.turnOfCatalog(late);
                    } finally {
                        running.decrementAndGet();
                    }
                });
            }
        }
        while (running.get() > 0 && !late.getAsBoolean()) {
            staging.clock().sleep(TimeUnit.MILLISECONDS.toNanos(pollMs));
        }
        for (Writer writer : writers) {
            if (writer.work.isHeld() && !writer.copies.catalog().isCurrent()) {
                log.info("the tapes of " + writer.work.store().location()
                        + " lack the latest state of the catalog; the next agent writes it");
            }
        }
    }

    /** Whether a writer has not yet confirmed what it has begun. */
    boolean isWriting() {
        return writers.stream().anyMatch(writer -> writer.copies.isWriting());
    }
}

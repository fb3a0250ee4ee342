package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.agent.Devices;
import org.scoutfs.archive.agent.SessionThreads;
import org.scoutfs.archive.agent.StateListener;
import org.scoutfs.archive.copy.FileResults;
import org.scoutfs.archive.copy.StoreWriter;
import org.scoutfs.archive.space.RecallLane;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.tape.library.Library;

/**
 * The work of an agent's session at the drives of its host. For each store, the loop {@code archive-tape} writes, and
 * {@code archive-jobs} starts the jobs and further writers. {@code archive-recalls} starts the reading of cartridges. A
 * store that hangs thus holds up no other. The devices are open only while this agent is responsible for them.
 */
public final class TapeWork implements Devices {
    private static final long POLL_MS = 1000;

    /**
     * The time between two polls of the stores that other processes serve. It is long, because bucket requests cost
     * money.
     */
    private static final long OTHERS_MS = 30_000;

    private final Staging staging;
    private final List<ArchiveStore> stores;
    private final Host host;
    private final Libraries libraries;
    private final SessionThreads threads;
    private final AgentLog log;
    private final long pollMs;
    private final TapeOrder order;
    private final TapeRecalls recalls;
    private final List<Writer> writers = new ArrayList<>();
    private final boolean hasDrives;
    private final boolean once;

    /**
     * The stores that belong to another volume (as in a drill) whose own agent is running, and therefore has the
     * drives.
     */
    private final Set<ArchiveStore> servedByOwner = ConcurrentHashMap.newKeySet();

    /** The writers whose threads are inside {@link #write} at the moment. */
    private final Set<Writer> turning = ConcurrentHashMap.newKeySet();

    /** The number of times that the recalls were polled and none was in progress. */
    private final AtomicLong idlePolls = new AtomicLong();

    private record Writer(
            ArchiveStore store,
            BooleanSupplier held,
            TapeCopies copies,
            JobRunner jobs,
            NewCopiesReader readBack,
            LibraryWatch watch) {
        boolean isHeld() {
            return held.getAsBoolean();
        }
    }

    private TapeWork(Staging staging, TapeAccess access, AgentOptions options, SessionThreads threads)
            throws IOException {
        this.staging = staging;
        this.stores = staging.stores().all();
        this.host = staging.stores().host();
        this.log = staging.log();
        this.libraries = new Libraries(stores, access, host, log::info);
        this.threads = threads;
        this.pollMs = Math.min(POLL_MS, 10 * options.pollMs());
        this.once = options.once();
        this.hasDrives = stores.stream().anyMatch(libraries::has);
        this.order = new TapeOrder(staging.clock(), store -> libraries.has(store) && !servedByOwner.contains(store));
        this.recalls = new TapeRecalls(
                staging, order, libraries, (name, visit) -> threads.start(name, visit::run), this::isHeld);
        refreshOtherStores();
    }

    /** Returns the tape stores that this agent does not write. */
    private List<ArchiveStore> otherStores() {
        return stores.stream()
                .filter(store ->
                        TapeStores.isTapeStore(store) && (belongsToOtherVolume(store) || !libraries.has(store)))
                .toList();
    }

    private boolean belongsToOtherVolume(ArchiveStore store) {
        return store.fsid() != staging.volume().fsid();
    }

    /** Picks up the changes that other processes have made to the stores that this agent does not write. */
    private void refreshOtherStores() throws IOException {

        for (ArchiveStore store : otherStores()) {
            if (belongsToOtherVolume(store)) {
                boolean served = store.isLocked();
                TapeStores.layout(store).readThroughOwner(served);
                boolean _ = served ? servedByOwner.add(store) : servedByOwner.remove(store);
            }
            store.layout().dropCaches();
        }
    }

    /** Returns the factory that gives an agent access to the drives of a host. */
    public static Devices.Factory of(TapeAccess access) {
        return new Devices.Factory() {
            @Override
            public Devices open(Staging staging, AgentOptions options, SessionThreads threads) throws IOException {
                return staging.stores().all().stream().anyMatch(TapeStores::isTapeStore)
                        ? new TapeWork(staging, access, options, threads)
                        : Devices.NONE;
            }

            @Override
            public void check(ArchiveStore store) throws IOException {
                if (TapeStores.isTapeStore(store)) {
                    TapeSettings _ = TapeStores.data(store).settings();
                }
            }
        };
    }

    @Override
    public List<ArchiveStore> archivedHere(List<ArchiveStore> targets) throws FsException {
        boolean leads = !leaderIsElsewhere(targets);
        List<ArchiveStore> own = targets.stream()
                .filter(store -> TapeStores.isTapeStore(store) ? libraries.has(store) : leads)
                .toList();
        for (ArchiveStore store : targets) {
            String other = libraries.otherHost(store);
            if (other != null) {
                String where = "the tape drives of " + store.location() + " are on the host " + other + ", not on "
                        + libraries.hostName();
                if (once && own.isEmpty()) {
                    throw new FsException(
                            Errno.EINVAL,
                            where + ": run this there; 'scoutfs archive store set NAME --tape DEVICE' moves a store");
                }
                log.info(where
                        + (own.isEmpty()
                                ? ": this agent only stages, and asks the agent there for what is on tape"
                                : ": the agent on that host archives into this store"));
            }
        }
        return own;
    }

    @Override
    public boolean leaderIsElsewhere(List<ArchiveStore> targets) {
        return targets.stream().filter(TapeStores::isTapeStore).limit(1).anyMatch(store -> !libraries.has(store));
    }

    @Override
    public boolean has(ArchiveStore store) {
        return libraries.has(store);
    }

    @Override
    public boolean areShared(ArchiveStore one, ArchiveStore other) {
        return libraries.areShared(one, other);
    }

    @Override
    public RecallLane lane() {
        return order;
    }

    @Override
    public StoreWriter writer(ArchiveStore store, FileResults files, ExecutorService copies, BooleanSupplier held) {
        TapeCopies own = new TapeCopies(store, staging, files, copies, libraries, () -> order.size() > 0, once, host);
        Map<String, TapeJob> kinds = new HashMap<>(JobKinds.ALL);
        kinds.put(JobKinds.WRITE, job -> own.writeNow(job::line, job::progress, job::isStopped));
        JobSite site = new JobSite(stores, libraries, host, staging, kinds, log::info);
        BooleanSupplier ending = () -> threads.isEnding() || !held.getAsBoolean();
        JobRunner jobs = new JobRunner(site, store, ending, job -> threads.start(JobRunner.THREAD, job::run));
        NewCopiesReader readBack = new NewCopiesReader(store, libraries, host.clock(), log, ending);
        if (!once) {
            TapeStores.layout(store).readBackWith(readBack::order);
            jobs.add(readBack, "cannot read back new copies on tape", log::problem);
            jobs.add(
                    new Fetcher(site, store, ending),
                    "cannot fetch earlier files from tape, will try again",
                    log::problem);
        }
        writers.add(new Writer(store, held, own, jobs, readBack, new LibraryWatch(store, host.clock())));
        return own;
    }

    private @Nullable Writer writerOf(ArchiveStore store) {
        return writers.stream()
                .filter(writer -> writer.store.id() == store.id())
                .findFirst()
                .orElse(null);
    }

    @Override
    public StateListener states(ArchiveStore store) {
        Writer writer = writerOf(store);
        return writer == null ? StateListener.NONE : writer.copies.catalog();
    }

    private boolean isHeld(ArchiveStore store) {
        Writer writer = writerOf(store);
        return writer != null && writer.isHeld();
    }

    @Override
    public void start() {
        for (Writer writer : writers) {
            AtomicReference<@Nullable Library> opened = new AtomicReference<>();
            threads.loop("archive-tape", "cannot write to tape, will try again", () -> write(writer, opened));
            threads.loop("archive-jobs", "cannot start tape jobs, will try again", () -> startJobs(writer));
        }
        if (hasDrives) {
            threads.loop("archive-recalls", "cannot stage from tape, will try again", this::recall);
        }
        if (!once && !otherStores().isEmpty()) {
            threads.loop("archive-tape-others", "cannot check which agent serves a tape store", () -> {
                refreshOtherStores();
                return OTHERS_MS;
            });
        }
    }

    private long startJobs(Writer writer) throws IOException {
        try {
            writer.copies.addWriter(
                    work -> threads.start("archive-tape", work::run), () -> threads.isEnding() || !writer.isHeld());
        } finally {
            if (!once) {
                writer.jobs.poll();
            }
        }
        return pollMs;
    }

    /** Returns the report about the library, or null unless this agent serves the drives of the store. */
    @Override
    public AgentStatus.@Nullable Drives status(ArchiveStore store) throws IOException {
        Writer writer = writerOf(store);
        if (writer == null || !writer.isHeld() || once || threads.isEnding()) {
            return null;
        }
        LibraryReport report = writer.watch.report(libraries.of(store), writer.copies.queues(order.size(store)));
        return report == null ? null : new AgentStatus.Drives(report.json(), writer.watch.unread());
    }

    /**
     * Opens the devices of a store's library, so that even an idle agent notices failed ones. From then on the library
     * polls them itself.
     *
     * @param opened the result of the previous call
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
            // The failure is ignored here, because the library reports it itself.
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

    private long write(Writer writer, AtomicReference<@Nullable Library> opened) {
        turning.add(writer);
        try {
            opened.set(!once && writer.isHeld() ? openDevices(writer.store, opened.get()) : null);
            writer.copies.writeIfDue(() -> threads.isEnding() || !writer.isHeld());
            return pollMs;
        } finally {
            turning.remove(writer);
        }
    }

    private long recall() throws FsException, IOException {
        boolean busy = false;
        try {
            busy = recalls.poll();
            // A file that waits for a cartridge drops out of the recall order from time to time, and comes back. If the
            // library were closed meanwhile, it would never eject a cartridge for the operator.
            if (order.size() == 0
                    && !busy
                    && writers.stream().noneMatch(this::mayWrite)
                    && !libraries.isCartridgeWanted()) {
                libraries.closeDevices();
            }
            return pollMs;
        } finally {
            if (!busy) {
                idlePolls.incrementAndGet();
                threads.wake();
            }
        }
    }

    private boolean mayWrite(Writer writer) {
        return writer.isHeld() || writer.copies.isWriting() || !writer.jobs.isIdle();
    }

    @Override
    public boolean awaitRecalls() throws InterruptedException {
        // Waits for two polls, because the poll in progress may have begun before the last file was queued.
        long polls = idlePolls.get() + 2;
        if (hasDrives) {
            threads.pause(Long.MAX_VALUE, () -> idlePolls.get() >= polls);
        }
        return recalls.isComplete();
    }

    @Override
    public boolean hasRecalls() {
        return order.size() > 0;
    }

    @Override
    public boolean awaitCatalogs() throws InterruptedException {
        writers.forEach(writer -> writer.copies.catalog().makeUrgent());
        boolean all = true;
        for (Writer writer : writers) {
            TapeCatalog catalog = writer.copies.catalog();
            try {
                while (!catalog.isCurrent() && catalog.unreadable() == null && writer.isHeld() && !threads.isEnding()) {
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

    /**
     * Writes the latest state of each catalog to tape when the agent stops. A drive cannot be interrupted, so each
     * store gets its own thread, which is abandoned if time runs out.
     */
    @Override
    public void saveCatalogs(BooleanSupplier late) throws InterruptedException {
        AtomicInteger running = new AtomicInteger();
        for (Writer writer : writers) {
            if (writer.isHeld()
                    && !turning.contains(writer)
                    && !writer.copies.catalog().isCurrent()) {
                writer.copies.catalog().makeUrgent();
                running.incrementAndGet();
                threads.start("archive-tape", () -> {
                    try {
                        writer.copies.writeCatalogIfDue(late);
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
            if (writer.isHeld() && !writer.copies.catalog().isCurrent()) {
                log.info("the tapes of " + writer.store.location()
                        + " lack the latest state of the catalog; the next agent writes it");
            }
        }
    }

    @Override
    public boolean isReadingBack() {
        return writers.stream().anyMatch(writer -> writer.readBack.advances());
    }

    @Override
    public boolean isWriting() {
        return writers.stream().anyMatch(writer -> writer.copies.isWriting());
    }

    @Override
    public void close() {
        libraries.close();
    }
}

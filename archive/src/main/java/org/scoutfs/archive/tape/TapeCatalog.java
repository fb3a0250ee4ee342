package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.agent.StateListener;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Label;

/**
 * Decides when the catalog of a tape store is written to tape: only for a new state, new settings or a retirement, or
 * for a cartridge that receives files and has no copy yet. An idle agent therefore moves no tape. Only the first
 * writer's thread calls it, unless a method says otherwise.
 */
public final class TapeCatalog implements StateListener {
    /** The task name under which failures to write the catalog are reported as troubles of the store. */
    private static final String TASK = "tape catalog";

    /**
     * The time between two checks whether the cartridge with the last copy has become suspect. Each check is a request
     * to the warm place.
     */
    private static final long CHECK_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final ArchiveStore store;
    private final CatalogOnTape copies;
    private final Writers writers;
    private final HostClock clock;
    private final AgentLog log;
    private final long waitNanos;
    private final boolean once;

    private volatile @Nullable CatalogState latest;
    private volatile @Nullable CopyNote last;

    /**
     * Counts how often files on tape have received records. The next two fields hold the counts that the latest state
     * and the last copy of the catalog on tape include.
     */
    private final AtomicLong records = new AtomicLong();

    private volatile long recordsOfLatest;
    private long recordsOfLast;

    /** The state that was the latest when the last copy of the catalog on tape was begun. */
    private volatile @Nullable CatalogState served;

    private volatile boolean known;
    private volatile boolean urgent;

    /** The number of commands that wait until the latest state is on tape. */
    final AtomicInteger awaited = new AtomicInteger();

    private volatile @Nullable IOException unreadable;
    private long checkedNanos;
    private long writtenNanos;
    private long failedNanos;
    private @Nullable Label covered;

    /** Makes sure that the cartridge of one writer has a copy of the catalog. */
    @FunctionalInterface
    interface Keeper {
        void beforeFile(CartridgeWriter writer, BooleanSupplier stop) throws IOException;
    }

    /** @param once whether new states of the catalog are written to tape only after {@link #makeUrgent} was called */
    TapeCatalog(ArchiveStore store, Libraries libraries, boolean once, Host host, AgentLog log) {
        this.store = store;
        this.copies = new CatalogOnTape(store, host);
        this.clock = host.clock();
        this.log = log;
        this.once = once;
        this.waitNanos = TimeUnit.SECONDS.toNanos(libraries.settings(store).waitSeconds());
        this.writers = libraries.writers(store);
    }

    /** Notes that files on tape have received their records, and that these are committed. Any thread may call it. */
    void recorded() {
        records.incrementAndGet();
    }

    @Override
    public long records() {
        return records.get();
    }

    @Override
    public void latestIs(@Nullable CatalogState state, long recordsBefore) {
        latest = state;
        recordsOfLatest = recordsBefore;
    }

    @Override
    public void settingsCopied() {
        writers.catalogOutdated().set(true);
    }

    /** From now on, every new state of the catalog is due to be written to tape at once. Any thread may call it. */
    public void makeUrgent() {
        urgent = true;
    }

    /** Returns whether the latest state is known to be on tape, or there is no state. Any thread may call it. */
    public boolean isCurrent() {
        CatalogState state = latest;
        CopyNote copy = last;
        return state == null
                || copy != null
                        && isCopied(state, copy)
                        && !writers.catalogOutdated().get();
    }

    /**
     * Returns why the catalog could not be read from the warm place for the last copy, or null if it could. Any thread
     * may call it.
     */
    public @Nullable IOException unreadable() {
        return unreadable;
    }

    @Override
    public long copiedSeconds() {
        CopyNote copy = last;
        return copy == null ? 0 : copy.stateSeconds();
    }

    /**
     * Returns whether the catalog should be written to tape now.
     *
     * @param writing whether files are being written; the drive is then not stopped for the records of each batch
     */
    boolean isDue(boolean writing) throws IOException {
        long recorded = recordsOfLatest;
        CatalogState state = latest;
        if (state == null || isRetryDelayed()) {
            return false;
        }
        if (writers.catalogOutdated().getAndSet(false) || !known || clock.nanoTime() - checkedNanos >= CHECK_NANOS) {
            check();
        }
        CopyNote copy = last;
        if (once && !urgent) {
            return false;
        }
        if (copy == null || isCopied(state, copy)) {
            recordsOfLast = recorded;
            return copy == null;
        }
        return isUrgent() || recorded > recordsOfLast && !writing || clock.nanoTime() - writtenNanos >= waitNanos;
    }

    private boolean isCopied(CatalogState state, CopyNote copy) {
        return !copy.isOutdated() && (copy.isOf(state) || state.equals(served));
    }

    private boolean isRetryDelayed() {
        return unreadable != null && clock.nanoTime() - failedNanos < RETRY_NANOS;
    }

    private void check() throws IOException {
        CopyNote copy = copies.last();
        checkedNanos = clock.nanoTime();
        if (copy != null && !copy.equals(last)) {
            long ageSeconds = Math.clamp(clock.wallTime().seconds() - copy.stamp(), 0, Integer.MAX_VALUE);
            writtenNanos = checkedNanos - TimeUnit.SECONDS.toNanos(ageSeconds);
        }
        if (!known && !once && copy != null) {
            // A command may have written the last copy while no agent ran.
            log.info(CatalogOnTape.newestLine(store, copy.barcode()));
        }
        last = copy;
        known = true;
    }

    /**
     * Returns the {@link Keeper} that gives each cartridge of an additional writer its first copy of the catalog, and
     * does no more. It may run on any thread, and leaves failures to the first writer.
     */
    Keeper ofFurtherWriter() {
        Set<Label> seen = new HashSet<>();
        return (writer, stop) -> {
            if (latest != null
                    && unreadable == null
                    && seen.add(writer.cartridge())
                    && !copies.isOn(writer.cartridge())) {
                try {
                    copies.write(writer, stop);
                } catch (CatalogOnTape.SourceException _) {
                    // The files are written anyway: without the catalog, a rebuild still finds them in the indexes.
                }
            }
        };
    }

    /** Returns whether the latest state has the records of all written files, and is not on tape yet. */
    boolean hasNewRecords() {
        return recordsOfLatest > recordsOfLast && recordsOfLatest == records.get();
    }

    /** Returns whether a new state of the catalog can be expected soon after a batch of files was written. */
    boolean followsBatches() {
        return !once && !urgent && latest != null && !isRetryDelayed();
    }

    boolean isUrgent() {
        return urgent || awaited.get() > 0;
    }

    /**
     * Writes the catalog if it is due or the writer's cartridge has no copy. The first writer calls it before each
     * file.
     */
    void writeIfNeeded(CartridgeWriter writer, BooleanSupplier stop) throws IOException {
        if (latest == null || isRetryDelayed()) {
            return;
        }
        Label label = writer.cartridge();
        if (isDue(true) || !label.equals(covered) && !copies.isOn(label)) {
            write(writer, stop);
        }
        covered = unreadable == null && !stop.getAsBoolean() ? label : null;
    }

    /** Writes the catalog to tape. A catalog that cannot be read is reported, and does not delay any file. */
    void write(CartridgeWriter writer, BooleanSupplier stop) throws IOException {
        long recorded = recordsOfLatest;
        CatalogState before = latest;
        try {
            copies.write(writer, stop);
            check();
            // The state known here counts as written even if the store had a different latest state, or writing the
            // catalog would be due again and again.
            served = before;
            recordsOfLast = recorded;
            writtenNanos = clock.nanoTime();
            unreadable = null;
            log.troubles().clearStoreFailure(store.id(), TASK);
        } catch (CatalogOnTape.SourceException e) {
            if (stop.getAsBoolean()) {
                return;
            }
            if (unreadable == null) {
                log.problem(
                        "the tapes of " + store.location() + " lack the latest state, will try again: " + Reason.of(e));
            }
            log.troubles().reportStoreFailure(store.id(), TASK, "its tapes lack the latest state: " + Reason.of(e));
            failedNanos = clock.nanoTime();
            unreadable = e;
        }
    }
}

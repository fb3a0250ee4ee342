package org.scoutfs.archive.tape;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.archive.upkeep.Pauses;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.library.Library;

/** Gives a running job its store, library and arguments, and collects its output. Thread-safe. */
public final class JobContext implements Rebuild.Watch {
    /** The number of most recent lines that a report keeps. The agent's log has all lines. */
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

    /** Returns the job's tape store. This process holds its lock. */
    public ArchiveStore store() {
        return store;
    }

    /** Returns all stores that this process has open, including the job's own. */
    public List<ArchiveStore> stores() {
        return site.stores();
    }

    public Libraries libraries() {
        return site.libraries();
    }

    /** Returns the library of the job's store. */
    public Library library() throws IOException {
        return site.libraries().of(store);
    }

    /** Returns how many drives the job may use at a time. In an agent, some drives stay free for recalls. */
    public int drives() throws IOException {
        try {
            int all = Math.max(1, library().drives());
            return staging() == null ? all : library().drivesForWork();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException e) {
            // Assumes one drive. The job will get this error again if it needs the library.
            return 1;
        }
    }

    /**
     * Throws if the store was rebuilt from tape and no agent has archived into it yet. A drill leaves such a warm place
     * beside the live one, and its cartridges still belong to the live store.
     */
    public void requireOwnCartridges() throws IOException {
        if (StoreHistory.isRebuilt(store.storage())) {
            throw new IOException(store.location()
                    + " was rebuilt from tape, and no agent archives into it yet. It may be that of a drill,"
                    + " so it is not allowed to change cartridges. After a real restore, start the agent first");
        }
    }

    public Host host() {
        return site.host();
    }

    /** Returns the staging of the mounted volume, or null if this process has no mounted volume. */
    public @Nullable Staging staging() {
        return site.staging();
    }

    public List<String> arguments() {
        return request.arguments();
    }

    /**
     * Returns whether the job must stop: the user has cancelled it, the agent is stopping, or the store's lock is lost.
     */
    @Override
    public boolean isStopped() {
        return stop.getAsBoolean();
    }

    /**
     * Must directly precede the writing of a label, while the cartridge is in the drive. Throws if this process has
     * lost a lock of the store, for example while it was suspended: the store then refuses the deletion.
     */
    public void beforeErasing(Label label) throws IOException {
        throwIfStopped();
        CatalogOnTape.forgetCopyOn(store, label);
        throwIfStopped();
    }

    /** Sends a line to the command's standard output. */
    @Override
    public void line(String text) {
        add(text, false);
    }

    /** Sends a line to the command's standard error. The job continues, and fails at its end. */
    public void problem(String text) {
        add(text, true);
    }

    /** Reports a problem like {@link #problem(String)}, with the reason for a failure appended to the text. */
    public void problem(String text, IOException why) {
        problem(text + ": " + Reason.of(why));
        synchronized (this) {
            badArguments += why instanceof BadArgumentException ? 1 : 0;
        }
    }

    /** Sets the text that says what the job is doing now, replacing the previous one. Cheap to call. */
    @Override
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

    /** Returns the first problem and the number of further problems, or an empty string if there was none. */
    synchronized String problemSummary() {
        return problems <= 1 ? firstProblem : firstProblem + "; and " + Counted.of(problems - 1, "more problem");
    }

    /** Returns whether all problems so far, if any, were caused by bad arguments. */
    synchronized boolean hasOnlyBadArguments() {
        return problems == badArguments;
    }

    /** Returns a report of the output so far, with the state {@code RUNNING}. */
    public synchronized JobReport report(long seconds) {
        return new JobReport(JobReport.State.RUNNING, seconds, progress, dropped, List.copyOf(lines), "");
    }

    /** The work of a job on one cartridge. */
    @FunctionalInterface
    interface Step {
        void run(String barcode) throws FsException, IOException;
    }

    /**
     * Runs a step for each cartridge. A failure is a problem of the job, and the other cartridges still get their turn.
     */
    void forEach(int together, List<String> barcodes, String what, Step step) throws IOException {
        DriveWork.forEach(host(), together, barcodes, barcode -> {
            throwIfStopped();
            progress(barcode + ": beginning to " + what);
            try {
                Barcodes.requireKnown(this, barcode);
                step.run(barcode);
            } catch (FsException e) {
                throwIfStopped();
                problem("cannot " + what + " " + barcode + ": " + Failures.reason(e));
            } catch (IOException e) {
                throwIfStopped();
                store.check(Need.READ);
                problem("cannot " + what + " " + barcode, e);
            }
        });
    }

    TapeData data() {
        return TapeStores.data(store);
    }

    CartridgeRecord record(String barcode) throws IOException {
        CartridgeRecord record = data().cartridges().get(barcode);
        if (record == null) {
            String verify = TapeStores.verifyCommand(store, barcode);
            throw new BadArgumentException(
                    data().cartridges().wasRetired(barcode)
                            ? "it was retired; put it into the library, and " + verify + " takes it back"
                            : "the store has no sound record of the cartridge " + barcode
                                    + "; if the cartridge belongs to this store, " + verify + " recreates the record");
        }
        return record;
    }

    CartridgeTurns turns(Label label) throws IOException {
        return new CartridgeTurns(data(), library(), label, host().clock(), this::isStopped);
    }

    /** Sleeps, and throws within a second when the job must stop. */
    void pause(long nanos) throws InterruptedIOException {
        Pauses.sleep(host().clock(), stop, nanos);
    }
}

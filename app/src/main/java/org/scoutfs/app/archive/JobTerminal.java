package org.scoutfs.app.archive;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.BadArgumentException;
import org.scoutfs.archive.tape.Barcodes;
import org.scoutfs.archive.tape.JobClient;
import org.scoutfs.archive.tape.JobKinds;
import org.scoutfs.archive.tape.JobReport;
import org.scoutfs.archive.tape.JobSite;
import org.scoutfs.archive.tape.Libraries;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.archive.tape.TapeProgress;
import org.scoutfs.common.progress.LiveLine;
import org.scoutfs.common.system.Signals;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import picocli.CommandLine;

/** Runs a tape job for a command. It prints the job's output and progress, and cancels the job on SIGINT or SIGTERM. */
public final class JobTerminal implements JobClient.Listener {
    /** The interval between progress lines if there is no terminal. */
    private static final long PROGRESS_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String name;
    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean terminal = ArchiveTarget.isTerminal();
    private final LiveLine live;
    private long progressNanos = System.nanoTime();
    private String firstProblem = "";

    public JobTerminal(CommandLine command) {
        this.name = command.getCommandName();
        this.out = command.getOut();
        this.err = command.getErr();
        this.live = new LiveLine(err, terminal);
    }

    /** Returns the barcodes that a user has typed, and throws if one has another form. */
    public static List<String> barcodes(CommandLine command, List<String> typed) {
        for (String barcode : typed) {
            if (!Barcodes.problem(barcode).isEmpty()) {
                throw new CommandLine.ParameterException(command, Barcodes.problem(barcode));
            }
        }
        return typed;
    }

    /**
     * Runs a job in the one tape store that the options select. It ends when the status shows what the job has found.
     */
    public void run(ArchiveTarget target, String kind, List<String> arguments)
            throws FsException, IOException, InterruptedException {
        try (Host host = Host.system();
                ArchiveStore store = target.openTape(host)) {
            try {
                run(host, store, kind, arguments);
            } catch (FsException e) {
                // A job that has reported damage fails, and has made a cartridge suspect.
                if (e.errno() == Errno.EIO) {
                    awaitAlerts(store, kind, host);
                }
                throw e;
            }
            awaitAlerts(store, kind, host);
        }
    }

    private static void awaitAlerts(ArchiveStore store, String kind, Host host)
            throws IOException, InterruptedException {
        if (JobKinds.CHANGING_ALERTS.contains(kind)) {
            TapeProgress.awaitReport(store, host.clock());
        }
    }

    /** Runs a job on an open store, and waits until it ends. */
    void run(Host host, ArchiveStore store, String kind, List<String> arguments)
            throws FsException, IOException, InterruptedException {
        List<ArchiveStore> stores = List.of(store);
        try (Libraries libraries = new Libraries(stores, TapeAccess.ofHost(), host, this::remark)) {
            JobSite site = new JobSite(stores, libraries, host, null, JobKinds.ALL, _ -> {});
            JobClient client = new JobClient(site, store, this);
            Signals.on("INT", client::cancel);
            Signals.on("TERM", client::cancel);
            client.run(kind, arguments);
        } catch (InterruptedIOException e) {
            throw new FsException(Errno.EINTR, Reason.of(e), e);
        } catch (BadArgumentException e) {
            throw new FsException(Errno.EINVAL, wasShown(e) ? "" : Reason.of(e), e);
        } catch (IOException e) {
            if (wasShown(e)) {
                throw new FsException(Errno.EIO, "", e);
            }
            throw e;
        } finally {
            progress("");
        }
    }

    /**
     * Returns whether a failure was already printed. A job that continues after problems fails in the end with the
     * first of them.
     */
    private synchronized boolean wasShown(IOException failure) {
        return !firstProblem.isEmpty() && String.valueOf(failure.getMessage()).startsWith(firstProblem);
    }

    @Override
    public synchronized void line(JobReport.Line line) {
        firstProblem = firstProblem.isEmpty() && line.problem() ? line.text() : firstProblem;
        live.clear();
        (line.problem() ? err : out).println(line.text());
    }

    @Override
    public synchronized void progress(String text) {
        if (text.isEmpty()) {
            live.clear();
        } else if (terminal) {
            live.show("  " + text);
        } else if (System.nanoTime() - progressNanos >= PROGRESS_NANOS) {
            progressNanos = System.nanoTime();
            remark(text);
        }
    }

    @Override
    public synchronized void remark(String text) {
        live.clear();
        err.println(name + ": " + text);
    }
}

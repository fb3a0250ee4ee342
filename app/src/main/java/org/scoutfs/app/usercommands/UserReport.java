package org.scoutfs.app.usercommands;

import java.io.PrintWriter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.UserRequest;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.command.ShownWriter;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.progress.Progress;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.common.progress.WaitLine;
import org.scoutfs.common.system.Signals;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import picocli.CommandLine;

/**
 * Prints the results, progress and errors of one command. SIGINT and SIGTERM end the process, but only between two
 * lines.
 */
public final class UserReport implements AutoCloseable {
    private static final int INTERRUPTED = 130;
    private static final int TERMINATED = 143;

    /** The time after a signal at which the process ends even if its output is blocked. */
    private static final int EXIT_TIMEOUT_SECONDS = 2;

    private final String name;
    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean json;
    private final Output rows;
    private final ProgressOption progressOption;
    private @Nullable Progress progress;
    private long failures;

    /** @param atSignal the message to print when a signal ends the command */
    UserReport(CommandLine command, boolean json, ProgressOption progressOption, String atSignal) {
        this.name = command.getCommandName();
        this.out = command.getOut();
        this.err = command.getErr();
        this.json = json;
        this.rows = Output.of(out, json);
        this.progressOption = progressOption;
        Signals.on("INT", () -> exit(INTERRUPTED, atSignal));
        Signals.on("TERM", () -> exit(TERMINATED, atSignal));
    }

    private void exit(int code, String text) {
        CompletableFuture.delayedExecutor(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .execute(() -> Runtime.getRuntime().halt(code));
        synchronized (this) {
            close();
            remark(text);
            Runtime.getRuntime().halt(code);
        }
    }

    /**
     * Starts a new progress display, counting from 0.
     *
     * @param total the expected number of files; 0 if it is not known
     * @param printing whether rows are printed as text meanwhile
     */
    synchronized void startPhase(String what, long total, boolean printing) {
        endProgress();
        progress = progressOption.start(err, what, Progress.Unit.FILES, total, printing || json);
    }

    synchronized void advance(long files) {
        if (progress != null) {
            progress.add(files);
        }
    }

    public synchronized void row(Row row) {
        rows.row(row);
    }

    /** Returns the argument of a {@link UserRequest} whose answer has all that {@link #result} prints. */
    long wantedFacts() {
        return json ? 0 : UserRequest.ONLY_REQUESTS;
    }

    /** Prints a row only if {@code --json} was given. */
    public void result(Row row) {
        if (json) {
            row(row);
        }
    }

    public synchronized void decoration(String lines) {
        rows.decoration(lines);
    }

    /** Prints lines in a format that another program demands, with names byte for byte unless on a terminal. */
    public synchronized void exactLines(String lines) {
        if (!json) {
            (ProgressOption.isTerminal(ProgressOption.STDOUT) ? out : ShownWriter.exact(out)).print(lines);
        }
    }

    synchronized void remark(String text) {
        out.flush();
        WaitLine.println(err, name + ": " + text);
    }

    public synchronized void failed(String path, Errno errno, String why) {
        failures++;
        String text = "'" + path + "': " + why;
        remark(errno == Errno.ENOENT ? PastedText.explained(text) : text);
        result(to -> {
            to.text("path", path);
            to.text("error", why);
        });
    }

    synchronized void endProgress() {
        if (progress != null) {
            progress.close();
            progress = null;
        }
    }

    /** Prints how many names have failed, if any, and returns the exit code. */
    synchronized int exitCode() {
        endProgress();
        if (failures == 0) {
            return 0;
        }
        out.flush();
        err.println("scoutfs: " + name + " failed for " + Counted.of(failures, "name"));
        return Failures.FAILED;
    }

    @Override
    public synchronized void close() {
        endProgress();
        rows.end();
        out.flush();
    }
}

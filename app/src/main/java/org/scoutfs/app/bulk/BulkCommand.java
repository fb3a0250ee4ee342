package org.scoutfs.app.bulk;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.progress.Progress;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.common.progress.WaitLine;
import org.scoutfs.common.system.StopSignals;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * A command on whole trees. What fails is told as it comes, and the rest goes on; at the end there is a line on what to
 * do for each kind of failure, and exit code 1. A signal ends it between two batches.
 */
@Command(
        exitCodeList = {
            "1:The command failed for some names.",
            "130:SIGINT has ended it. The same command goes on from there.",
            "143:SIGTERM has ended it. The same command goes on from there."
        })
abstract class BulkCommand extends CommandWithHelp implements Callable<Integer>, Report {
    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    CommandSpec spec;

    @Mixin
    private ProgressOption progressOption = new ProgressOption();

    @Option(
            names = "--json",
            description = "Print one JSON object a line instead: all fields, whole numbers, names as they are.")
    private boolean json;

    private @Nullable Output rows;

    private final Set<Errno> kinds = EnumSet.noneOf(Errno.class);
    private long failures;
    private final StopSignals signals = new StopSignals();
    private volatile boolean hopeless;

    @SuppressWarnings("NullAway.Init") // set before run
    private Progress progress;

    /** Does it. */
    abstract void run() throws FsException, IOException, InterruptedException;

    @Override
    public final Integer call() throws FsException, IOException, InterruptedException {
        signals.install();
        PrintWriter out = spec.commandLine().getOut();
        rows = json ? Output.json(out) : null;
        try (Progress shown =
                progressOption.start(spec.commandLine().getErr(), spec.name(), Progress.Unit.FILES, 0, false)) {
            progress = shown;
            run();
        } catch (CompletionException e) {
            throw Target.reason(e);
        } finally {
            if (rows != null) {
                rows.end();
            }
            out.flush();
        }
        return conclude();
    }

    private int conclude() {
        PrintWriter err = spec.commandLine().getErr();
        for (Errno kind : kinds) {
            String advice = advice(kind);
            if (!advice.isEmpty()) {
                err.println(spec.name() + ": " + kind.text() + ": " + advice);
            }
        }
        if (signals.hasCome()) {
            err.println(spec.name() + ": ended by a signal; the same command goes on from here");
            return signals.exitCode();
        }
        if (failures > 0) {
            err.println("scoutfs: " + spec.name() + " failed for " + Counted.of(failures, "name"));
            return Failures.FAILED;
        }
        return exitCode();
    }

    /** As {@link WhatToDo#about}. */
    String advice(Errno kind) {
        return WhatToDo.about(kind);
    }

    /** When nothing has failed. */
    int exitCode() {
        return 0;
    }

    @Override
    public final boolean isStopped() {
        return signals.hasCome() || hopeless;
    }

    @Override
    public final synchronized void hopeless(String path, Errno errno) {
        if (!hopeless) {
            failed(path, errno, "");
            hopeless = true;
        }
    }

    @Override
    public final synchronized void failed(String path, Errno errno, String more) {
        failures++;
        kinds.add(errno);
        // Exceptions without an errno come as EIO, which would blame a device.
        String why =
                more.isEmpty() ? Failures.text(errno) : errno == Errno.EIO ? more : more + ": " + Failures.text(errno);
        String text = "'" + path + "': " + why;
        WaitLine.println(spec.commandLine().getErr(), spec.name() + ": " + text);
    }

    final synchronized long failures() {
        return failures;
    }

    protected final synchronized boolean hasFailed(Errno kind) {
        return kinds.contains(kind);
    }

    /** A line on standard error. */
    final synchronized void notice(String line) {
        WaitLine.println(spec.commandLine().getErr(), "scoutfs " + spec.name() + ": " + line);
    }

    /** Whether the last name of a path is none, so that only the real path has one. */
    static boolean endsInDots(Path path) {
        return path.getFileName() == null
                || List.of("", ".", "..").contains(path.getFileName().toString());
    }

    @Override
    public final synchronized void done(long files) {
        progress.add(files);
    }

    /** Shows a result. */
    final void row(Row row) {
        if (rows != null) {
            rows.row(row);
        } else {
            decoration(row.text());
        }
    }

    /** Shows lines that only a person needs. */
    final void decoration(String lines) {
        if (rows == null) {
            spec.commandLine().getOut().print(lines);
        }
    }
}

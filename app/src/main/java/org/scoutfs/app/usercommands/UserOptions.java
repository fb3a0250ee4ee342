package org.scoutfs.app.usercommands;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.common.value.LimitedInput;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that all archive commands for ordinary users share. */
public final class UserOptions {
    /** The help text for the FILE arguments of these commands. */
    public static final String FILES =
            "Name files or directories, or - to read paths from standard input, one per line. A"
                    + " directory stands for all files below it.";

    /** The memory for a list that is read whole: enough for a million paths of 130 characters. */
    private static final long MAX_LIST_BYTES = 256 << 20;

    private static final int PATH_OVERHEAD_BYTES = 128;

    @Option(
            order = HelpLayout.SHARED,
            names = {"-0", "--null"},
            description = "Read paths that end with a NUL byte, as from find -print0.")
    private boolean nul;

    @Option(
            order = HelpLayout.SHARED,
            names = "--json",
            description = "Print one JSON object for each file instead of text.")
    private boolean json;

    @Mixin
    private ProgressOption progress = new ProgressOption();

    /** Prints what a listing shows of one file. */
    @FunctionalInterface
    public interface Printer {
        void print(FileState file, UserReport report) throws FsException;
    }

    /** Lists files, or the working directory if none are named, and returns the exit code. */
    public int list(CommandLine command, List<String> paths, Printer printer) throws FsException, IOException {
        try (UserReport report = report(command, "ended by a signal; the list is incomplete")) {
            report.startPhase(command.getCommandName(), 0, true);
            run(paths.isEmpty() ? List.of(".") : paths, new UserFiles(BulkOrder.USER_FACTS, 0, new UserFiles.Visitor() {
                @Override
                public void file(String path, FileFacts facts, boolean changed) throws FsException {
                    printer.print(new FileState(path, facts), report);
                    report.advance(1);
                }

                @Override
                public void failed(String path, Errno errno, String why) {
                    report.failed(path, errno, why);
                }
            }));
            return report.exitCode();
        }
    }

    UserReport report(CommandLine command, String atSignal) {
        return new UserReport(command, json, progress, atSignal);
    }

    /** Returns the arguments, with {@code -} replaced by the paths from standard input. */
    List<Path> paths(List<String> arguments) throws FsException, IOException {
        List<Path> paths = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        PathInput.forEachTree(arguments, nul, System.in, path -> {
            if (bytes.addAndGet(path.length() + PATH_OVERHEAD_BYTES) > MAX_LIST_BYTES) {
                throw new LimitedInput.TooLongException(
                        "in memory, the list of " + paths.size() + " paths on standard input", MAX_LIST_BYTES);
            }
            return paths.add(NameText.path(path));
        });
        return paths;
    }

    void run(List<String> arguments, UserFiles files) throws FsException, IOException {
        PathInput.forEachTree(arguments, nul, System.in, path -> {
            files.add(path);
            return true;
        });
        files.flush();
    }
}

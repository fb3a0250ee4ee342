package org.scoutfs.app.usercommands;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.cli.command.HelpLayout;
import org.scoutfs.cli.progress.ProgressOption;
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

    UserReport report(CommandLine command, String atSignal) {
        return new UserReport(command, json, progress, atSignal);
    }

    /** Returns the arguments, with {@code -} replaced by the paths from standard input. */
    List<Path> paths(List<String> arguments) throws FsException, IOException {
        List<Path> paths = new ArrayList<>();
        PathInput.forEachTree(arguments, nul, System.in, path -> paths.add(NameText.path(path)));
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

package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import org.scoutfs.app.usercommands.PathInput;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The paths that a command takes as arguments or from standard input. */
final class PathList {
    @Parameters(
            arity = "1..*",
            paramLabel = "PATH",
            description =
                    "Name a file or directory, which need not exist any more, or - to read paths from standard input,"
                            + " one per line.")
    private List<String> paths = List.of();

    @Option(
            order = HelpLayout.SHARED,
            names = {"-0", "--null"},
            description = "Read paths that end with a NUL byte, as from find -print0.")
    private boolean nul;

    void forEach(PathInput.Visitor visitor) throws FsException, IOException {
        PathInput.forEach(paths, nul, System.in, visitor);
    }

    /** Returns whether the command has one path, and not a list. */
    boolean isSingle() {
        return paths.size() == 1 && !paths.getFirst().equals("-");
    }
}

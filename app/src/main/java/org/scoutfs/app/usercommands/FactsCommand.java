package org.scoutfs.app.usercommands;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Base class for commands that print one line for each file, and change nothing. */
abstract class FactsCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private UserOptions options = new UserOptions();

    @Parameters(
            arity = "0..*",
            paramLabel = "FILE",
            description = UserOptions.FILES + " Default: the working directory.")
    private List<String> paths = List.of();

    abstract void print(FileState file, UserReport report);

    @Override
    public final Integer call() throws FsException, IOException {
        try (UserReport report = options.report(commandLine(), "ended by a signal; the list is incomplete")) {
            report.startPhase(commandLine().getCommandName(), 0, true);
            UserFiles.Visitor printer = new UserFiles.Visitor() {
                @Override
                public void file(String path, FileFacts facts, boolean changed) {
                    print(new FileState(path, facts), report);
                    report.advance(1);
                }

                @Override
                public void failed(String path, Errno errno, String why) {
                    report.failed(path, errno, why);
                }
            };
            options.run(paths.isEmpty() ? List.of(".") : paths, new UserFiles(BulkOrder.USER_FACTS, 0, printer));
            return report.exitCode();
        }
    }
}

package org.scoutfs.app.usercommands;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive unpin}: removes pins from files. */
@Command(
        name = "unpin",
        description = {
            "Remove your pins from files, so that they can be released again.",
            "Root removes the pins of all users."
        },
        footer = {"", "Example:", "  scoutfs archive unpin results"})
public final class UnpinCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private UserOptions options = new UserOptions();

    @Parameters(arity = "1..*", paramLabel = "FILE", description = UserOptions.FILES)
    private List<String> paths = List.of();

    @Override
    public Integer call() throws FsException, IOException {
        return Requests.run(commandLine(), options, paths, BulkOrder.UNPIN, 0, false);
    }
}

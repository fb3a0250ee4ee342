package org.scoutfs.app.man;

import java.util.concurrent.Callable;
import org.scoutfs.common.command.CommandWithHelp;
import picocli.CommandLine.Command;

/** {@code scoutfs man-page}. */
@Command(
        name = "man-page",
        description = "Print the manual page scoutfs(8): every command with its options.",
        footer = {"", "Example:", "  scoutfs man-page | man -l -"})
public final class ManPageCommand extends CommandWithHelp implements Callable<Integer> {
    @Override
    public Integer call() {
        out().print(ManPage.of(commandLine().getCommandSpec().root()));
        out().flush();
        return 0;
    }
}

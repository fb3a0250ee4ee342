package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.app.archive.ArchiveTarget;
import org.scoutfs.app.archive.JobTerminal;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** A command whose work is done as a job by the process that has the drives. */
@Command
abstract class JobCommand extends CommandWithHelp implements Callable<Integer> {
    static final String HOW = "The agent with the drives does the work. If no agent runs, run the command on the"
            + " host with the drives." + " Ctrl-C stops the work; repeating the command is safe.";

    @Mixin
    private ArchiveTarget store = new ArchiveTarget();

    /** Runs a job of {@link JobKinds}, and returns the exit code. */
    final int run(String kind, List<String> arguments) throws FsException, IOException, InterruptedException {
        new JobTerminal(commandLine()).run(store, kind, arguments);
        return 0;
    }
}

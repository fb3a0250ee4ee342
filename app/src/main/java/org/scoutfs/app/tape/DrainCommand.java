package org.scoutfs.app.tape;

import java.util.List;
import org.scoutfs.archive.tape.LibraryJobs;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape drain}. */
@Command(
        name = "drain",
        description = {
            "Take a drive out of service, and wait until it is empty.%n",
            "The drive stays out of service after restarts, for all stores of the agent.%n",
            JobCommand.HOW + "%n"
        },
        footer = {"", "Example:", "  scoutfs tape drain --store /srv/warm 10WT012345"})
final class DrainCommand extends JobCommand {
    @Parameters(paramLabel = "SERIAL", description = "The drive's serial number, as 'scoutfs tape status' shows it.")
    private String serial = "";

    @Option(names = "--undo", description = "Put the drive back into service.")
    private boolean undo;

    @Override
    String kind() {
        return LibraryJobs.DRAIN;
    }

    @Override
    List<String> arguments() {
        return undo ? List.of(LibraryJobs.UNDO, serial) : List.of(serial);
    }
}

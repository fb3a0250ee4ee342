package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.tape.LibraryJobs;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;

/** {@code scoutfs tape import}. */
@Command(
        name = "import",
        description = {"Take inventory, and move cartridges from mail slots into the library.%n", JobCommand.HOW + "%n"
        },
        footer = {"", "Example:", "  scoutfs tape import --store /srv/warm"})
final class ImportCommand extends JobCommand {

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        return run(LibraryJobs.IMPORT, List.of());
    }
}

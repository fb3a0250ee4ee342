package org.scoutfs.app.tape;

import java.util.List;
import org.scoutfs.archive.tape.LibraryJobs;
import picocli.CommandLine.Command;

/** {@code scoutfs tape import}. */
@Command(
        name = "import",
        description = {"Take inventory, and move cartridges from mail slots into the library.%n", JobCommand.HOW + "%n"
        },
        footer = {"", "Example:", "  scoutfs tape import --store /srv/warm"})
final class ImportCommand extends JobCommand {
    @Override
    String kind() {
        return LibraryJobs.IMPORT;
    }

    @Override
    List<String> arguments() {
        return List.of();
    }
}

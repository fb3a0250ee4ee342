package org.scoutfs.app.tape;

import java.util.List;
import org.scoutfs.archive.tape.LibraryJobs;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape export}. */
@Command(
        name = "export",
        description = {
            "Move cartridges to mail slots, or eject one from a drive without a robot.%n",
            "The cartridges still belong to the store. When a file on one of them is needed, the agent asks"
                    + " for that cartridge.%n",
            JobCommand.HOW + "%n"
        },
        footer = {"", "Example:", "  scoutfs tape export --store /srv/warm A00017L9"})
final class ExportCommand extends JobCommand {
    @Parameters(paramLabel = "BARCODE", arity = "1..*", description = "A cartridge in the library.")
    private List<String> barcodes = List.of();

    @Override
    String kind() {
        return LibraryJobs.EXPORT;
    }

    @Override
    List<String> arguments() {
        return barcodes(barcodes);
    }
}

package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.List;
import org.scoutfs.app.archive.JobTerminal;
import org.scoutfs.archive.tape.LibraryJobs;
import org.scoutfs.error.FsException;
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
    public Integer call() throws FsException, IOException, InterruptedException {
        return run(LibraryJobs.EXPORT, JobTerminal.barcodes(commandLine(), barcodes));
    }
}

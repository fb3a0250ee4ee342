package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.archive.JobTerminal;
import org.scoutfs.archive.tape.CartridgeUse;
import org.scoutfs.archive.tape.LibraryJobs;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape set}. */
@Command(
        name = "set",
        description = {
            "Change the state of cartridges, or take a drive out of service.%n",
            "No cartridge is written or erased.%n",
            JobCommand.HOW + "%n"
        },
        footer = {
            "",
            "States:",
            "  open      It is written again. A suspect one needs 'archive verify' first.",
            "  closed    It is read and no longer written, as for a vault.",
            "  disabled  It stays out of all drives until it is set to open or closed.",
            "            Readers get another copy or wait.",
            "  lost      It is gone or destroyed. Readers get another copy or an error, and",
            "            'tape repack' recreates its copies unless it is unseen.",
            "  found     It is no longer lost, and is suspect until it is verified.",
            "A copy on a disabled or lost cartridge does not allow a file to be released.",
            "",
            "Examples:",
            "  scoutfs tape set -p /mnt/volume --state closed A00017L9",
            "  scoutfs tape set -p /mnt/volume --drain 10WT012345"
        })
final class SetCommand extends JobCommand {
    @Parameters(paramLabel = "BARCODE", description = "A cartridge of the store.")
    private List<String> barcodes = List.of();

    @Option(names = "--state", paramLabel = "STATE", description = "One of open, closed, disabled, lost and found.")
    private @Nullable String state;

    @Option(
            names = "--drain",
            paramLabel = "SERIAL",
            description = "Take the drive with this serial number out of service, and wait until it is empty."
                    + " That lasts after restarts, for all stores of the agent.")
    private @Nullable String drain;

    @Option(names = "--undrain", paramLabel = "SERIAL", description = "Put a drive back into service.")
    private @Nullable String undrain;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        if (Stream.of(drain, undrain).anyMatch(serial -> serial != null && serial.isBlank())) {
            throw mistake((drain != null ? "--drain" : "--undrain") + " needs the serial number of a drive");
        }
        if (Stream.of(state, drain, undrain).filter(Objects::nonNull).count() != 1
                || barcodes.isEmpty() != (state == null)) {
            throw mistake("give either --state and barcodes, --drain or --undrain");
        }
        if (state == null) {
            return run(
                    drain != null ? LibraryJobs.DRAIN : LibraryJobs.UNDRAIN,
                    List.of(Objects.requireNonNullElse(drain, undrain)));
        }
        return run(
                switch (state) {
                    case "open" -> CartridgeUse.OPEN;
                    case "closed" -> CartridgeUse.CLOSE;
                    case "disabled" -> CartridgeUse.DISABLE;
                    case "lost" -> CartridgeUse.LOSE;
                    case "found" -> CartridgeUse.FIND;
                    default -> throw mistake("--state expects open, closed, disabled, lost or found");
                },
                JobTerminal.barcodes(commandLine(), barcodes));
    }
}

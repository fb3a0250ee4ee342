package org.scoutfs.app.tape;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.archive.Seconds;
import org.scoutfs.archive.tape.CartridgeCheck;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape verify}. */
@Command(
        name = "verify",
        description = {
            "Read whole cartridges, and compare them with the store's indexes.%n",
            "Indexes and cartridge records that the store lacks are recreated, and a retired cartridge is taken back."
                + " A damaged cartridge becomes suspect, its damaged files are named, and the exit code is 1. A"
                + " cartridge that reads without errors is no longer suspect. Recalls and writing can use the drive in"
                + " between.%n",
            JobCommand.HOW + "%n"
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs tape verify --store /srv/warm A00017L9",
            "  scoutfs tape verify --store /srv/warm --older-than 365d"
        })
final class VerifyCommand extends JobCommand {
    @Parameters(paramLabel = "BARCODE", description = "A cartridge of the store.")
    private List<String> barcodes = List.of();

    @Option(
            names = {"-a", "--all"},
            description = "Verify all cartridges that hold tar files.")
    private boolean all;

    @Option(
            names = "--older-than",
            paramLabel = "TIME",
            converter = Seconds.class,
            description = "Verify the cartridges that were not verified within this time, or never.")
    private @Nullable Long olderThan;

    @Override
    String kind() {
        return CartridgeCheck.KIND;
    }

    @Override
    List<String> arguments() {
        if ((barcodes.isEmpty() ? 0 : 1) + (all ? 1 : 0) + (olderThan == null ? 0 : 1) != 1) {
            throw mistake("give either barcodes, --all or --older-than");
        }
        if (olderThan != null) {
            return List.of(CartridgeCheck.OLDER_THAN, Long.toString(olderThan));
        }
        return all ? List.of(CartridgeCheck.ALL) : barcodes(barcodes);
    }

    @Override
    boolean changesAlerts() {
        return true;
    }
}

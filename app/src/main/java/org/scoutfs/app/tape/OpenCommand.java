package org.scoutfs.app.tape;

import java.util.List;
import org.scoutfs.archive.tape.CartridgeUse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape open}. */
@Command(
        name = "open",
        description = {
            "Allow writing to cartridges again.%n",
            "Use it after 'close' or 'disable', or when the cause of a cartridge's failures is gone. A suspect"
                    + " cartridge needs 'verify' first.%n",
            JobCommand.HOW + "%n"
        },
        footer = {"", "Example:", "  scoutfs tape open --store /srv/warm A00017L9"})
final class OpenCommand extends JobCommand {
    @Parameters(paramLabel = "BARCODE", arity = "1..*", description = "A cartridge of the store.")
    private List<String> barcodes = List.of();

    @Override
    String kind() {
        return CartridgeUse.OPEN;
    }

    @Override
    List<String> arguments() {
        return barcodes(barcodes);
    }
}

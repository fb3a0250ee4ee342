package org.scoutfs.app.tape;

import java.util.List;
import org.scoutfs.archive.tape.CartridgeUse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape close}. */
@Command(
        name = "close",
        description = {
            "Stop writing to cartridges, for example before they go to a vault.%n",
            "Closed cartridges can still be read. This command also undoes 'disable'.%n",
            JobCommand.HOW + "%n"
        },
        footer = {"", "Example:", "  scoutfs tape close --store /srv/warm A00017L9"})
final class CloseCommand extends JobCommand {
    @Parameters(paramLabel = "BARCODE", arity = "1..*", description = "A cartridge of the store.")
    private List<String> barcodes = List.of();

    @Override
    String kind() {
        return CartridgeUse.CLOSE;
    }

    @Override
    List<String> arguments() {
        return barcodes(barcodes);
    }
}

package org.scoutfs.app.tape;

import java.util.List;
import org.scoutfs.archive.tape.CartridgeUse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape disable}. */
@Command(
        name = "disable",
        description = {
            "Keep cartridges out of all drives.%n",
            "Readers get another copy or wait. A copy on a disabled cartridge does not allow a file to be"
                    + " released. 'open' or 'close' undoes this.%n",
            JobCommand.HOW + "%n"
        },
        footer = {"", "Example:", "  scoutfs tape disable --store /srv/warm A00017L9"})
final class DisableCommand extends JobCommand {
    @Parameters(paramLabel = "BARCODE", arity = "1..*", description = "A cartridge of the store.")
    private List<String> barcodes = List.of();

    @Override
    String kind() {
        return CartridgeUse.DISABLE;
    }

    @Override
    List<String> arguments() {
        return barcodes(barcodes);
    }
}

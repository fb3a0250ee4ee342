package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.List;
import org.scoutfs.app.archive.StoresOrVolume;
import org.scoutfs.archive.tape.Barcodes;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape files}. */
@Command(
        name = "files",
        description = {
            "List the files on cartridges, from the store's indexes.%n",
            "Each file is shown with the path that it had when it was written. No cartridge is loaded.%n"
        },
        footer = {"", "Example:", "  scoutfs tape files --store /srv/warm A00017L9"})
final class FilesCommand extends ListingCommand {
    @Parameters(paramLabel = "BARCODE", arity = "1..*", description = "A cartridge of the store.")
    private List<String> barcodes = List.of();

    @Mixin
    private StoresOrVolume stores = new StoresOrVolume();

    @Override
    protected void list(Output out) throws FsException, IOException {
        for (String barcode : barcodes) {
            if (!Barcodes.problem(barcode).isEmpty()) {
                throw mistake(Barcodes.problem(barcode));
            }
        }
        try (Host host = Host.system()) {
            CopyRows.files(stores.openTapes(host), barcodes, out);
        }
    }
}

package org.scoutfs.app.tape;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.cli.output.ListingCommand;
import org.scoutfs.cli.output.Output;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape status}. */
@Command(
        name = "status",
        description = {
            "Show drives, changers, cartridges by barcode, and TapeAlert flags.%n",
            "Nothing moves, but a device clears the flags that it has reported. Name devices if other software uses"
                    + " the rest.%n",
            TapeCommand.EXPERIMENTAL
        },
        footer = {"", "Example:", "  scoutfs tape status --json"})
final class StatusCommand extends ListingCommand {
    @Parameters(paramLabel = "DEVICE", description = "A drive or changer, as /dev/sgN. Default: all of this host.")
    private List<Path> devices = List.of();

    @Override
    protected void list(Output out) throws FsException, IOException {
        StatusRows.list(devices, out);
    }
}

package org.scoutfs.app.tape;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.app.archive.ArchiveTarget;
import org.scoutfs.app.archive.JobTerminal;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape status}. */
@Command(
        name = "status",
        description = {
            "Show drives, changers, cartridges by barcode, and TapeAlert flags.%n",
            "With --store or -p, show the drives, cartridges, queues, jobs and problems of that store,"
                    + " from any host, as its" + " agent has reported them.%n",
            "With barcodes, list the files on those cartridges from the store's indexes, with the paths that they had"
                    + " when they were written. No cartridge is loaded.%n",
            "Without any of these, the devices of this host are queried. Nothing moves, but a device clears"
                    + " the flags that it has reported. If other software uses some devices, name only the others"
                    + " with --device.%n",
            TapeCommand.EXPERIMENTAL
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs tape status --store /srv/warm",
            "  scoutfs tape status -p /mnt/volume A00017L9",
            "  scoutfs tape status --json"
        })
final class StatusCommand extends ListingCommand {
    @Parameters(paramLabel = "BARCODE", description = "A cartridge whose files are listed.")
    private List<String> barcodes = List.of();

    @Option(
            names = "--device",
            paramLabel = "DEVICE",
            description = "Query this drive or changer, as /dev/sgN. Default: all of this host.")
    private List<Path> devices = List.of();

    @Mixin
    private ArchiveTarget stores = new ArchiveTarget();

    @Override
    protected void list(Output out) throws FsException, IOException {
        if (JobTerminal.barcodes(commandLine(), barcodes).isEmpty() && stores.isEmpty()) {
            StatusRows.list(devices, out);
            return;
        }
        if (!devices.isEmpty()) {
            throw mistake("--device excludes barcodes, --store and -p");
        }
        try (Host host = Host.system()) {
            List<ArchiveStore> all = stores.openTapes(host);
            if (!barcodes.isEmpty()) {
                CopyRows.files(all, barcodes, out);
                return;
            }
            for (ArchiveStore store : all) {
                out.decoration(store == all.getFirst() ? "" : "\n");
                new StoreRows(
                                store,
                                ArchiveProgress.of(store, host.clock()),
                                host.clock().wallTime().seconds(),
                                out)
                        .show();
            }
        }
    }
}

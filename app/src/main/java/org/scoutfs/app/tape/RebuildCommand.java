package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.archive.RebuildOptions;
import org.scoutfs.app.archive.StoreOptions;
import org.scoutfs.archive.backend.s3.S3Options;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape rebuild}. */
@Command(
        name = "rebuild",
        description = {
            "Recreate the lost warm place of a tape store from its cartridges.%n",
            "Name an empty directory or bucket for each store. Without --last, all cartridges in the library are read"
                    + " to their end. No cartridge is written. Run it again after an interruption, and to add"
                    + " cartridges from a shelf or one by one in a single drive. Until a restore or an agent has"
                    + " used the store, added cartridges may provide a newer state of the catalog.%n"
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs tape rebuild --store /srv/warm --last A00017L9",
            "  scoutfs tape rebuild --store /srv/first --store /srv/second /dev/sg4"
        })
final class RebuildCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private StoreOptions stores = new StoreOptions();

    @Mixin
    private S3Options buckets = new S3Options();

    @Mixin
    private RebuildOptions options = new RebuildOptions();

    @Option(
            names = {"-a", "--all"},
            description =
                    "Also read the labels and the ends of the cartridges that the store knows. Use it after the warm"
                            + " place has come back from a backup.")
    private boolean all;

    @Parameters(
            arity = "0..1",
            paramLabel = "DEVICE",
            description = "The changer, or a drive that has no changer. Default: the only one of this host.")
    private @Nullable String device;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        stores.use(buckets);
        try (Host host = Host.system()) {
            options.rebuild(commandLine(), stores, device, all, host);
        }
        return 0;
    }
}

package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.archive.BatchOptions;
import org.scoutfs.app.archive.StoresOrVolume;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.Attachment;
import org.scoutfs.archive.tape.TapeAccess;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs tape attach}. */
@Command(
        name = "attach",
        description = {
            "Make a store use the library of this host, or change when it writes.%n",
            "Run it after moving the drives or replacing the library. It ends the former host's reservations of"
                    + " the drives. With --batch or --wait and no DEVICE, it changes only those settings, and works"
                    + " from any host." + " Agents read the settings when they start.%n"
        },
        footer = {"", "Example:", "  scoutfs tape attach --store /srv/warm /dev/sg4"})
final class AttachCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private StoresOrVolume store = new StoresOrVolume();

    @Mixin
    private BatchOptions batches = new BatchOptions();

    @Option(
            names = "--drives-only",
            description = "Only end the other host's reservations. Use it before a restore from tape, when there is"
                    + " no store yet.")
    private boolean drivesOnly;

    @Parameters(
            paramLabel = "DEVICE",
            arity = "0..1",
            description = "The changer, or a drive that has no changer, as /dev/sgN. Default: the only one of"
                    + " this host.")
    private @Nullable String device;

    @Override
    public Integer call() throws FsException, IOException {
        Attachment attachment = batches.with(device);
        try (Host host = Host.system()) {
            if (drivesOnly) {
                out().println("this host can use the drives of " + attachment.takeOver(TapeAccess.ofHost(), host));
                return 0;
            }
            try (ArchiveStore opened = store.openTape(host)) {
                attachment.attach(opened, TapeAccess.ofHost(), host).forEach(out()::println);
            }
        }
        return 0;
    }
}

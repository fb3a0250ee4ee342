package org.scoutfs.app.archive;

import java.io.IOException;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;

/** {@code scoutfs archive store accept-fewer}: ends the warning that files get fewer copies than before. */
@Command(
        name = "accept-fewer",
        description = {
            "Accept that the volume has fewer stores than it had.",
            "After a store is lost, or retired without a replacement, 'scoutfs status' warns that files get"
                    + " fewer copies. Adding a store ends the warning, and so does this command. The next loss of a"
                    + " store raises it again."
        },
        footer = {"", "Example:", "  scoutfs archive store accept-fewer -p /mnt/volume"})
final class StoreAcceptFewerCommand extends VolumeStoresCommand {
    static final String HINT =
            "'scoutfs status' warns until you add a store, or run 'scoutfs archive store accept-fewer'";

    @Override
    void run(VolumeStores stores, Host host, AgentLog log) throws FsException, IOException {
        boolean fewer = stores.settings().hasFewerStores();
        ArchiveSettings settings = fewer ? stores.change(ArchiveSettings::withFewerAccepted) : stores.settings();
        log.plain("the volume has " + Counted.of(settings.activeStores(), "active store")
                + (fewer ? ", and that is accepted" : "; there is nothing to accept"));
    }
}

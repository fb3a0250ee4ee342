package org.scoutfs.app.archive;

import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.archive.pool.KnownKey;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scoutfs archive init}: creates a store in an empty directory or bucket. */
@Command(
        name = "init",
        description = {
            "Create a store for a volume in an empty directory or bucket.",
            "The volume starts to use the store when an agent is run with it as --store. 'scoutfs"
                    + " archive store add' creates a store and adds it to the volume in one step.",
            "An agent uses only a directory in which a store was created. So if the store's file"
                    + " system is not mounted, the agent notices that and waits."
        },
        footer = {"", "Example:", "  scoutfs archive init -p /mnt/volume --store /mnt/cold"})
public final class InitCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Mixin
    private NewStoreOptions layout = new NewStoreOptions();

    @Override
    public Integer call() throws FsException {
        StoreOptions stores = target.stores();
        layout.check(stores.isEmpty() ? 1 : stores.names().size());
        List<String> names = stores.names();
        for (String place : names) {
            PlaceChecker.requireNotInMemory(place);
        }
        String contents = layout.contents();
        if (contents != null) {
            PlaceChecker.requireNotInMemory(contents);
        }
        try (Host host = Host.system();
                Volume volume = new MountedVolume(target.mountPath())) {
            stores.forMount(target.mountPath());
            for (String store : names) {
                layout.make(store, KnownKey.NONE, stores.buckets(), volume, host, target.log());
            }
        }
        return 0;
    }
}

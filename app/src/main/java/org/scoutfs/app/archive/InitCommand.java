package org.scoutfs.app.archive;

import java.util.List;
import java.util.concurrent.Callable;
import org.scoutfs.archive.volume.MountedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.cli.command.CommandWithHelp;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scoutfs archive init}. */
@Command(
        name = "init",
        description = {
            "Make an empty directory or bucket the store of a volume.",
            "The volume learns of it from the first agent that names it. 'scoutfs archive store add' does both steps"
                    + " at once.",
            "An agent works only on a directory that was made so. If the file system of the store is not mounted, the"
                    + " agent notices that and waits."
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
        try (Host host = Host.system();
                Volume volume = new MountedVolume(target.mountPath())) {
            stores.forMount(target.mountPath());
            for (String store : names) {
                layout.make(store, stores.buckets(), volume, host, target.log());
            }
        }
        return 0;
    }
}

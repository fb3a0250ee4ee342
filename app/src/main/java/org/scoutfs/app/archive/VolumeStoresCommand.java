package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import picocli.CommandLine.Mixin;

/** Base class for commands that change a store of a mounted volume, and fail only by throwing. */
abstract class VolumeStoresCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    VolumePath mount = new VolumePath();

    abstract void run(VolumeStores stores, Host host, AgentLog log)
            throws FsException, IOException, InterruptedException;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        AgentLog log = ArchiveTarget.log(commandLine().getCommandSpec());
        try (Host host = Host.system();
                VolumeStores stores = new VolumeStores(mount.get(), host, log)) {
            run(stores, host, log);
        }
        return 0;
    }
}

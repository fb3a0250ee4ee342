package org.scoutfs.app.mounted;

import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** A command that shows something of a mounted volume. */
@Command
abstract class VolumeListing extends ListingCommand {
    @Mixin
    private VolumePath path = new VolumePath();

    abstract void list(IoctlFile volume, Output out) throws FsException;

    @Override
    protected final boolean printsExactNames() {
        return true;
    }

    @Override
    protected final void list(Output out) throws FsException {
        try (IoctlFile volume = path.open()) {
            list(volume, out);
        }
    }
}

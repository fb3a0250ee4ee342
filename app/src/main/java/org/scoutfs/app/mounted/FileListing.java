package org.scoutfs.app.mounted;

import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.OpenFlags;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** A command that shows something of one file. */
@Command
abstract class FileListing extends ListingCommand {
    @Parameters(index = "0", paramLabel = "FILE", description = "Look at this file or directory.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before list
    private String path;

    abstract void list(IoctlFile file, Output out) throws FsException;

    @Override
    protected final boolean printsExactNames() {
        return true;
    }

    @Override
    protected final void list(Output out) throws FsException {
        try (IoctlFile file = IoctlFile.open(path, OpenFlags.O_RDONLY)) {
            list(file, out);
        }
    }
}

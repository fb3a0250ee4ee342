package org.scoutfs.app.mounted;

import java.util.concurrent.Callable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.OpenFlags;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** A command that changes one file and says nothing when it succeeds. */
@Command
abstract class FileChange extends CommandWithHelp implements Callable<Integer> {
    @Parameters(index = "0", paramLabel = "FILE", description = "Change this file.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private String path;

    /** Refuses a call that makes no sense, before the file is opened. */
    void check() {}

    /** How the file is opened. */
    int flags() {
        return OpenFlags.O_RDWR;
    }

    abstract void change(IoctlFile file) throws FsException;

    @Override
    public final Integer call() throws FsException {
        check();
        try (IoctlFile file = IoctlFile.open(path, flags())) {
            change(file);
        }
        return 0;
    }

    /** As it was given. */
    final String path() {
        return path;
    }
}

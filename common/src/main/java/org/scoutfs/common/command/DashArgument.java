package org.scoutfs.common.command;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/** The argument {@code -} of commands that take it for standard input. */
public final class DashArgument {
    private DashArgument() {}

    /** Refuses {@code -} among other names if a file has that name: a shell may have made it of {@code *}. */
    public static void requireUnambiguous(List<String> arguments) throws FsException {
        if (arguments.size() > 1 && arguments.contains("-") && Files.exists(Path.of("-"), LinkOption.NOFOLLOW_LINKS)) {
            throw new FsException(
                    Errno.EINVAL,
                    "'-' stands for standard input, but it is also a name in this directory",
                    new Advice("write ./- or ./* for files, and give - alone for standard input"));
        }
    }
}

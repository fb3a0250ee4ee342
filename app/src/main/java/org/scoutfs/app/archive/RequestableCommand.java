package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.scoutfs.app.usercommands.RequestOptions;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import picocli.CommandLine.Mixin;

/** Base class for commands whose work any user can ask of the agent, and root can also do with the stores. */
abstract class RequestableCommand extends FilesCommand {
    @Mixin
    private RequestOptions requests = new RequestOptions();

    /** Makes requests of one kind, and waits for them. Returns the exit code. */
    final int request(IndexMark.Kind kind, List<Path> files) throws FsException, IOException {
        try (OwnAgent own = new OwnAgent(kind, err())) {
            return requests.run(commandLine(), kind, files, own);
        }
    }

    @Override
    void checkOptions() {
        requests.requireNone(commandLine());
    }

    @Override
    List<Path> withListed(List<Path> arguments) throws FsException, IOException {
        return requests.withListed(arguments);
    }
}

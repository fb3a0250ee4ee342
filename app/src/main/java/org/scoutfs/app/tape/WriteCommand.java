package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.tape.JobKinds;
import org.scoutfs.error.FsException;
import picocli.CommandLine.Command;

/** {@code scoutfs tape write}. */
@Command(
        name = "write",
        description = {
            "Write the waiting files to tape now.%n",
            "The agent begins a batch without waiting for --batch or --wait, and this command ends when"
                    + " the batch is on tape. Files that have not settled yet are not included."
                    + " If no file waits, it writes the latest state of the catalog.%n"
        },
        footer = {"", "Example:", "  scoutfs tape write --store /srv/warm"})
final class WriteCommand extends JobCommand {

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        return run(JobKinds.WRITE, List.of());
    }
}

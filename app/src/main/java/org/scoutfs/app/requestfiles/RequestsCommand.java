package org.scoutfs.app.requestfiles;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.system.Signals;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive requests}. */
@Command(
        name = "requests",
        description = {
            "Answer the request files that users save in a folder, until a signal ends it.",
            "It is for users behind NFS, Samba or SFTP, who cannot run commands. Each request runs with the rights of"
                    + " its owner. It needs root, and an archive agent on this host."
        },
        footer = {
            "",
            "A request is a text file NAME.request. Each line has a command and a path: state, stage, release, pin"
                + " SPAN, unpin, deleted or undelete. Paths begin in the directory that contains the folder. The file"
                + " NAME.answer.txt replaces the request.",
            "",
            "Example:",
            "  scoutfs archive requests /mnt/archive/requests"
        })
public final class RequestsCommand extends CommandWithHelp implements Callable<Integer> {
    private static final long POLL_MILLIS = 500;

    @Parameters(paramLabel = "DIR", description = "The folder. It belongs to root, and has the mode 1777.")
    private Path folder = Path.of("");

    /** The service starts itself with this for each request, as the owner of the request. */
    @Option(names = RequestProcess.ANSWER, hidden = true, paramLabel = "NAME")
    private @Nullable Path answer;

    @Option(names = RequestProcess.EARLY, hidden = true)
    private boolean early;

    @Override
    public Integer call() throws FsException, IOException, InterruptedException {
        if (answer != null) {
            Object main = commandLine().getCommandSpec().root().userObject();
            RequestFile.answer(folder, answer, early, (CommandLines) main);
            return 0;
        }
        CountDownLatch stop = new CountDownLatch(1);
        try (RequestFolder requests = new RequestFolder(folder, this::log)) {
            Signals.on("INT", stop::countDown);
            Signals.on("TERM", stop::countDown);
            log("serving " + ShownText.of(NameText.of(folder)));
            do {
                requests.poll();
            } while (!stop.await(POLL_MILLIS, TimeUnit.MILLISECONDS));
        }
        return 0;
    }

    private void log(String line) {
        err().println("scoutfs requests: " + line);
    }
}

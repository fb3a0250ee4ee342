package org.scoutfs.app.archive;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.usercommands.Requests;
import org.scoutfs.app.usercommands.UserOptions;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.value.TimeSpan;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive pin}: stages files, and keeps them from being released until a date. */
@Command(
        name = "pin",
        description = {
            "Stage files, and keep them from being released until a date.",
            "Any user can pin files that they own or may read, up to a limit on the total size and on"
                    + " the duration. A new pin on a file replaces your earlier one. Files that are added to a"
                    + " directory later are not pinned."
        },
        footer = {
            "",
            "Examples:",
            "  scoutfs archive pin --for 2w results",
            "  scoutfs archive pin --until 2030-03-01 results/a.dat",
            "  scoutfs archive pin --cancel results"
        })
final class PinCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private UserOptions options = new UserOptions();

    @Option(
            names = "--until",
            paramLabel = "TIME",
            converter = Moment.class,
            description = "End the pins after this day, or at this time, such as 2030-03-01 18:30.")
    private Moment.@Nullable At until;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            converter = TimeSpan.Unambiguous.class,
            description = "End the pins after this long, such as 12h or 2w.")
    private @Nullable Long seconds;

    @Option(names = "--no-wait", description = "Return without waiting until offline files are staged.")
    private boolean noWait;

    @Option(names = "--cancel", description = "Remove your pins. Root removes the pins of all users.")
    private boolean cancel;

    @Parameters(arity = "1..*", paramLabel = "FILE", description = UserOptions.FILES)
    private List<String> paths = List.of();

    @Override
    public Integer call() throws FsException, IOException {
        if (cancel && (until != null || seconds != null)) {
            throw mistake("--cancel goes with neither --until nor --for");
        }
        return cancel
                ? Requests.run(commandLine(), options, paths, BulkOrder.UNPIN, 0, false)
                : Requests.run(commandLine(), options, paths, BulkOrder.PIN, end(), !noWait);
    }

    private long end() {
        long now = Instant.now().getEpochSecond();
        long end;
        if (until != null && seconds == null) {
            end = until.unixSeconds();
        } else if (seconds != null && until == null) {
            end = now + seconds;
        } else {
            throw mistake("say when the pins end, with either --until or --for");
        }
        if (end <= now || (until != null && until.ago())) {
            throw mistake("the pins must end in the future: give --until a later date, or --for a span such as 2w");
        }
        if (end > IndexMark.MAX_NUMBER) {
            throw mistake("the pins must end before the year 2106");
        }
        return end;
    }
}

package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.scoutfs.app.usercommands.FileState;
import org.scoutfs.app.usercommands.UserOptions;
import org.scoutfs.app.usercommands.UserReport;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.agent.Explainer;
import org.scoutfs.archive.agent.Explanation;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.volume.AgentQuestions;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive state}: lists files, with their archive state or one other aspect. */
@Command(
        name = "state",
        description = {
            "List files with their archive state and their copies.",
            "Any user can ask about files that they own or may read. No file is recalled."
        },
        footer = {
            "",
            "States:",
            "  online     on disk only: it is empty, or its current contents are not archived",
            "  archived   on disk and in the archive",
            "  offline    only in the archive",
            "  partial    partly on disk, partly only in the archive",
            "  staging    a user has requested that it be staged",
            "",
            "Examples:",
            "  scoutfs archive state results",
            "  scoutfs archive state --copies results/a.dat",
            "  scoutfs archive state --sums results > SHA256SUMS"
        })
final class StateCommand extends CommandWithHelp implements Callable<Integer> {
    @Mixin
    private UserOptions options = new UserOptions();

    @Option(
            names = "--copies",
            description = "Ask the stores, and show the copy in each: its cartridges, whether it is damaged, and when"
                    + " it was verified. Only root can.")
    private boolean copies;

    @Option(
            names = "--sums",
            description = "Print the recorded SHA-256 in the format of sha256sum. The exit code is 1 if a file has"
                    + " none for its current contents.")
    private boolean sums;

    @Option(
            names = "--explain",
            description = "Show the rule of each file, what the agent does with the file next, and when. An agent must"
                    + " run on this host.")
    private boolean explain;

    @Parameters(
            arity = "0..*",
            paramLabel = "FILE",
            description = UserOptions.FILES + " Default: the working directory.")
    private List<String> paths = List.of();

    private boolean begun;

    @Override
    public Integer call() throws FsException, IOException {
        if (copies && sums || explain && (copies || sums)) {
            throw mistake("give only one of --copies, --sums and --explain");
        }
        if (!copies && !explain) {
            return options.list(commandLine(), paths, sums ? StateCommand::printSum : this::printState);
        }
        try (Host host = Host.system();
                FileCopies stores =
                        new FileCopies(host, ArchiveTarget.log(commandLine().getCommandSpec()))) {
            AgentQuestions agent = new AgentQuestions(host.clock());
            return options.list(
                    commandLine(),
                    paths,
                    copies ? stores::print : (file, report) -> explain(agent, file.path(), report));
        }
    }

    private void printState(FileState file, UserReport report) {
        if (!begun) {
            report.decoration(FileState.HEADING);
            begun = true;
        }
        report.row(file);
    }

    private static void printSum(FileState file, UserReport report) {
        if (file.sha256().isEmpty()) {
            report.failed(
                    file.path(),
                    Errno.ENODATA,
                    ArchiveRecord.copies(file.facts()).isEmpty()
                            ? "no sum yet: its present contents are not archived"
                            : "it was archived without a sum; use sha256sum");
        } else {
            report.exactLines(file.sumLine());
            report.result(file);
        }
    }

    private void explain(AgentQuestions agent, String path, UserReport report) throws FsException {
        Explanation next;
        try (IoctlFile file = IoctlFile.open(path, OpenFlags.O_RDONLY | OpenFlags.O_NONBLOCK)) {
            next = Explanation.decode(agent.ask(file, Explainer.KIND, new byte[0]));
        } catch (FsException e) {
            // Without an agent, all further files would fail too.
            if (e.errno() == Errno.ENXIO) {
                throw e;
            }
            report.failed(path, e.errno(), Failures.reason(e));
            return;
        }
        NamedValues text = new NamedValues(NamedValues.Style.COLON)
                .text("file", ShownText.of(path))
                .text("rule", ShownText.of(next.rule()))
                .text("copies", next.copies() + (next.copies() > next.wanted() ? "" : " of " + next.wanted()))
                .text("next", ShownText.of(next.text()));
        if (next.whenSeconds() != 0) {
            text.text("when", LocalTimes.text(next.whenSeconds()));
        }
        NamedValues row = NamedValues.shownAs((begun ? "\n" : "") + text.text())
                .text("path", path)
                .text("rule", next.rule())
                .unsigned("copies", next.copies())
                .unsigned("copies_wanted", next.wanted())
                .text("next", next.next().name().toLowerCase(Locale.ROOT));
        if (next.whenSeconds() != 0) {
            row.signed("when", next.whenSeconds());
        }
        report.row(row.text("text", next.text()));
        begun = true;
    }
}

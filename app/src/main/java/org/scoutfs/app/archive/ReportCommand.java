package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.agent.OwnFigures;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.upkeep.Census;
import org.scoutfs.archive.upkeep.Report;
import org.scoutfs.archive.volume.AgentQuestions;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.MountCalls;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive report}: sums up who has how much where, and whether the rules are met. */
@Command(
        name = "report",
        exitCodeList = {"1:A file lacks a copy, has one that its rule does not allow, or could not be counted."},
        description = {
            "Sum up the files and their past by owner, project, directory or store, and check them against their"
                    + " rules.",
            "The report of the whole volume is the one that the agents make each day. With DIR, --fresh or --files, it"
                    + " is counted now, which reads all inodes of the volume and its catalog. Users see their own"
                    + " figures of the daily report, and need an agent on this host."
        },
        footer = {
            "",
            "All bytes are sizes of files, except those on disk and those that a store holds. PAST is what is kept of"
                    + " removed and overwritten files, and NEW what was archived in the last 30 days.",
            "",
            "Examples:",
            "  scoutfs archive report -p /mnt/volume --by store",
            "  scoutfs archive report /mnt/volume/projects --by directory --csv",
            "  scoutfs archive report /mnt/volume/projects/a --files"
        })
final class ReportCommand extends ListingCommand {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Parameters(
            paramLabel = "DIR",
            arity = "0..1",
            description = "Count only what is or was last below this directory.")
    private @Nullable String directory;

    @Option(
            names = "--by",
            paramLabel = "WHAT",
            description = "Show a row for each owner, project, directory or store. The default is owner.")
    private ReportRows.By by = ReportRows.By.OWNER;

    @Option(names = "--fresh", description = "Count the whole volume now, and keep that as the latest report.")
    private boolean fresh;

    @Option(
            names = "--files",
            description = "List the files that lack a copy or have a misplaced one, in place of the sums.")
    private boolean listsFiles;

    @Option(names = "--csv", description = "Print comma-separated values with whole numbers, for a spreadsheet.")
    private boolean csv;

    @Override
    protected void list(Output plain) throws FsException, IOException {
        if (csv && isJson()) {
            throw mistake("give --csv or --json, not both");
        }
        if (!target.stores().isEmpty()) {
            throw mistake("a report covers all stores: leave out --store, and see --by store");
        }
        if (directory != null
                && !Files.isDirectory(NameText.path(directory))
                && Files.exists(NameText.path(directory))) {
            throw new FsException(
                    Errno.ENOTDIR, "'" + directory + "' is no directory", new Advice("see 'scoutfs archive state'"));
        }
        String top = directory == null ? "" : ArchiveTarget.inVolume(directory, true);
        Output out = csv ? Output.csv(out()) : plain;
        Report report;
        try (Host host = Host.system()) {
            report = MountCalls.geteuid() == 0 ? ofAll(host, top, out) : ofUser(host, top, out);
        } finally {
            out.end();
        }
        if (directory != null && report.rows().isEmpty() && Files.notExists(NameText.path(directory))) {
            throw new FsException(
                    Errno.ENOENT, "'" + directory + "' does not exist, and the archive has no past of it");
        }
        requireSound(report);
    }

    private Report ofAll(Host host, String top, Output out) throws FsException, IOException {
        try (ArchiveTarget.Opened opened = target.open(host, true)) {
            if (directory != null) {
                target.requireOnVolume(directory, opened.volume());
            }
            // The progress must not get between the rows.
            ArchiveContext context = opened.context().with(new AgentLog(err(), err(), ArchiveTarget.isTerminal()));
            Report report = top.isEmpty() && !fresh && !listsFiles ? Report.saved(context) : null;
            if (report == null) {
                Census census = new Census(context, top, (path, owner, fault) -> {
                    if (listsFiles) {
                        context.log().clearProgress();
                        out.row(NamedValues.shownAs(ShownText.of(path + ": " + fault) + "\n")
                                .text("path", path)
                                .unsigned("uid", owner)
                                .text("fault", fault));
                    }
                });
                report = census.count();
                if (top.isEmpty()) {
                    census.save(report);
                }
                context.log().clearProgress();
            }
            if (!listsFiles) {
                ReportRows rows = new ReportRows(report, context.nowSeconds());
                rows.addRoom(context);
                rows.show(by, out);
            }
            return report;
        }
    }

    private Report ofUser(Host host, String top, Output out) throws FsException {
        if (fresh || listsFiles || top.lastIndexOf('/') > 0) {
            throw new FsException(
                    Errno.EPERM,
                    "only root can have the volume counted now",
                    new Advice(
                            "leave out --fresh, --files and a DIR below the top of the volume, or see 'scoutfs usage'"
                                    + " and 'scoutfs archive state'"));
        }
        String on = directory != null && Files.isDirectory(NameText.path(directory)) ? directory : target.mountPath();
        try (IoctlFile open = IoctlFile.open(on, OpenFlags.O_RDONLY | OpenFlags.O_DIRECTORY)) {
            byte[] answer = new AgentQuestions(host.clock()).ask(open, OwnFigures.KIND, new byte[0]);
            Report report = Report.decode(Fields.decode(answer))
                    .grouped(key -> top.isEmpty() || key.directory().equals(top) ? key : null);
            new ReportRows(report, host.clock().wallTime().seconds()).show(by, out);
            return report;
        }
    }

    private void requireSound(Report report) throws FsException {
        List<String> faults = new ArrayList<>();
        long lacking = report.total(Report.LACKING_FILES);
        long misplaced = report.total(Report.MISPLACED_FILES);
        if (lacking > 0) {
            faults.add(Counted.of(lacking, "file lacks", "files lack") + " a copy");
        }
        if (misplaced > 0) {
            faults.add(Counted.of(misplaced, "file has", "files have") + " a copy that the rules do not allow");
        }
        if (!report.gap().isEmpty()) {
            faults.add("the report is not complete: " + report.gap());
        }
        if (!faults.isEmpty()) {
            String advice = MountCalls.geteuid() != 0
                    ? "'scoutfs archive state' shows the copies of your files"
                    : (listsFiles ? "" : "--files lists them as they are now; ")
                            + (misplaced > 0
                                    ? "'scoutfs archive purge --misplaced' erases such copies"
                                    : "'scoutfs status' says whether the agents are behind");
            throw new FsException(Errno.ENODATA, String.join("; ", faults), new Advice(advice));
        }
    }
}

package org.scoutfs.app.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.past.FileChanges;
import org.scoutfs.archive.past.Past;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scoutfs archive log}: shows how a path has changed over the states of the catalog. */
@Command(
        name = "log",
        description = {
            "Show how a file or directory has changed over time, according to the catalog. The newest line comes last."
                    + " It also works for removed files.",
            PastPaths.HELP
        },
        footer = {
            "",
            "There is one line for each state of the catalog in which the file's attributes or"
                    + " contents changed. It shows the time, type and mode, owner, group, size, time of the"
                    + " last change of contents, and whether the contents are in the store: archived, not"
                    + " archived, or an interim copy of a file that was in use. With several paths, each line"
                    + " begins with its path.",
            "",
            "For a directory, further lines count the files below it that were changed, removed or added. A moved file"
                    + " counts as both. Give the time after 'since' to 'scoutfs archive rollback' to undo such a line.",
            "",
            "Examples:",
            "  scoutfs archive log report.tar",
            "  scoutfs archive log --store /mnt/cold /projects/report.tar"
        })
final class LogCommand extends ListingCommand {
    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Mixin
    private PathList paths = new PathList();

    private long failures;

    @Override
    protected void list(Output out) throws FsException, IOException {
        try (PastPaths pasts = new PastPaths(commandLine(), target, null)) {
            paths.forEach(path -> {
                try {
                    log(pasts, path, row -> out.row(paths.isSingle() ? row : new NamedRow(path, row)));
                } catch (FsException e) {
                    if (paths.isSingle() || e.errno() == Errno.ENXIO) {
                        throw e;
                    }
                    failures++;
                    remark(Reason.of(e));
                }
                return true;
            });
        }
        if (failures > 0) {
            throw new FsException(Errno.ENOENT, "log failed for " + Counted.of(failures, "name"));
        }
    }

    private static void log(PastPaths pasts, String given, Consumer<Row> rows) throws FsException {
        UserPath path;
        try {
            path = pasts.resolve(given, false);
            boolean isDirectory = Files.isDirectory(path.path(), LinkOption.NOFOLLOW_LINKS);
            if (path.ask((past, names) -> log(past, names, isDirectory, rows))) {
                return;
            }
        } catch (FsException | IOException e) {
            throw UserPath.failure(given, e);
        }
        String missing = path.isReadDirectly() ? "no state in the catalog has" : "the archive has no file of yours at";
        throw new FsException(Errno.ENOENT, path.withHiddenPast(missing + " '" + given + "'"));
    }

    /** Returns whether the past has anything of the path. A user may have files in the directory of another. */
    private static boolean log(Past past, List<byte[]> names, boolean isDirectory, Consumer<Row> rows)
            throws FsException, IOException {
        List<PathHistory.Moment> moments = new ArrayList<>();
        NavigableMap<Long, FileChanges> changes = new TreeMap<>();
        try {
            past.log(names, moments::add);
            if (isDirectory
                    || moments.stream()
                            .anyMatch(moment ->
                                    Modes.isDirectory(moment.inode().item().mode()))) {
                past.changes(names, some -> changes.merge(some.unixSeconds(), some, FileChanges::plus));
            }
            return !moments.isEmpty() || !changes.isEmpty();
        } finally {
            // A damaged catalog still shows its sound part.
            for (PathHistory.Moment moment : moments) {
                while (!changes.isEmpty() && changes.firstKey() < moment.state().unixSeconds()) {
                    rows.accept(new ChangesRow(changes.pollFirstEntry().getValue()));
                }
                rows.accept(new LogRow(moment));
            }
            changes.values().forEach(some -> rows.accept(new ChangesRow(some)));
        }
    }

    private record ChangesRow(FileChanges files) implements Row {
        @Override
        public String text() {
            return String.format(
                    Locale.ROOT,
                    "%s  files: %,d changed, %,d removed, %,d added since %s\n",
                    LocalTimes.text(files.unixSeconds()),
                    files.changed(),
                    files.removed(),
                    files.added(),
                    LocalTimes.text(files.sinceSeconds()));
        }

        @Override
        public void fields(FieldSink to) {
            to.signed("time", files.unixSeconds());
            to.text("change", "files");
            to.signed("since", files.sinceSeconds());
            to.unsigned("changed", files.changed());
            to.unsigned("removed", files.removed());
            to.unsigned("added", files.added());
        }
    }

    private record NamedRow(String path, Row row) implements Row {
        @Override
        public String text() {
            return ShownText.of(path) + ": " + row.text();
        }

        @Override
        public void fields(FieldSink to) {
            to.text("path", path);
            row.fields(to);
        }
    }
}

package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.function.Consumer;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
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
            if (path.ask((past, names) -> past.log(names, moment -> rows.accept(new LogRow(moment))))) {
                return;
            }
        } catch (FsException | IOException e) {
            throw UserPath.failure(given, e);
        }
        String missing = path.isReadDirectly() ? "no state in the catalog has" : "the archive has no file of yours at";
        throw new FsException(Errno.ENOENT, path.withHiddenPast(missing + " '" + given + "'"));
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

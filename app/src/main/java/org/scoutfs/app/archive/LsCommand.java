package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.LocalTimes;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.past.DeletedFile;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.archive.past.Past;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Modes;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive ls}: lists a directory as a state of the catalog has it. */
@Command(
        name = "ls",
        description = {
            "List a directory as it was at an earlier time, or the files that were deleted below it.",
            PastPaths.HELP
        },
        footer = {
            "",
            "There is one line for each name, unsorted. It shows the type and mode, owner, group,"
                    + " size, time of the last change of contents, whether the contents are in the store, and"
                    + " the name.",
            "",
            "With --deleted, each line shows when the catalog last had the file, its size, whether its contents were"
                    + " archived at that time, and its path. The path of a directory ends with /. A file is"
                    + " left out if it was only moved, if it has another name, or if its path exists again.",
            "",
            "Examples:",
            "  scoutfs archive ls --deleted projects | sort",
            "  scoutfs archive ls --at 3h /mnt/volume/projects",
            "  scoutfs archive ls --store /mnt/cold --at yesterday /projects"
        })
final class LsCommand extends ListingCommand {
    private static final String DELETED_LINE = "%-19s %11s  %-12s  %s\n";

    @Mixin
    private ArchiveTarget target = new ArchiveTarget();

    @Option(names = "--deleted", description = "List the deleted files and directories at and below DIR, of all times.")
    private boolean deleted;

    @Option(names = "--at", paramLabel = "TIME", converter = Moment.class, description = Moment.AT)
    private Moment.@Nullable At at;

    @Parameters(
            arity = "0..1",
            paramLabel = "DIR",
            description = "Name a directory or file, which need not exist any more. Default: the working directory.")
    private String given = ".";

    private boolean any;

    @Override
    protected void list(Output out) throws FsException {
        if (deleted && at != null) {
            throw mistake("--deleted and --at exclude each other");
        }
        try (PastPaths paths = new PastPaths(commandLine(), target, null)) {
            UserPath path = paths.resolve(given, deleted || given.endsWith("/"));
            if (deleted) {
                listDeleted(path, out);
            } else {
                path.find(Moment.seconds(at), Past.Purpose.LIST, found -> list(found, out));
            }
        } catch (FsException | IOException e) {
            throw UserPath.failure(given, e);
        }
    }

    private static void list(Past.Found found, Output out) throws FsException, IOException {
        out.decoration("as of " + LocalTimes.text(found.state().unixSeconds()) + "\n");
        EarlierFile top = found.way().getLast();
        if (!Modes.isDirectory(top.listed().inode().item().mode())) {
            out.row(new Line(found.state(), NameText.decode(top.name()), top.listed()));
            return;
        }
        try (EarlierFile.Names names = top.names()) {
            for (EarlierFile file = names.next(); file != null; file = names.next()) {
                out.row(new Line(found.state(), NameText.decode(file.name()), file.listed()));
            }
        }
    }

    private void listDeleted(UserPath path, Output out) throws FsException, IOException {
        Predicate<List<DeletedFile>> print = files -> {
            if (!any && !files.isEmpty()) {
                out.decoration(DELETED_LINE.formatted("LAST SEEN", "SIZE", "CONTENTS", "PATH"));
                any = true;
            }
            files.forEach(file -> out.row(new DeletedRow(path.shown(file), file)));
            // checkError() flushes, and detects that the reader of a pipe has gone.
            return !out().checkError();
        };
        String hidden = path.findDeleted(_ -> true, print) ? path.findEarlier(print) : "";
        if (!any) {
            remark("the archive knows no deleted file" + (path.isReadDirectly() ? "" : " of yours") + " at or below '"
                    + given + "'");
        }
        if (!hidden.isEmpty()) {
            remark(hidden);
        }
    }

    private record Line(CatalogState state, String name, EarlierFile.Listed file) implements Row {
        private ShownInode shown() {
            return new ShownInode(file.inode().item(), file.stored());
        }

        @Override
        public String text() {
            byte[] target = file.inode().target();
            String link = target == null ? "" : " -> " + ShownText.of(NameText.decode(target));
            return "%s  %-12s  %s%s\n".formatted(shown().attributes(), shown().contents(), ShownText.of(name), link);
        }

        @Override
        public void fields(FieldSink to) {
            to.signed("time", state.unixSeconds());
            to.text("name", name);
            to.unsigned("ino", file.ino());
            shown().fields(to);
            if (file.inode().target() != null) {
                to.text("target", NameText.decode(file.inode().target()));
            }
        }
    }

    private record DeletedRow(String path, DeletedFile file) implements Row {
        /** Returns the inode to show. An empty file counts as archived, because the catalog has everything about it. */
        private ShownInode inode() {
            InodeItem item = file.inode().item();
            return new ShownInode(item, item.size() == 0 ? PathHistory.Stored.ARCHIVED : file.stored());
        }

        @Override
        public String text() {
            InodeItem item = file.inode().item();
            boolean regular = Modes.isRegular(item.mode());
            return DELETED_LINE.formatted(
                    LocalTimes.text(file.state().unixSeconds()),
                    regular ? ByteSizes.humanSpaced(item.size()) : "-",
                    regular ? inode().contents() : "-",
                    ShownText.of(path) + (Modes.isDirectory(item.mode()) && !path.endsWith("/") ? "/" : ""));
        }

        @Override
        public void fields(FieldSink to) {
            to.text("path", path);
            to.signed("last_seen", file.state().unixSeconds());
            inode().fields(to);
        }
    }
}

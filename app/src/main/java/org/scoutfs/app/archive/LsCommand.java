package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.past.Catalogs;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.host.Host;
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
            "List a directory as it was at an earlier time, from the catalog in the store.",
            "With --store, no mount is needed."
        },
        footer = {
            "",
            "There is one line for each name, unsorted. It shows the type and mode, owner, group,"
                    + " size, time of the last change of contents, whether the contents are in the store, and"
                    + " the name.",
            "",
            "Examples:",
            "  scoutfs archive ls -p /mnt/volume --at 3h /projects",
            "  scoutfs archive ls --store /mnt/cold --at yesterday /projects"
        })
final class LsCommand extends ListingCommand {
    @Mixin
    private StoresOrVolume stores = new StoresOrVolume();

    @Option(names = "--at", paramLabel = "TIME", converter = Moment.class, description = Moment.AT)
    private Moment.@Nullable At at;

    @Parameters(
            paramLabel = "DIR",
            description = "Name a directory or file by its path from the root of the volume. Symbolic links are not"
                    + " followed.")
    @SuppressWarnings("NullAway.Init") // picocli sets this field before call().
    private String path;

    private record Checked(CatalogState state, CatalogLookup lookup) {}

    @Override
    protected void list(Output out) throws FsException, IOException {
        try (Host host = Host.system();
                StoresOrVolume.OpenCatalogs opened = stores.catalogs(host, this::remark)) {
            Catalogs catalogs = opened.catalogs();
            catalogs.restrictTo(LogCommand.names(path));
            // The listing is read once before anything is printed, because damage may show only halfway through.
            Checked checked = catalogs.use(Moment.seconds(at), (catalog, state) -> {
                Checked candidate = new Checked(state, catalog.lookup(state));
                list(candidate, _ -> {});
                return candidate;
            });
            out.decoration("as of " + LogRow.time(checked.state.unixSeconds()) + "\n");
            list(checked, out::row);
        }
    }

    private void list(Checked from, Consumer<Row> rows) throws FsException, IOException {
        List<Entry> found = LogCommand.find(from.lookup, path);
        Entry last = found.isEmpty() ? CatalogLookup.ROOT : found.getLast();
        CatalogLookup.EntryVisitor visitor = entry -> {
            CatalogInode inode = from.lookup.inode(entry.ino());
            if (inode != null) {
                rows.accept(new Line(from.state, entry, inode));
            }
            return true;
        };
        if (last.type() == DirentType.DIRECTORY.code()) {
            from.lookup.entries(last.ino(), visitor);
        } else {
            visitor.entry(last);
        }
    }

    private record Line(CatalogState state, Entry entry, CatalogInode inode) implements Row {
        private ShownInode shown() {
            return new ShownInode(inode.item(), ContentsChoice.stored(entry.ino(), inode));
        }

        @Override
        public String text() {
            ShownInode shown = shown();
            return "%s  %-12s  %s%s\n"
                    .formatted(
                            shown.attributes(),
                            shown.contents(),
                            ShownText.of(NameText.decode(entry.name())),
                            inode.target() == null ? "" : " -> " + ShownText.of(NameText.decode(inode.target())));
        }

        @Override
        public void fields(FieldSink to) {
            to.signed("time", state.unixSeconds());
            to.text("name", NameText.decode(entry.name()));
            to.unsigned("ino", entry.ino());
            shown().fields(to);
            if (inode.target() != null) {
                to.text("target", NameText.decode(inode.target()));
            }
        }
    }
}

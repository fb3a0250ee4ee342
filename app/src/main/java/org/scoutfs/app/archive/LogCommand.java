package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.common.Advice;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code scoutfs archive log}. */
@Command(
        name = "log",
        description = {
            "Show how a file or directory has changed, as the catalog in the store has it. The newest line comes last.",
            "No mount is needed, and the file may have been removed."
        },
        footer = {
            "",
            "A line for each state in which it had other attributes or contents than before: time, type and mode,"
                    + " owner, group, size, time of the last change of contents, and whether the contents are in the"
                    + " store: archived, not archived, or an interim copy of a file that was in use.",
            "",
            "Example:",
            "  scoutfs archive log --store /mnt/tape /projects/report.tar"
        })
public final class LogCommand extends ListingCommand {
    @Mixin
    private StoreOptions stores = new StoreOptions();

    @Parameters(
            paramLabel = "PATH",
            description = "Name a file or directory from the root of the volume. Symbolic links are not followed.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private String path;

    @Override
    protected void list(Output out) throws FsException {
        try (Host host = Host.system();
                Catalogs catalogs = Catalogs.ofNames(stores, host, this::remark)) {
            List<PathHistory.Moment> moments;
            try {
                moments = catalogs.use(null, (catalog, _) -> moments(catalog, Set.of()));
            } catch (FsException e) {
                listSound(catalogs.leastDamaged(), out);
                throw e;
            }
            if (moments.isEmpty()) {
                throw new FsException(
                        Errno.ENOENT,
                        "no state in the catalog has '%s': name a path from the root of the volume, such as /projects/file"
                                .formatted(path));
            }
            moments.forEach(moment -> out.row(new LogRow(moment)));
        }
    }

    private List<PathHistory.Moment> moments(Catalog catalog, Set<CatalogState> damaged)
            throws FsException, IOException {
        return new PathHistory(catalog, names(path), ShownInode::stored).moments(damaged);
    }

    private void listSound(Catalogs.@Nullable Damage damage, Output out) throws FsException {
        try {
            if (damage != null) {
                moments(damage.catalog(), damage.states()).forEach(moment -> out.row(new LogRow(moment)));
            }
        } catch (IOException e) {
            // the first failure is reported
        }
    }

    /** The names on the way from the root. */
    public static List<byte[]> names(String path) {
        List<byte[]> names = new ArrayList<>();
        for (String name : path.split("/", -1)) {
            if (name.equals("..")) {
                if (!names.isEmpty()) {
                    names.removeLast();
                }
            } else if (!name.isEmpty() && !name.equals(".")) {
                names.add(NameText.encode(name));
            }
        }
        return names;
    }

    /** The entries on the way from the root to a path that a state must have. */
    static List<Entry> find(CatalogLookup state, String path) throws FsException, IOException {
        List<byte[]> names = names(path);
        List<Entry> found = state.path(names);
        if (found.size() < names.size()) {
            throw new FsException(
                    Errno.ENOENT,
                    "that state has no '" + path + "'",
                    new Advice(
                            "name a path from the root of the volume; 'scoutfs archive log' shows when it was there"));
        }
        return found;
    }
}

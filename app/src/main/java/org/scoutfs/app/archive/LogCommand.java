package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.past.Catalogs;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.archive.volume.AgentQuestions;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.output.FieldSink;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParameterException;

/** {@code scoutfs archive log}: shows how a path has changed over the states of the catalog. */
@Command(
        name = "log",
        description = {
            "Show how a file or directory has changed over time, according to the catalog in the"
                    + " store. The newest line comes last.",
            "It also works for removed files. Without --store and -p, it asks the archive agent of"
                    + " this host, which shows users only their own files.",
            "With --store (which needs no mount) or with -p, it needs root and takes one path,"
                    + " relative to the root of the volume. Symbolic links in earlier states are not followed."
                    + " With several stores, it uses the newest catalog that has the path."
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
public final class LogCommand extends ListingCommand {
    @Mixin
    private StoresOrVolume stores = new StoresOrVolume();

    @Mixin
    private PathList paths = new PathList();

    private long failures;

    @Override
    protected void list(Output out) throws FsException, IOException {
        if (stores.isEmpty()) {
            askAll(out);
            return;
        }
        if (paths.arguments().size() > 1) {
            throw new ParameterException(commandLine(), "with --store, name one path");
        }
        String path = paths.arguments().getFirst();
        try (Host host = Host.system();
                StoresOrVolume.OpenCatalogs opened = stores.catalogs(host, this::remark)) {
            Catalogs catalogs = opened.catalogs();
            List<PathHistory.Moment> moments;
            try {
                moments = catalogs.use(
                        null,
                        (catalog, _) -> moments(catalog, path, catalogs.damaged(catalog)),
                        found -> !found.isEmpty());
            } catch (FsException e) {
                listUndamagedStates(catalogs, path, out);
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

    /** Asks the agent about each path. If one of several paths fails, the others are still shown. */
    private void askAll(Output out) throws FsException, IOException {
        try (Host host = Host.system()) {
            AgentQuestions questions = new AgentQuestions(host.clock());
            String first = paths.arguments().getFirst();
            if (paths.arguments().size() == 1 && !first.equals("-")) {
                ask(questions, first, out::row);
                return;
            }
            paths.forEach(path -> {
                try {
                    ask(questions, path, row -> out.row(new NamedRow(path, row)));
                } catch (FsException e) {
                    if (e.errno() == Errno.ENXIO) {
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

    private static void ask(AgentQuestions questions, String path, Consumer<Row> rows) throws FsException {
        String missing = "the archive has no file of yours at '" + path + "'";
        try {
            UserPath.Use log = (agent, names) -> agent.log(names, moment -> rows.accept(new LogRow(moment)));
            UserPath asked = UserPath.of(path);
            if (asked.ask(questions, log)) {
                return;
            }
            missing = asked.withEarlierHistory(missing, questions);
        } catch (FsException e) {
            String message = "'" + path + "': " + Reason.of(e);
            throw switch (e.errno()) {
                case ENXIO -> e;
                case ENOTTY ->
                    new FsException(
                            e.errno(), message, new Advice("with --store, name a path from the root of the volume"));
                default -> new FsException(e.errno(), message);
            };
        } catch (IOException e) {
            throw new FsException(Failures.errno(e), "'" + path + "': " + Reason.of(e));
        }
        throw new FsException(Errno.ENOENT, missing);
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

    private List<PathHistory.Moment> moments(Catalog catalog, String path, Set<CatalogState> damaged)
            throws FsException, IOException {
        return new PathHistory(catalog, names(path), ContentsChoice::stored).moments(damaged);
    }

    private void listUndamagedStates(Catalogs catalogs, String path, Output out) throws FsException {
        Catalogs.Damage damage = catalogs.leastDamaged();
        try {
            if (damage != null) {
                moments(damage.catalog(), path, catalogs.damaged(damage.catalog()))
                        .forEach(moment -> out.row(new LogRow(moment)));
            }
        } catch (IOException e) {
            // The caller reports the first failure instead.
        }
    }

    /** Splits a path into its names, starting at the root. "." and ".." are resolved. */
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

    /** Returns the entries from the root to a path in a state. Throws ENOENT if the state lacks the path. */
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

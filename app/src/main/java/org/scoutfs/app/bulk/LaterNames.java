package org.scoutfs.app.bulk;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.past.EarlierFile;
import org.scoutfs.common.command.Advice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;

/**
 * Names what a restored tree has and its state has not, and moves it aside if that is wanted. It deletes and replaces
 * nothing. Not thread-safe.
 */
final class LaterNames implements AutoCloseable {
    private static final long MEMORY_BYTES = 16 << 20;
    private static final byte[] DOT = {'.'};
    private static final byte[] DOTS = {'.', '.'};

    private final Calls calls;
    private final RestoreMode mode;
    private final Report report;
    private final BiConsumer<NameNote, String> notes;
    private final String into;
    private final int aside;

    /** The directory for later names, and those above it. They may lie within the tree, and must stay. */
    private final List<Calls.Found> wayAside = new ArrayList<>();

    LaterNames(Calls calls, int top, String into, RestoreMode mode, Report report, BiConsumer<NameNote, String> notes)
            throws FsException {
        this.calls = calls;
        this.into = into;
        this.mode = mode;
        this.report = report;
        this.notes = notes;
        String path = mode.aside();
        this.aside = path == null ? -1 : RestoredTree.openDirectory(calls, path);
        for (String up = "."; aside >= 0 && !isOnTheWay(calls.stat(aside, NameText.encode(up))); up += "/..") {
            wayAside.add(calls.stat(aside, NameText.encode(up)));
        }
        if (aside >= 0
                && (wayAside.getFirst().device() != calls.stat(top).device()
                        || wayAside.getFirst().isSame(calls.stat(top)))) {
            throw new FsException(
                    Errno.EINVAL,
                    "later names cannot be moved into '" + path + "'",
                    new Advice("make a new directory in the file system of '" + into + "'"));
        }
    }

    /** Throws if the directory for later names is one that the state has too: they would mix with restored names. */
    void requireNewDirectory(Destination to) throws FsException, IOException {
        String path = mode.aside();
        if (path == null) {
            return;
        }
        Path tree = NameText.path(into).toRealPath().resolve(NameText.path(NameText.decode(to.name())));
        Path real = NameText.path(path).toRealPath();
        EarlierFile at = real.startsWith(tree) ? to.way().getFirst() : null;
        for (int i = tree.getNameCount(); at != null && i < real.getNameCount(); i++) {
            at = child(at, NameText.encode(NameText.of(real.getName(i))));
        }
        if (at != null) {
            throw new FsException(
                    Errno.EINVAL,
                    "later names cannot be moved into '" + path + "', which is restored too",
                    new Advice("give --move-later a new directory"));
        }
    }

    /** Returns the file with a name in a directory of the state; null if there is none. */
    private static @Nullable EarlierFile child(EarlierFile directory, byte[] name) throws FsException, IOException {
        try (EarlierFile.Names names = directory.names()) {
            for (EarlierFile each = names.next(); each != null; each = names.next()) {
                if (Arrays.equals(each.name(), name)) {
                    return each;
                }
            }
            return null;
        }
    }

    private boolean isOnTheWay(Calls.Found directory) {
        return wayAside.stream().anyMatch(directory::isSame);
    }

    /**
     * Handles the later names in one directory. If the state's names cannot all be read, it handles none.
     *
     * @param path of the directory from the top: empty, or with a slash at its end
     */
    void find(int pinned, String path, EarlierFile directory) throws FsException, IOException {
        if (aside >= 0 && wayAside.getFirst().isSame(calls.stat(pinned))) {
            return;
        }
        int dir = calls.openDirectory(pinned, DOT);
        try (SortedLines known = new SortedLines(MEMORY_BYTES)) {
            known.add(line(DOT));
            known.add(line(DOTS));
            try (EarlierFile.Names names = directory.names()) {
                for (EarlierFile each = names.next(); each != null; each = names.next()) {
                    known.add(line(each.name()));
                }
            }
            for (List<Calls.Name> some = calls.names(dir);
                    !some.isEmpty() && !report.isStopped();
                    some = calls.names(dir)) {
                for (Calls.Name entry : some) {
                    try {
                        if (known.startingWith(line(entry.name())).isEmpty()
                                && !isOnTheWay(calls.stat(dir, entry.name()))) {
                            add(dir, path, entry.name());
                        }
                    } catch (FsException e) {
                        report.failed(
                                into + "/" + path + NameText.decode(entry.name()),
                                e.errno(),
                                "it came later, and stays"
                                        + (e.errno() == Errno.EEXIST ? "; give --move-later a new directory" : ""));
                    }
                }
            }
        } finally {
            Calls.close(dir);
        }
    }

    private static String line(byte[] name) {
        return HexFormat.of().formatHex(name) + " ";
    }

    void add(int dir, String path, byte[] name) throws FsException {
        if (aside >= 0 && !mode.dryRun()) {
            int to = makeDirectories(path);
            try {
                calls.renameNoReplace(dir, name, to, name);
            } finally {
                Calls.close(to);
            }
        }
        notes.accept(aside >= 0 ? NameNote.MOVED : NameNote.LATER, into + "/" + path + NameText.decode(name));
    }

    /** They are private, because the directories that a name leaves may have protected it. */
    private int makeDirectories(String path) throws FsException {
        int fd = calls.pin(aside, DOT);
        for (String step : (path + ".").split("/", -1)) {
            int parent = fd;
            try {
                boolean _ = calls.mkdirIfFree(parent, NameText.encode(step), 0700);
                fd = calls.openDirectory(parent, NameText.encode(step));
            } finally {
                Calls.close(parent);
            }
        }
        return fd;
    }

    @Override
    public void close() {
        Calls.close(aside);
    }
}

package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.libc.NameText;

/**
 * Finds the predecessor of a file that has no archived contents: the last file with contents that had the same path. It
 * searches the earlier states of the same history, as long as each of them has that path. Not thread-safe.
 *
 * <p>Paths are searched in batches, as a tree, so each state costs one read of each directory that leads to an
 * unresolved path. Most files without contents are new, so their search ends at the first state.
 */
final class Predecessors {
    private static final int BATCH = 100_000;
    private static final int MAX_STATES = 1000;

    /** The work limit for one batch, in directory entries read. It amounts to some seconds. */
    private static final long MAX_WORK = 30_000_000;

    private static final int INODE_WORK = 50;
    private static final int NAME_WORK = 4;

    private final Catalog catalog;
    private final CatalogState state;
    private final CatalogLookup present;
    private final ContentsChoice choice;
    private final TreeName root;
    private final Found found;
    private @Nullable List<CatalogState> earlier;

    /** For each directory, the names in it that lead to unresolved paths. */
    private Map<TreeName, Map<String, TreeName>> unresolved = new HashMap<>();

    private int names;
    private long work;

    /** Receives the predecessors that are found. */
    @FunctionalInterface
    interface Found {
        /**
         * Reports that a path led to this inode in an earlier state.
         *
         * @param directory the directory that contained the name in that state
         */
        void predecessor(TreeName name, CatalogLookup then, long directory, long ino) throws FsException, IOException;
    }

    /**
     * A directory that is to be searched.
     *
     * @param ino the inode that the directory's path had in an earlier state
     */
    private record Directory(TreeName name, long ino) {}

    Predecessors(
            Catalog catalog,
            CatalogState state,
            CatalogLookup present,
            ContentsChoice choice,
            TreeName root,
            Found found) {
        this.catalog = catalog;
        this.state = state;
        this.present = present;
        this.choice = choice;
        this.root = root;
        this.found = found;
    }

    /** Queues a file for the search, which runs when the batch is full or at the next {@link #flush}. */
    void add(TreeName file) throws FsException, IOException {
        names += insert(unresolved, file);
        if (names >= BATCH) {
            flush();
        }
    }

    /**
     * Adds a file's path to a tree.
     *
     * @return how many names are new in the tree
     */
    private static int insert(Map<TreeName, Map<String, TreeName>> tree, TreeName file) {
        int added = 0;
        for (TreeName name = file; name.parent != null; name = name.parent) {
            if (tree.computeIfAbsent(name.parent, _ -> new HashMap<>()).put(name.text(), name) != null) {
                break;
            }
            added++;
        }
        return added;
    }

    void flush() throws FsException, IOException {
        work = 0;
        for (CatalogState before : unresolved.isEmpty() ? List.<CatalogState>of() : earlier()) {
            if (unresolved.isEmpty() || work >= MAX_WORK) {
                break;
            }
            try {
                unresolved = search(catalog.lookup(before, present));
            } catch (ObjectException | CorruptionException e) {
                // A damaged state is skipped, like one that was pruned.
            }
        }
        unresolved.clear();
        names = 0;
    }

    /** Returns the earlier states of the same history, newest first. */
    private List<CatalogState> earlier() throws IOException {
        if (earlier == null) {
            List<List<CatalogState>> histories = catalog.histories();
            CatalogState origin = origin(histories);
            earlier = histories.stream()
                    .filter(history -> history.contains(origin))
                    .flatMap(history -> history.subList(0, history.indexOf(origin)).reversed().stream())
                    .filter(before -> !before.thinned())
                    .limit(MAX_STATES)
                    .toList();
        }
        return earlier;
    }

    /**
     * Returns the state whose earlier states are searched: the state to restore or, if an earlier restore has
     * {@linkplain Catalog#republish published it again}, its original.
     */
    private CatalogState origin(List<List<CatalogState>> histories) {
        return state.number() != 0
                ? state
                : histories.stream()
                        .flatMap(List::stream)
                        .filter(other -> other.seq() != 0
                                && other.history().compareTo(state.history()) < 0
                                && (other.id() == state.id()
                                        || other.seq() == state.seq() && other.unixSeconds() == state.unixSeconds()))
                        .findFirst()
                        .orElse(state);
    }

    /**
     * Searches one earlier state for the unresolved paths.
     *
     * @return the paths that stay unresolved, because the state has them without contents
     */
    private Map<TreeName, Map<String, TreeName>> search(CatalogLookup then) throws FsException, IOException {
        Map<TreeName, Map<String, TreeName>> left = new HashMap<>();
        Deque<Directory> directories = new ArrayDeque<>(List.of(new Directory(root, root.ino())));
        while (!directories.isEmpty()) {
            Directory directory = directories.pop();
            Map<String, TreeName> wanted = new HashMap<>(Objects.requireNonNull(unresolved.get(directory.name)));
            CatalogLookup.Cursor entries = then.cursor(directory.ino);
            work += INODE_WORK;
            for (Entry entry = entries.next(); entry != null && !wanted.isEmpty(); entry = entries.next()) {
                work++;
                TreeName name = wanted.remove(NameText.decode(entry.name()));
                if (name == null || entry.type() != name.entry.type()) {
                    continue;
                }
                if (entry.type() == DirentType.DIRECTORY.code()) {
                    if (hasSameAccess(name.ino(), then, entry.ino())) {
                        directories.push(new Directory(name, entry.ino()));
                    }
                } else if (isWorthReading(name, entry) && hasContents(then, entry.ino())) {
                    found.predecessor(name, then, directory.ino, entry.ino());
                } else {
                    work += NAME_WORK * (long) insert(left, name);
                }
            }
        }
        return left;
    }

    /**
     * Returns whether a directory has the same owner, group and mode as the one that had its name earlier. Otherwise
     * the files of another user's directory could appear in it.
     */
    private boolean hasSameAccess(long ino, CatalogLookup then, long earlierIno) throws FsException, IOException {
        if (ino == earlierIno) {
            return true;
        }
        CatalogInode is = present.inode(ino);
        CatalogInode was = then.inode(earlierIno);
        if (is == null || was == null) {
            return false;
        }
        InodeItem a = is.item();
        InodeItem b = was.item();
        return a.uid() == b.uid() && a.gid() == b.gid() && a.mode() == b.mode();
    }

    /**
     * Returns whether to check an earlier state's inode of this name for contents. If it is the same inode as now, it
     * had contents only if it has since lost an interim copy, which is too rare to spend much work on.
     */
    private boolean isWorthReading(TreeName name, Entry earlierEntry) {
        return earlierEntry.ino() != name.ino() || work < MAX_WORK / 10;
    }

    private boolean hasContents(CatalogLookup then, long ino) throws FsException, IOException {
        work += INODE_WORK;
        CatalogInode inode = then.inode(ino);
        return inode != null
                && inode.item().size() != 0
                && choice.inspect(ino, inode).outcome().isFilled();
    }
}

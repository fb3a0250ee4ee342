package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.past.HistoryQuestions.DeletedPage;
import org.scoutfs.archive.restore.ContentsChoice;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.libc.NameText;

/**
 * Finds one page of an asker's deleted files at and below a path, in all states of a history. One object makes one
 * page, on one thread.
 *
 * <p>It walks the tree of all entries that ever were there, and judges each by the last state that has it. A page ends
 * with the positions of the entries on the way to the next one. The next page walks down by them with the same checks,
 * so an asker gains nothing by making them up.
 */
final class DeletedSearch {
    /** Directories that lie deeper below the path are not entered. */
    private static final int MAX_DEPTH = 256;

    /** The volume is asked for so many files at a time. */
    private static final int BATCH = 1000;

    private static final int BATCH_BYTES = 256 << 10;
    private static final int ROW_BYTES = 256;
    private static final int MAX_NEW_NAMES = 10_000;
    private static final int MAX_KEPT_NAMES = 100_000;

    private final StateRow states;
    private final Asker asker;
    private final AskerRights rights;
    private final List<byte[]> path;
    private final long searchedIno;
    private final PresentFiles present;
    private final Limits limits;

    private final List<DeletedFile> candidates = new ArrayList<>();
    private final List<DeletedFile> found = new ArrayList<>();
    private final Deque<Long> next = new ArrayDeque<>();
    private final Map<DirectoryAt, Set<String>> newNames = new HashMap<>();
    private long keptNames;
    private long candidateBytes;
    private long foundBytes;
    private long entries;

    /** A page ends when it has read so many entries, has opened so many states, or has found so many bytes of rows. */
    record Limits(int entries, int states, int bytes) {
        static final Limits USUAL = new Limits(50_000, 500, 512 << 10);
    }

    private record DirectoryAt(long ino, int state) {}

    /**
     * A directory during the states in which it had one path.
     *
     * @param names lead to it from the asker's directory
     * @param parent is null for the asker's directory
     * @param open remembers for some states whether the asker could see its entries
     */
    private record Directory(
            long ino,
            int first,
            int last,
            List<byte[]> names,
            @Nullable Directory parent,
            Map<Integer, Boolean> open) {}

    /**
     * @param path leads from the asker's directory to the top of the search
     * @param searchedIno is a directory on that way that the asker has searched by itself; 0 for none
     */
    DeletedSearch(
            StateRow states, Asker asker, List<byte[]> path, long searchedIno, PresentFiles present, Limits limits) {
        this.states = states;
        this.asker = asker;
        this.rights = new AskerRights(asker);
        this.path = path;
        this.searchedIno = searchedIno;
        this.present = present;
        this.limits = limits;
    }

    /** @param from the positions with which the page before has ended; none at first */
    DeletedPage page(List<Long> from) throws FsException, IOException {
        walk(new Directory(asker.ino(), 0, states.last(), List.of(), null, new HashMap<>()), from);
        dropPresent();
        return new DeletedPage(found, List.copyOf(next));
    }

    /** Returns false if the page is full. */
    private boolean walk(Directory directory, List<Long> from) throws FsException, IOException {
        DirectoryPast past = new DirectoryPast(
                states, directory.ino, directory.first, directory.last, from.isEmpty() ? 0 : from.getFirst());
        for (Entry entry = past.next(); entry != null; entry = past.next()) {
            boolean resumed = from.size() > 1 && entry.pos() == from.getFirst();
            if (!resumed && isFull()
                    || !visit(directory, past, entry, resumed ? from.subList(1, from.size()) : List.of())) {
                next.addFirst(entry.pos());
                return false;
            }
        }
        return true;
    }

    /** Each page gets at least one entry further. */
    private boolean isFull() {
        return entries > 0
                && (entries >= limits.entries || states.opened() >= limits.states || foundBytes >= limits.bytes);
    }

    /**
     * Returns false if the page is full.
     *
     * @param from where to go on below the entry; none if no page before has seen it
     */
    private boolean visit(Directory directory, DirectoryPast past, Entry entry, List<Long> from)
            throws FsException, IOException {
        entries += from.isEmpty() ? 1 : 0;
        int depth = directory.names.size();
        if (depth < path.size() && (!Arrays.equals(entry.name(), path.get(depth)) || entry.ino() == searchedIno)) {
            return true;
        }
        int last = past.lastState(entry);
        CatalogInode inode = states.lookup(last).inode(entry.ino());
        if (inode == null
                || OpenState.isDevice(inode)
                || !isOpen(directory, last)
                || rights.isCovered(directory.ino, directory.names, entry)) {
            return true;
        }
        List<byte[]> names = new ArrayList<>(directory.names);
        names.add(entry.name());
        if (from.isEmpty()
                && names.size() >= path.size()
                && rights.owns(inode)
                && !isReplaced(directory, entry, last)) {
            add(new DeletedFile(
                    names.subList(path.size(), names.size()),
                    states.state(last),
                    entry.ino(),
                    AskerRights.bare(inode),
                    ContentsChoice.stored(entry.ino(), inode)));
        }
        if (!mayEnter(inode, names) || names.size() - path.size() >= MAX_DEPTH) {
            return true;
        }
        past.rest();
        return walk(new Directory(entry.ino(), past.firstState(), last, names, directory, new HashMap<>()), from);
    }

    /** The asker has named the entries on the way to the path. All below it have to be listed. */
    private boolean mayEnter(CatalogInode directory, List<byte[]> names) {
        return names.size() < path.size() ? rights.maySearch(directory) : rights.mayList(directory);
    }

    /** Whether the asker could reach a directory in a state, and see its entries. */
    private boolean isOpen(Directory directory, int state) throws FsException, IOException {
        Boolean known = directory.open.get(state);
        if (known == null) {
            CatalogLookup lookup = states.lookup(state);
            CatalogInode inode = lookup.inode(directory.ino);
            known = inode != null
                    && mayEnter(inode, directory.names)
                    && (directory.parent == null
                            ? new AskedPath(asker, List.of()).hasPlace(lookup)
                            : isOpen(directory.parent, state));
            directory.open.put(state, known);
        }
        return known;
    }

    /**
     * Whether the next state has another file of the asker under the same name, as after an editor has saved it. Only
     * the last of such files is listed.
     */
    private boolean isReplaced(Directory directory, Entry entry, int last) throws FsException, IOException {
        if (last == directory.last || !isOpen(directory, last + 1)) {
            return false;
        }
        DirectoryAt after = new DirectoryAt(directory.ino, last + 1);
        Set<String> names = newNames.get(after);
        if (names == null) {
            names = readNewNames(after);
            if (keptNames > MAX_KEPT_NAMES) {
                newNames.clear();
                keptNames = 0;
            }
            newNames.put(after, names);
            keptNames += names.size() + 1;
        }
        return names.contains(NameText.decode(entry.name()));
    }

    /** Returns the names of the asker's files that are new in a directory, or the first ones of very many. */
    private Set<String> readNewNames(DirectoryAt directory) throws FsException, IOException {
        CatalogLookup lookup = states.lookup(directory.state);
        CatalogLookup.Cursor cursor =
                lookup.cursor(directory.ino, DirectoryPast.nextPosition(states, directory.state - 1, directory.ino));
        Set<String> names = new HashSet<>();
        Entry entry = cursor.next();
        for (int count = 0; entry != null && count < MAX_NEW_NAMES; count++, entry = cursor.next()) {
            CatalogInode inode = lookup.inode(entry.ino());
            if (inode != null && rights.owns(inode)) {
                names.add(NameText.decode(entry.name()));
            }
            entries++;
        }
        return names;
    }

    private void add(DeletedFile candidate) throws FsException {
        candidates.add(candidate);
        candidateBytes += bytes(candidate);
        if (candidates.size() == BATCH || candidateBytes >= BATCH_BYTES) {
            dropPresent();
        }
    }

    private static long bytes(DeletedFile file) {
        return ROW_BYTES
                + file.names().stream()
                        .mapToLong(name -> Integer.BYTES + name.length)
                        .sum();
    }

    /** A file that was only moved, or that has another name, is not deleted. */
    private void dropPresent() throws FsException {
        Set<Long> there =
                present.among(candidates.stream().map(DeletedFile::ino).toList(), asker);
        for (DeletedFile candidate : candidates) {
            if (!there.contains(candidate.ino())) {
                found.add(candidate);
                foundBytes += bytes(candidate);
            }
        }
        candidates.clear();
        candidateBytes = 0;
    }
}

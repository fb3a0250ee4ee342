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
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.past.HistoryQuestions.ChangesPage;
import org.scoutfs.archive.past.HistoryQuestions.DeletedPage;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.libc.NameText;

/**
 * Finds one page of a user's deleted files at and below a path, in all states of a history. Each instance produces one
 * page. Not thread-safe.
 *
 * <p>It walks the tree of all entries that ever existed, without what is {@link Unchanged}, and judges each entry by
 * the last state that has it. A page ends with the directory positions that lead to the start of the next page. The
 * search for the next page follows these positions with the same permission checks, so a user gains nothing by making
 * them up.
 */
final class DeletedSearch {
    /** The maximum depth below the requested path to which directories are entered. */
    private static final int MAX_DEPTH = 256;

    /** The number of files whose existence is checked in one request to the volume. */
    private static final int BATCH = 1000;

    /**
     * The first page ends with its first files once it has opened this many states, so that the user sees them soon.
     */
    private static final int FIRST_PAGE_STATES = 32;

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
    private final Unchanged unchanged;
    private final Limits limits;

    private final List<DeletedFile> candidates = new ArrayList<>();
    private final List<DeletedFile> found = new ArrayList<>();
    private final Deque<Long> next = new ArrayDeque<>();
    private final Map<DirectoryAt, Set<String>> newNames = new HashMap<>();
    /** Null unless the search counts changes, by the time of their state, in place of finding deleted files. */
    private @Nullable Map<Long, FileChanges> changes;

    private boolean firstPage;
    private long keptNames;
    private long candidateBytes;
    private long foundBytes;
    private long entries;

    /** The limits at which a page ends: entries read, states opened, and bytes of rows found. */
    record Limits(long entries, int states, int bytes) {
        static final Limits USUAL = new Limits(50_000, 500, 512 << 10);
        static final Limits NONE = new Limits(Long.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    private record DirectoryAt(long ino, int state) {}

    /**
     * A directory during a range of states in which its path did not change.
     *
     * @param names the path to it from the asker's directory
     * @param parent null for the asker's directory
     * @param open caches, by state index, whether the asker could see its entries
     */
    private record Directory(
            long ino,
            int first,
            int last,
            List<byte[]> names,
            @Nullable Directory parent,
            Map<Integer, Boolean> open) {}

    /**
     * @param path the names from the asker's directory to the top of the search
     * @param searchedIno a directory on that path that is skipped, because the asker has searched it separately; 0 for
     *     none
     */
    DeletedSearch(
            StateRow states, Asker asker, List<byte[]> path, long searchedIno, PresentFiles present, Limits limits) {
        this.states = states;
        this.asker = asker;
        this.rights = new AskerRights(asker);
        this.path = path;
        this.searchedIno = searchedIno;
        this.present = present;
        this.unchanged = new Unchanged(states, present);
        this.limits = limits;
    }

    /**
     * Returns the next page of deleted files.
     *
     * @param from the positions with which the previous page ended; empty for the first page
     */
    DeletedPage page(List<Long> from) throws FsException, IOException {
        firstPage = from.isEmpty();
        walk(new Directory(asker.ino(), 0, states.last(), List.of(), null, new HashMap<>()), from);
        dropPresent();
        return new DeletedPage(found, List.copyOf(next));
    }

    /** Returns the counts for the next part of the tree. It shows no more of the past than {@link #page} does. */
    ChangesPage countChanges(List<Long> from) throws FsException, IOException {
        Map<Long, FileChanges> counts = new TreeMap<>();
        changes = counts;
        List<Long> rest = page(from).next();
        return new ChangesPage(List.copyOf(counts.values()), rest);
    }

    private void count(int index, long changed, long removed, long added) {
        if (changes != null && index > 0 && index <= states.last()) {
            long seconds = states.state(index).unixSeconds();
            long since = states.state(index - 1).unixSeconds();
            changes.merge(seconds, new FileChanges(seconds, since, changed, removed, added), FileChanges::plus);
        }
    }

    private void countChanges(long ino, int first, int last) throws FsException, IOException {
        count(first, 0, 0, 1);
        count(last + 1, 0, 1, 0);
        for (int at = first; at < last; ) {
            long version = version(ino, at);
            at = StateRow.firstWhere(at + 1, last, index -> version(ino, index) != version);
            if (at <= last) {
                count(at, 1, 0, 0);
            }
        }
    }

    private long version(long ino, int index) throws FsException, IOException {
        CatalogInode inode = states.lookup(index).inode(ino);
        return inode == null ? 0 : inode.item().dataVersion();
    }

    /** Searches a directory and everything below it. Returns false if it stopped because the page is full. */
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

    /**
     * Returns whether the page has reached its limit of entries, opened states or bytes. Never before the first entry,
     * so that every page makes progress.
     */
    private boolean isFull() throws FsException {
        boolean showsFirst = firstPage && states.opened() >= FIRST_PAGE_STATES;
        if (showsFirst && !candidates.isEmpty()) {
            dropPresent();
        }
        return entries > 0
                && (showsFirst && !found.isEmpty()
                        || entries >= limits.entries
                        || states.opened() >= limits.states
                        || foundBytes >= limits.bytes);
    }

    /**
     * Checks one entry and searches below it. Returns false if it stopped because the page is full.
     *
     * @param from the positions at which to resume below the entry; empty if no earlier page has visited it
     */
    private boolean visit(Directory directory, DirectoryPast past, Entry entry, List<Long> from)
            throws FsException, IOException {
        entries += from.isEmpty() ? 1 : 0;
        int depth = directory.names.size();
        if (depth < path.size() && (!Arrays.equals(entry.name(), path.get(depth)) || entry.ino() == searchedIno)) {
            return true;
        }
        int last = past.lastState(entry);
        if (changes == null && last == states.last() && unchanged.test(directory.ino, entry, directory.first)) {
            return true;
        }
        CatalogInode inode = states.lookup(last).inode(entry.ino());
        if (inode == null
                || OpenState.isDevice(inode)
                || !isVisible(directory, last)
                || rights.isCovered(directory.ino, directory.names, entry)) {
            return true;
        }
        List<byte[]> names = new ArrayList<>(directory.names);
        names.add(entry.name());
        if (changes != null) {
            if (names.size() > path.size()
                    && rights.owns(inode)
                    && !Modes.isDirectory(inode.item().mode())) {
                countChanges(entry.ino(), past.firstState(entry), last);
            }
        } else if (from.isEmpty()
                && names.size() >= path.size()
                && rights.owns(inode)
                && states.lookup(last).keeps(entry.ino())
                && !isReplaced(directory, entry, last)) {
            add(new DeletedFile(
                    names.subList(path.size(), names.size()),
                    states.state(last),
                    entry.ino(),
                    AskerRights.statOnly(inode),
                    ContentsChoice.stored(entry.ino(), inode)));
        }
        if (!mayEnter(inode, names) || names.size() - path.size() >= MAX_DEPTH) {
            return true;
        }
        past.dropReaders();
        return walk(new Directory(entry.ino(), past.firstState(entry), last, names, directory, new HashMap<>()), from);
    }

    /**
     * Returns whether the asker may enter a directory. Above the requested path, search permission is enough, because
     * the asker has supplied the names. From there down, read permission is needed too.
     */
    private boolean mayEnter(CatalogInode directory, List<byte[]> names) {
        return names.size() < path.size() ? rights.maySearch(directory) : rights.mayList(directory);
    }

    /** Returns whether the asker could reach a directory in a state, and see its entries. */
    private boolean isVisible(Directory directory, int state) throws FsException, IOException {
        Boolean known = directory.open.get(state);
        if (known == null) {
            CatalogLookup lookup = states.lookup(state);
            CatalogInode inode = lookup.inode(directory.ino);
            known = inode != null
                    && mayEnter(inode, directory.names)
                    && (directory.parent == null
                            ? new AskedPath(asker, List.of()).reachesDirectory(lookup)
                            : isVisible(directory.parent, state));
            directory.open.put(state, known);
        }
        return known;
    }

    /**
     * Returns whether the next state has another file of the asker under the same name, as after an editor has saved
     * it. Only the last file of such a series is listed.
     */
    private boolean isReplaced(Directory directory, Entry entry, int last) throws FsException, IOException {
        if (last == directory.last || !isVisible(directory, last + 1)) {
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

    /**
     * Returns the names of the asker's files that are new in a directory since the previous state. At most
     * {@link #MAX_NEW_NAMES} entries are read.
     */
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

    /**
     * Moves the candidates to the results, except those that still exist: a file that was only moved, or that has
     * another name, is not deleted.
     */
    private void dropPresent() throws FsException {
        Set<Long> there =
                present.existing(candidates.stream().map(DeletedFile::ino).toList(), asker);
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

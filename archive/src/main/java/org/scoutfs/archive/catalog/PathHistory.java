package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;

/**
 * Finds how one path has changed over all states of the catalog, by a binary search that reads only a few of them.
 * Within one history the position of a directory entry is never reused, and an inode that changes gets a new version.
 * So if positions and versions are equal in two states, nothing has happened in between. If both lack the path, the
 * {@link RemovalIndex} says whether a state in between may have it. Not thread-safe.
 */
public final class PathHistory {
    /** What kind of copy the store has of a file's contents. */
    public enum Stored {
        NOT,
        /** The store has only an interim copy. */
        INTERIM,
        ARCHIVED
    }

    /** Finds out what kind of copy the store has of an inode's contents. */
    @FunctionalInterface
    public interface StoredContents {
        Stored of(long ino, CatalogInode inode);
    }

    /** Selects the inodes that a search is for. */
    @FunctionalInterface
    public interface Wanted {
        boolean test(long ino, CatalogInode inode) throws IOException;
    }

    /** Defines the path whose changes are searched for, and which of its details the caller may see. */
    public interface View {
        /** Returns the number of components of the path, counted from the root. */
        int length();

        /** Returns the name of a component, as {@link RemovalIndex#mayHaveLost} takes it. */
        byte[] name(int index);

        /** Returns the entries of the path that exist in a state, starting at the root. */
        List<Entry> entries(CatalogLookup state) throws FsException, IOException;

        /** Whether the caller may see an inode. If not, a path that leads to it counts as missing. */
        default boolean shows(CatalogInode inode) {
            return true;
        }

        /** Whether the caller may see the new name of an inode that was renamed within its directory. */
        default boolean showsNewName(CatalogLookup state, long directory, Entry entry) throws FsException, IOException {
            return true;
        }

        /** Returns an inode reduced to the details that the caller may see in a {@link Moment}. */
        default CatalogInode shown(CatalogInode inode) {
            return inode;
        }
    }

    private record FromRoot(List<byte[]> names) implements View {
        @Override
        public int length() {
            return names.size();
        }

        @Override
        public byte[] name(int index) {
            return names.get(index);
        }

        @Override
        public List<Entry> entries(CatalogLookup state) throws FsException, IOException {
            return state.path(names);
        }
    }

    /** How a path has changed. */
    public enum Change {
        /** The path exists, and is new or has other attributes or contents than before. */
        THERE,
        /** The path is gone, but its inode was renamed or has other names. */
        RENAMED,
        REMOVED
    }

    /**
     * One change of a path, with the first state that shows it.
     *
     * @param inode the inode at the path; if the path is gone, the inode as it was before
     * @param stored what kind of copy the store had of its contents
     * @param name the new name if it was renamed within its directory, otherwise empty
     */
    @SuppressWarnings("ArrayRecordComponent") // equals() is never called on this record
    public record Moment(CatalogState state, Change change, long ino, CatalogInode inode, Stored stored, byte[] name) {}

    private final Catalog catalog;
    private final SegmentReaders readers;
    private final View view;
    private final StoredContents stored;
    private final List<Moment> moments = new ArrayList<>();
    private int limit = Integer.MAX_VALUE;

    /**
     * The path as one state has it.
     *
     * @param entries the entries that exist, starting at the root
     * @param complete whether there is an entry for each name of the path
     * @param found whether the path is complete and the view shows its inode
     */
    private record Resolved(
            CatalogState state,
            CatalogLookup lookup,
            List<Entry> entries,
            boolean complete,
            boolean found,
            @Nullable CatalogInode last) {
        long ino() {
            return entries.isEmpty()
                    ? CatalogLookup.ROOT.ino()
                    : entries.getLast().ino();
        }

        private boolean hasSameEntries(Resolved other) {
            if (entries.size() != other.entries.size()) {
                return false;
            }
            for (int i = 0; i < entries.size(); i++) {
                if (entries.get(i).pos() != other.entries.get(i).pos()
                        || entries.get(i).ino() != other.entries.get(i).ino()) {
                    return false;
                }
            }
            return true;
        }

        private boolean isSameInode(Resolved other) {
            return last != null
                    && other.last != null
                    && last.item().metaSeq() == other.last.item().metaSeq()
                    && last.item().version() == other.last.item().version()
                    && last.xattrs().size() == other.last.xattrs().size();
        }

        private boolean hadNoNewName(Resolved other) {
            return last == null
                    || other.last == null
                    || last.item().nextReaddirPos() == other.last.item().nextReaddirPos();
        }
    }

    /**
     * Creates a search for a path that is given by its names.
     *
     * @param names the components of the path, starting at the root
     * @param stored finds out from an inode's attributes what the store has of its contents
     */
    public PathHistory(Catalog catalog, List<byte[]> names, StoredContents stored) {
        this(catalog, new FromRoot(List.copyOf(names)), stored);
    }

    public PathHistory(Catalog catalog, View view, StoredContents stored) {
        this.catalog = catalog;
        this.readers = catalog.readers();
        this.view = view;
        this.stored = stored;
    }

    /**
     * Returns the changes of the path, oldest first; none if no state has the path.
     *
     * @param damaged the states to skip
     */
    public List<Moment> moments(Set<CatalogState> damaged) throws FsException, IOException {
        return page(
                Catalog.histories(catalog.allStates().stream()
                        .filter(state -> !damaged.contains(state))
                        .toList()),
                -1,
                Integer.MAX_VALUE);
    }

    /**
     * Returns the next {@code count} changes of the path in some histories.
     *
     * @param after the seq of the state in the last moment of the previous page, which takes a single history; else -1
     */
    public List<Moment> page(List<List<CatalogState>> histories, long after, int count)
            throws FsException, IOException {
        moments.clear();
        limit = count;
        Resolved last = null;
        for (List<CatalogState> history : histories) {
            List<CatalogState> states = keeping(history);
            if (states.isEmpty()) {
                continue;
            }
            int shown =
                    (int) states.stream().filter(state -> state.seq() <= after).count();
            int from = Math.max(0, shown - 1);
            Resolved first = resolve(states.get(from));
            boolean beside = last != null && isBeside(first.state, last.state);
            if (last != null && !beside) {
                add(last, first, false);
            } else if (shown == 0 && first.found) {
                addThere(first);
            }
            Resolved end = resolve(states.getLast());
            compare(states, from, first, states.size() - 1, end);
            if (beside) {
                dropRepeats();
            }
            last = beside && last != null && last.state.unixSeconds() > end.state.unixSeconds() ? last : end;
        }
        return List.copyOf(moments);
    }

    /** Whether a history that one store has written for itself begins before that of another store has ended. */
    private static boolean isBeside(CatalogState first, CatalogState end) {
        long store = first.history().store();
        return store != 0 && store != end.history().store() && first.unixSeconds() <= end.unixSeconds();
    }

    /** Keeps the first of the moments in which several stores have seen the same change. */
    private void dropRepeats() {
        List<Moment> all = new ArrayList<>(moments);
        all.sort(Comparator.comparingLong(moment -> moment.state.unixSeconds()));
        moments.clear();
        for (Moment moment : all) {
            if (moments.isEmpty() || !repeats(moment, moments.getLast())) {
                moments.add(moment);
            }
        }
    }

    private boolean repeats(Moment moment, Moment before) {
        return moment.change == Change.THERE
                ? before.change == Change.THERE
                        && moment.ino == before.ino
                        && isAlike(moment.ino, moment.inode, before.inode)
                : before.change != Change.THERE;
    }

    /**
     * Returns the last state in which the path leads to a wanted inode, or null if there is none.
     *
     * @param states the states of one history
     */
    public @Nullable CatalogState last(List<CatalogState> states, Wanted wanted) throws FsException, IOException {
        if (states.isEmpty()) {
            return null;
        }

        Resolved end = resolve(states.getLast());
        return fits(end, wanted) && keeps(end.state, end)
                ? end.state
                : lastBefore(states, 0, resolve(states.getFirst()), states.size() - 1, end, wanted);
    }

    /** Returns the whole states of a history, and the thinned ones that keep this path. */
    private List<CatalogState> keeping(List<CatalogState> history) throws FsException, IOException {
        Set<CatalogState> keeping = new HashSet<>();
        if (history.stream().anyMatch(CatalogState::thinned)) {
            Resolved last = resolve(history.getLast());
            addIfKept(last, keeping);
            findEnds(history, resolve(history.getFirst()), last, keeping);
        }
        return history.stream()
                .filter(state -> !state.thinned() || keeping.contains(state))
                .toList();
    }

    /** A thinned state can keep the path only if the next state has it in another form, or not at all. */
    private void findEnds(List<CatalogState> states, Resolved first, Resolved last, Set<CatalogState> keeping)
            throws FsException, IOException {
        if (isUnchanged(first, last) || states.stream().noneMatch(CatalogState::thinned)) {
            return;
        }
        if (states.size() <= 2) {
            addIfKept(first, keeping);
            return;
        }
        int middle = states.size() / 2;
        Resolved between = resolve(states.get(middle));
        findEnds(states.subList(0, middle + 1), first, between, keeping);
        findEnds(states.subList(middle, states.size()), between, last, keeping);
    }

    private void addIfKept(Resolved path, Set<CatalogState> keeping) throws IOException {
        if (path.found && keeps(path.state, path)) {
            keeping.add(path.state);
        }
    }

    private boolean keeps(CatalogState state, Resolved path) throws IOException {
        return !state.thinned() || catalog.lookup(state, readers).keeps(path.ino());
    }

    private static boolean fits(Resolved resolved, Wanted wanted) throws IOException {
        return resolved.found && resolved.last != null && wanted.test(resolved.ino(), resolved.last);
    }

    /**
     * Searches between two states for the last one in which the path leads to an inode that {@code wanted} accepts.
     * Returns null if there is none.
     *
     * @param after the path in the state at index {@code to}, which is known not to match
     */
    private @Nullable CatalogState lastBefore(
            List<CatalogState> states, int from, Resolved before, int to, Resolved after, Wanted wanted)
            throws FsException, IOException {
        if (to - from <= 1 || isUnchanged(before, after)) {
            for (CatalogState state :
                    fits(before, wanted) ? states.subList(from, to).reversed() : List.<CatalogState>of()) {
                if (keeps(state, before)) {
                    return state;
                }
            }
            return null;
        }
        int middle = (from + to) >>> 1;
        Resolved between = resolve(states.get(middle));
        CatalogState later = lastBefore(states, middle, between, to, after, wanted);
        return later != null ? later : lastBefore(states, from, before, middle, between, wanted);
    }

    /** Whether the path was the same in all states between two. */
    private boolean isUnchanged(Resolved before, Resolved after) throws IOException {
        if (before.found != after.found || !before.hasSameEntries(after)) {
            return false;
        }
        return before.complete
                ? before.isSameInode(after)
                : before.hadNoNewName(after)
                        || before.state.history().equals(after.state.history())
                                && !new RemovalIndex(after.lookup)
                                        .mayHaveLost(before.ino(), view.name(before.entries.size()), before.state);
    }

    private Resolved resolve(CatalogState state) throws FsException, IOException {
        CatalogLookup lookup = catalog.lookup(state, readers);
        List<Entry> entries = view.entries(lookup);
        long last =
                entries.isEmpty() ? CatalogLookup.ROOT.ino() : entries.getLast().ino();
        CatalogInode inode = lookup.inode(last);
        boolean complete = entries.size() == view.length();
        return new Resolved(state, lookup, entries, complete, complete && (inode == null || view.shows(inode)), inode);
    }

    private void compare(List<CatalogState> states, int from, Resolved before, int to, Resolved after)
            throws FsException, IOException {
        if (from == to || moments.size() >= limit || isUnchanged(before, after)) {
            return;
        }
        if (to - from == 1) {
            add(before, after, true);
            return;
        }
        int middle = (from + to) >>> 1;
        Resolved between = resolve(states.get(middle));
        compare(states, from, before, middle, between);
        compare(states, middle, between, to, after);
    }

    private void add(Resolved before, Resolved after, boolean sameHistory) throws FsException, IOException {
        if (after.found) {
            if (!before.found || before.ino() != after.ino() || !isAlike(after.ino(), before.last, after.last)) {
                addThere(after);
            }
        } else if (before.found && before.last != null) {
            addGone(before, after, sameHistory);
        }
    }

    private void addThere(Resolved resolved) {
        if (resolved.last != null) {
            moments.add(new Moment(
                    resolved.state,
                    Change.THERE,
                    resolved.ino(),
                    view.shown(resolved.last),
                    stored.of(resolved.ino(), resolved.last),
                    new byte[0]));
        }
    }

    private boolean isAlike(long ino, @Nullable CatalogInode one, @Nullable CatalogInode other) {
        if (one == null || other == null) {
            return one == null && other == null;
        }
        InodeItem a = one.item();
        InodeItem b = other.item();
        return a.mode() == b.mode()
                && a.uid() == b.uid()
                && a.gid() == b.gid()
                && a.size() == b.size()
                && a.dataVersion() == b.dataVersion()
                && Objects.equals(a.mtime(), b.mtime())
                && stored.of(ino, one) == stored.of(ino, other);
    }

    /**
     * Adds the moment at which the path disappeared. The record of a removed inode stays unchanged, so only an inode
     * that has changed can count as renamed.
     */
    private void addGone(Resolved before, Resolved after, boolean sameHistory) throws FsException, IOException {
        CatalogInode was = Objects.requireNonNull(before.last);
        CatalogLookup lookup = after.lookup;
        CatalogInode is = lookup.inode(before.ino());
        boolean lives = sameHistory
                && is != null
                && view.shows(is)
                && is.item().nlink() != 0
                && is.item().version() != was.item().version();
        List<Entry> name = new ArrayList<>(1);
        if (lives) {
            long directory = before.entries.size() < 2
                    ? CatalogLookup.ROOT.ino()
                    : before.entries.get(before.entries.size() - 2).ino();
            lookup.entries(directory, entry -> entry.ino() != before.ino() || !name.add(entry));
            if (!name.isEmpty() && !view.showsNewName(lookup, directory, name.getFirst())) {
                name.clear();
            }
        }
        moments.add(new Moment(
                after.state,
                lives ? Change.RENAMED : Change.REMOVED,
                before.ino(),
                view.shown(was),
                stored.of(before.ino(), was),
                name.isEmpty() ? new byte[0] : name.getFirst().name()));
    }
}

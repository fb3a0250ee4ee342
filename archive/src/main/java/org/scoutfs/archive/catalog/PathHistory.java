package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;

/**
 * What a path was at all states. Only few of them are read: within one history the position of an entry is never used
 * again, and an inode that changes gets another version; so if two states have the same of all these, nothing has
 * happened in between. One thread.
 */
public final class PathHistory {
    /** What the store has of a file. */
    public enum Stored {
        NOT,
        /** Only an interim copy. */
        INTERIM,
        ARCHIVED
    }

    /** Knows which contents are in the store. */
    @FunctionalInterface
    public interface StoredContents {
        Stored of(long ino, CatalogInode inode);
    }

    /** Says which inodes a search is for. */
    @FunctionalInterface
    public interface Wanted {
        boolean test(long ino, CatalogInode inode) throws IOException;
    }

    /** Which path it is, and what may be shown of it. */
    public interface View {
        /** How many entries lead from the root to it. */
        int length();

        /** Those that a state has, from the root on. */
        List<Entry> entries(CatalogLookup state) throws FsException, IOException;

        /** False: a path that has this inode counts as missing. */
        default boolean shows(CatalogInode inode) {
            return true;
        }

        /** Of an entry that a state has for it in its former directory. */
        default boolean showsNewName(CatalogLookup state, long directory, Entry entry) throws FsException, IOException {
            return true;
        }

        /** What a {@link Moment} keeps of an inode. */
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
        public List<Entry> entries(CatalogLookup state) throws FsException, IOException {
            return state.path(names);
        }
    }

    /** What has become of a path. */
    public enum Change {
        /** It is there, new or with other attributes or contents than before. */
        THERE,
        /** Its inode has another name now, or had several. */
        RENAMED,
        REMOVED
    }

    /**
     * A path at the first state that has it so.
     *
     * @param inode if it is there, else what it was before
     * @param stored what the store had of its contents
     * @param name the new one in the same directory, if it was renamed there
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Moment(
            CatalogState state, Change change, long ino, CatalogInode inode, Stored stored, byte @Nullable [] name) {}

    private final Catalog catalog;
    private final SegmentReaders readers;
    private final View view;
    private final StoredContents stored;
    private final List<Moment> moments = new ArrayList<>();
    private int limit = Integer.MAX_VALUE;

    /** @param entries as many as there are names if it is complete; it is found if it is shown, too */
    private record Resolved(
            CatalogState state,
            List<Entry> entries,
            boolean complete,
            boolean found,
            @Nullable CatalogInode last) {
        long ino() {
            return entries.isEmpty()
                    ? CatalogLookup.ROOT.ino()
                    : entries.getLast().ino();
        }

        /** Whether it was the same at all states between this one and another one. */
        boolean isUnchanged(Resolved other) {
            return found == other.found && isSamePlace(other) && (complete ? isSameInode(other) : hadNoNewName(other));
        }

        private boolean isSamePlace(Resolved other) {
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
     * @param names from the root to the path
     * @param stored by the attributes of an inode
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
     * The states at which it was another one than before, in their order; none if no state has it.
     *
     * @param damaged states that are left out
     */
    public List<Moment> moments(Set<CatalogState> damaged) throws FsException, IOException {
        moments.clear();
        limit = Integer.MAX_VALUE;
        Resolved last = null;
        for (List<CatalogState> history : catalog.histories()) {
            List<CatalogState> states =
                    history.stream().filter(state -> !damaged.contains(state)).toList();
            if (states.isEmpty()) {
                continue;
            }
            Resolved first = resolve(states.getFirst());
            if (last != null) {
                add(last, first, false);
            } else if (first.found) {
                addThere(first);
            }
            last = resolve(states.getLast());
            compare(states, 0, first, states.size() - 1, last);
        }
        return List.copyOf(moments);
    }

    /**
     * As {@link #moments}, so many at a time.
     *
     * @param states of one history, at least one
     * @param after the number of the state of the last page's last moment; -1 at first
     */
    public List<Moment> page(List<CatalogState> states, int after, int count) throws FsException, IOException {
        moments.clear();
        limit = count;
        int from =
                (int) states.stream().filter(state -> state.number() <= after).count() - 1;
        Resolved first = resolve(states.get(Math.max(0, from)));
        if (from < 0 && first.found) {
            addThere(first);
        }
        compare(states, Math.max(0, from), first, states.size() - 1, resolve(states.getLast()));
        return List.copyOf(moments);
    }

    /**
     * The last state that has the path with a wanted inode; null if there is none.
     *
     * @param states of one history
     */
    public @Nullable CatalogState last(List<CatalogState> states, Wanted wanted) throws FsException, IOException {
        if (states.isEmpty()) {
            return null;
        }

        Resolved end = resolve(states.getLast());
        return fits(end, wanted)
                ? end.state
                : lastBefore(states, 0, resolve(states.getFirst()), states.size() - 1, end, wanted);
    }

    private static boolean fits(Resolved resolved, Wanted wanted) throws IOException {
        return resolved.found && resolved.last != null && wanted.test(resolved.ino(), resolved.last);
    }

    /** @param after does not fit */
    private @Nullable CatalogState lastBefore(
            List<CatalogState> states, int from, Resolved before, int to, Resolved after, Wanted wanted)
            throws FsException, IOException {
        if (to - from <= 1 || before.isUnchanged(after)) {
            return fits(before, wanted) ? before.state : null;
        }
        int middle = (from + to) >>> 1;
        Resolved between = resolve(states.get(middle));
        CatalogState later = lastBefore(states, middle, between, to, after, wanted);
        return later != null ? later : lastBefore(states, from, before, middle, between, wanted);
    }

    private Resolved resolve(CatalogState state) throws FsException, IOException {
        CatalogLookup lookup = catalog.lookup(state, readers);
        List<Entry> entries = view.entries(lookup);
        long last =
                entries.isEmpty() ? CatalogLookup.ROOT.ino() : entries.getLast().ino();
        CatalogInode inode = lookup.inode(last);
        boolean complete = entries.size() == view.length();
        return new Resolved(state, entries, complete, complete && (inode == null || view.shows(inode)), inode);
    }

    private void compare(List<CatalogState> states, int from, Resolved before, int to, Resolved after)
            throws FsException, IOException {
        if (from == to || moments.size() >= limit || before.isUnchanged(after)) {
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
                    null));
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

    /** An inode that was removed is as it was before: nothing says that it has gone. */
    private void addGone(Resolved before, Resolved after, boolean sameHistory) throws FsException, IOException {
        CatalogInode was = Objects.requireNonNull(before.last);
        CatalogLookup lookup = catalog.lookup(after.state, readers);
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
                name.isEmpty() ? null : name.getFirst().name()));
    }
}

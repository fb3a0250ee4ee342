package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;

/**
 * Walks all entries that a tree has had in the states of one history. It checks no rights, and has no limit of depth.
 * An inode is visited once for each of its names, and a directory that was moved once for each place. Not thread-safe.
 */
public final class TreePast {
    private final StateRow states;

    /** Receives the entries, each directory before its own. */
    public interface Visitor {
        /**
         * @param depth 0 for the path itself
         * @param inode as the last state with this entry has it
         */
        void enter(int depth, Entry entry, CatalogInode inode, CatalogState last) throws FsException, IOException;

        /** Is called for each entry that was entered, after all that were below it. */
        default void leave(Entry entry) {}
    }

    private record Open(Entry entry, DirectoryPast entries) {}

    /** @param history its states, oldest first */
    public TreePast(Catalog catalog, List<CatalogState> history) {
        this.states = new StateRow(catalog, history);
    }

    /** @param path the names from the root of the volume. The root itself is not visited */
    public void walk(List<byte[]> path, Visitor visitor) throws FsException, IOException {
        Deque<Open> way = new ArrayDeque<>();
        way.push(new Open(CatalogLookup.ROOT, new DirectoryPast(states, Volume.ROOT, 0, states.last(), 0)));
        while (!way.isEmpty()) {
            DirectoryPast entries = way.element().entries;
            Entry entry = entries.next();
            int depth = way.size() - path.size();
            if (entry == null) {
                Entry left = way.pop().entry;
                if (depth > 0 && !way.isEmpty()) {
                    visitor.leave(left);
                }
            } else if (entry.ino() != 0 && (depth > 0 || Arrays.equals(entry.name(), path.get(way.size() - 1)))) {
                visit(way, entry, depth, visitor);
            }
        }
    }

    private void visit(Deque<Open> way, Entry entry, int depth, Visitor visitor) throws FsException, IOException {
        DirectoryPast entries = way.element().entries;
        int last = entries.lastState(entry);
        CatalogInode inode = states.lookup(last).inode(entry.ino());
        if (inode == null) {
            return;
        }
        if (depth >= 0) {
            visitor.enter(depth, entry, inode, states.state(last));
        }
        if (Modes.isDirectory(inode.item().mode())) {
            entries.dropReaders();
            way.push(new Open(entry, new DirectoryPast(states, entry.ino(), entries.firstState(entry), last, 0)));
        } else if (depth >= 0) {
            visitor.leave(entry);
        }
    }
}

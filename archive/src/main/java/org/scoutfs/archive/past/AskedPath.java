package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.PathHistory;
import org.scoutfs.archive.catalog.RemovalIndex;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.Asker;

/**
 * A path that starts at the asker's directory. In each state of the catalog, it is followed only as far as the asker's
 * rights allowed. Immutable.
 */
final class AskedPath implements PathHistory.View {
    private final AskerRights rights;
    private final List<byte[]> names;
    private final Set<Long> closedParents;

    /** The inode numbers of the directories from the root (excluded) down to the asker's directory. */
    private final List<Long> place;

    AskedPath(Asker asker, List<byte[]> names) {
        this.rights = new AskerRights(asker);
        this.names = names;
        this.closedParents = asker.closedParents();
        List<Long> inos = new ArrayList<>(asker.parents());
        inos.add(asker.ino());
        // An inode that is not a directory has no parents here. Its path is set to inode 0, which matches no state.
        this.place = inos.getFirst() == Volume.ROOT ? inos.subList(1, inos.size()) : List.of(0L);
    }

    @Override
    public int length() {
        return place.size() + names.size();
    }

    @Override
    public byte[] name(int index) {
        return index < place.size() ? RemovalIndex.nameOf(place.get(index)) : names.get(index - place.size());
    }

    /**
     * Returns the entries from the root to the asker's directory in a state. The list ends early where the state
     * differs from the current path, or where the asker could not search a parent.
     */
    private List<Entry> directoryPath(CatalogLookup state) throws FsException, IOException {
        List<Entry> found = new ArrayList<>();
        for (long ino : place) {
            int before = found.size();
            CatalogInode parent = state.inode(last(found));
            if (parent != null && (rights.maySearch(parent) || closedParents.contains(last(found)))) {
                state.entries(last(found), entry -> entry.ino() != ino || !found.add(entry));
            }
            if (found.size() == before) {
                break;
            }
        }
        return found;
    }

    boolean reachesDirectory(CatalogLookup state) throws FsException, IOException {
        return directoryPath(state).size() == place.size();
    }

    private static long last(List<Entry> entries) {
        return entries.isEmpty() ? Volume.ROOT : entries.getLast().ino();
    }

    @Override
    public List<Entry> entries(CatalogLookup state) throws FsException, IOException {
        List<Entry> found = directoryPath(state);
        for (int i = 0; i < names.size() && found.size() == place.size() + i; i++) {
            long directory = last(found);
            CatalogInode inode = state.inode(directory);
            Entry entry = inode != null && rights.maySearch(inode) ? state.entry(directory, names.get(i)) : null;
            if (entry != null && !rights.isCovered(directory, names.subList(0, i), entry)) {
                found.add(entry);
            }
        }
        return found;
    }

    @Override
    public boolean shows(CatalogInode inode) {
        return rights.owns(inode);
    }

    @Override
    public boolean showsNewName(CatalogLookup state, long directory, Entry entry) throws FsException, IOException {
        if (names.isEmpty()) {
            return false;
        }
        List<Entry> way = entries(state);
        CatalogInode inode = state.inode(directory);
        return way.size() == length() - 1
                && last(way) == directory
                && inode != null
                && rights.mayList(inode)
                && !rights.isCovered(directory, names.subList(0, names.size() - 1), entry);
    }

    @Override
    public CatalogInode shown(CatalogInode inode) {
        return AskerRights.statOnly(inode);
    }
}

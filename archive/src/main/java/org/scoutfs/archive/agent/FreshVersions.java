package org.scoutfs.archive.agent;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;

/**
 * The archived versions in the changes that were read for the next state. If one of them ends before that state is
 * published, the earlier changes get a state of their own, so that the version has a name. Not thread-safe.
 */
final class FreshVersions {
    /** More versions than this get a state at once. */
    private static final int MAX_VERSIONS = 100_000;

    private static final int GROUP = 1024;

    /** The data version of each inode. */
    private final NavigableMap<Long, Long> earlier = new TreeMap<>();

    private final NavigableMap<Long, Long> read = new TreeMap<>();
    private boolean ended;
    private volatile boolean empty = true;

    /** Returns whether the reads so far had no archived version. Thread-safe. */
    boolean isEmpty() {
        return empty;
    }

    /** Examines an inode that has changed. */
    void add(long ino, CatalogInode inode) {
        InodeItem item = inode.item();
        Long version = earlier.get(ino);
        ended |= version != null && (version != item.dataVersion() || item.nlink() == 0);
        if (read.size() < MAX_VERSIONS
                && item.nlink() != 0
                && ArchiveRecord.valid(ino, inode).keySet().stream().anyMatch(record -> record.covers(item))) {
            read.put(ino, item.dataVersion());
        }
    }

    /** Ends a read. Returns whether the reads before it need a state, after which their versions are forgotten. */
    boolean needState(Volume volume) throws FsException {
        boolean needs = ended || earlier.size() >= MAX_VERSIONS;
        // A removed inode is not among the changes.
        for (Long first = earlier.ceilingKey(0L);
                first != null && !needs;
                first = earlier.ceilingKey(first / GROUP * GROUP + GROUP)) {
            long[] existing = volume.group(first);
            needs = earlier.subMap(first, first / GROUP * GROUP + GROUP).keySet().stream()
                    .anyMatch(ino -> Arrays.binarySearch(existing, ino) < 0);
        }
        if (needs) {
            earlier.clear();
        }
        earlier.putAll(read);
        read.clear();
        ended = false;
        empty = earlier.isEmpty();
        return needs;
    }
}

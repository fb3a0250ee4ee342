package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;

/** The latest state as prune has read it: it limits what later states can name. One thread. */
public final class LatestState {
    private final CatalogState state;
    private final InodeSet existing;
    private final CatalogLookup lookup;
    private final long readAfterSeconds;
    private @Nullable CatalogLookup previous;

    /**
     * A state that was published before the volume was read for the latest one.
     *
     * @param storedSeconds by the clock of the store
     */
    record Previous(List<Segment> segments, long storedSeconds) {}

    LatestState(
            Retention.Stored stored,
            List<Segment> segments,
            InodeSet existing,
            @Nullable Previous previous,
            SegmentReaders readers) {
        this.state = stored.state();
        this.existing = existing;
        this.lookup = new CatalogLookup(segments, readers);
        this.previous = previous == null ? null : new CatalogLookup(previous.segments, readers);
        // The agent's clock may be ahead, and the store gets a state some time after the volume was read.
        long read = Math.min(state.unixSeconds(), stored.storedSeconds());
        this.readAfterSeconds =
                Math.max(read - Retention.HOUR, previous == null ? 0 : Math.min(read, previous.storedSeconds));
    }

    public CatalogState state() {
        return state;
    }

    /** By the clock of the store: an object with an earlier time was complete when the volume was read. */
    public long readAfterSeconds() {
        return readAfterSeconds;
    }

    /** Whether an entry leads to an inode. */
    public boolean exists(long ino) {
        return existing.contains(ino);
    }

    /** Null if it does not {@linkplain #exists exist}. */
    public @Nullable CatalogInode inode(long ino) throws FsException, IOException {
        return exists(ino) ? lookup.inode(ino) : null;
    }

    /** Whether an inode is known to have been made before the state. Merges forget those that were removed. */
    public boolean wasMade(long ino) throws FsException, IOException {
        if (lookup.inode(ino) != null) {
            return true;
        }
        try {
            return previous != null && previous.inode(ino) != null;
        } catch (ObjectException e) {
            previous = null;
            return false;
        }
    }

    /** All inodes that were made before the state have a lower number. */
    public long nextIno() throws FsException, IOException {
        return lookup.superBlock().nextIno();
    }
}

package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;

/**
 * The latest state as prune has read it. Prune concludes from it which copies later states can still refer to. Not
 * thread-safe.
 */
public final class LatestState {
    private final CatalogState state;
    private final InodeSet existing;
    private final CatalogLookup lookup;
    private final long readAfterSeconds;
    private @Nullable CatalogLookup previous;

    /**
     * The state before the latest one. It was published before the volume was read for the latest one, so its time is a
     * lower bound for that read.
     *
     * @param storedSeconds when it was written, by the clock of the store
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
        // Take the earlier of the two times: the agent's clock may be ahead, and the store gets a state some time after
        // the volume was read.
        long read = Math.min(state.unixSeconds(), stored.storedSeconds());
        this.readAfterSeconds =
                Math.max(read - Retention.HOUR, previous == null ? 0 : Math.min(read, previous.storedSeconds));
    }

    public CatalogState state() {
        return state;
    }

    /**
     * Returns a time, by the store's clock, before the volume was read for this state. An object with an earlier time
     * was complete by then.
     */
    public long readAfterSeconds() {
        return readAfterSeconds;
    }

    /** Whether an inode exists in this state: a path leads to it from the root. */
    public boolean exists(long ino) {
        return existing.contains(ino);
    }

    /** Returns an inode, or null if it does not {@linkplain #exists exist} in this state. */
    public @Nullable CatalogInode inode(long ino) throws FsException, IOException {
        return exists(ino) ? lookup.inode(ino) : null;
    }

    /**
     * Whether an inode is known to have been created before this state. The answer may be false for a removed inode,
     * because merges drop those.
     */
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

    /** Returns the volume's next inode number. All inodes that were created before this state have a lower one. */
    public long nextIno() throws FsException, IOException {
        return lookup.superBlock().nextIno();
    }
}

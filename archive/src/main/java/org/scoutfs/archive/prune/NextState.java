package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.LatestState;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;

/**
 * Protects the copies that the next, still unpublished state of the catalog may refer to.
 *
 * <p>It prevents this race: an agent reads a file's record. The file gets a newer record, or is removed. Prune finds
 * that nothing needs the copy, and deletes it. Then the agent publishes its state with the old record. The same can
 * happen to an interim copy that only the state will refer to. So while an agent runs, a copy is deleted only if the
 * latest state shows that it was already obsolete, because no later state can refer to it then. If no agent runs, all
 * obsolete copies may be deleted, as long as none starts meanwhile. Not thread-safe.
 */
final class NextState {
    private final ArchiveStore store;
    private final Catalog catalog;
    private final @Nullable LatestState latest;
    private final boolean besideAgent;
    private final int firstState;

    /** An agent has started, so the decisions that assumed no agent are no longer valid. */
    static final class AgentStartedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** @param besideAgent whether an agent held the lock of the store before the states were listed */
    NextState(ArchiveStore store, Catalog catalog, @Nullable LatestState latest, boolean besideAgent)
            throws IOException {
        this.store = store;
        this.catalog = catalog;
        this.latest = latest;
        this.besideAgent = besideAgent;
        StoreHistory history = StoreHistory.read(store.storage());
        this.firstState = history == null ? 0 : history.firstState();
    }

    /** Returns the state that the next state will follow; null if the current history has none yet. */
    @Nullable
    LatestState base() {
        return latest != null && latest.state().number() >= firstState ? latest : null;
    }

    /**
     * Returns whether an inode is known not to be a regular file, so that a copy with its number belongs to an earlier
     * history. Always false in the first history, whose objects may stem from several volumes or restores.
     */
    boolean isNotRegularFile(long ino) throws FsException, IOException {
        LatestState base = firstState > 0 ? base() : null;
        CatalogInode inode = base == null ? null : base.inode(ino);
        return inode != null && !Modes.isRegular(inode.item().mode());
    }

    /**
     * Returns whether the next state may refer to a copy.
     *
     * @param copy a copy that is obsolete in the volume, and that the latest state does not refer to
     */
    boolean mayName(Copy copy) throws FsException, IOException {
        if (!besideAgent) {
            return false;
        }
        LatestState base = base();
        if (base == null) {
            // The next state will be the first of its history, and may contain old records too.
            return true;
        }
        CatalogInode inode = base.inode(copy.ino());
        if (inode == null) {
            // The latest state lacks the file, so it was removed before that state or created after it. The next state
            // can refer to the copy only in the second case.
            return copy.object().modifiedSeconds() >= base.readAfterSeconds() && !base.wasMade(copy.ino());
        }
        return !copy.isSupersededBy(ArchiveRecord.of(copy.ino(), inode, store))
                && !copy.isSupersededBy(ArchiveRecord.interim(copy.ino(), inode, store));
    }

    /**
     * Throws if an agent has started since prune assumed that none runs. Call it after the decisions, and before the
     * deletions that follow from them.
     */
    void checkNoAgentStarted() throws IOException {
        // The lock is checked first, because an agent publishes its state before it unlocks the store.
        if (!besideAgent
                && (store.isLocked() || !Objects.equals(catalog.latest(), latest == null ? null : latest.state()))) {
            throw new AgentStartedException();
        }
    }
}

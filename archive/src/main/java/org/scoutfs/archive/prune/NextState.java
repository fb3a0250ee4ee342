package org.scoutfs.archive.prune;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.LatestState;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;

/**
 * What a state may name that is not published yet.
 *
 * <p>An agent reads the volume and finds a record. The file gets a newer record, or is removed. Prune finds the copy
 * needed by nothing, and deletes it. Then the agent publishes its state. The same goes for an interim copy that only
 * the state will name. So beside an agent, a copy goes only when the latest state shows that it was obsolete already:
 * no later state can name it then. Without an agent all may go, as long as none has started since. One thread.
 */
final class NextState {
    /** An agent that has published nothing about a copy for so long keeps no catalog, unless it says that it does. */
    private static final long MAX_DELAY_SECONDS = TimeUnit.DAYS.toSeconds(1);

    private final ArchiveStore store;
    private final Catalog catalog;
    private final @Nullable LatestState latest;
    private final boolean besideAgent;
    private final boolean keepsCatalog;
    private final int firstState;
    private final long now;

    /** What was decided without an agent no longer holds. */
    static final class AgentStartedException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** @param besideAgent whether one had the lock of the store before the states were listed */
    NextState(ArchiveStore store, Catalog catalog, @Nullable LatestState latest, boolean besideAgent, long now)
            throws IOException {
        this.store = store;
        this.catalog = catalog;
        this.latest = latest;
        this.besideAgent = besideAgent;
        this.keepsCatalog = besideAgent
                && store.statuses().list().stream()
                        .anyMatch(status -> "true".equals(status.values().get(AgentStatuses.KEEPS_CATALOG)));
        StoreHistory history = StoreHistory.read(store.storage());
        this.firstState = history == null ? 0 : history.firstState();
        this.now = now;
    }

    /** The state that it follows; null if the present history has none yet. */
    @Nullable
    LatestState base() {
        return latest != null && latest.state().number() >= firstState ? latest : null;
    }

    /**
     * Whether an inode is known to be no regular file, so that a copy with its number is of an earlier history. Not
     * from the first history: there an earlier release may have mixed several.
     */
    boolean isNoFile(long ino) throws FsException, IOException {
        LatestState base = firstState > 0 ? base() : null;
        CatalogInode inode = base == null ? null : base.inode(ino);
        return inode != null && !Modes.isRegular(inode.item().mode());
    }

    /** @param copy is obsolete in the volume, and the latest state does not name it */
    boolean mayName(Copy copy) throws FsException, IOException {
        if (!besideAgent) {
            return false;
        }
        LatestState base = base();
        long written = copy.object().modifiedSeconds();
        boolean recent = keepsCatalog || now - written < MAX_DELAY_SECONDS;
        if (base == null) {
            // the first state of a history has old records, too
            return recent || latest != null;
        }
        CatalogInode inode = base.inode(copy.ino());
        if (inode == null) {
            // removed before that state, or made after it
            return recent && written >= base.readAfterSeconds() && !base.wasMade(copy.ino());
        }
        return recent
                && !copy.isSupersededBy(ArchiveRecord.of(copy.ino(), inode, store))
                && !copy.isSupersededBy(ArchiveRecord.interim(copy.ino(), inode, store));
    }

    /** Called after decisions, and before the deletions that follow from them. */
    void confirm() throws IOException {
        // in this order: an agent publishes before it gives up the lock
        if (!besideAgent
                && (store.isLocked() || !Objects.equals(catalog.latest(), latest == null ? null : latest.state()))) {
            throw new AgentStartedException();
        }
    }
}

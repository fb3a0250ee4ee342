package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.copy.FileResults;
import org.scoutfs.archive.copy.StoreWriter;
import org.scoutfs.archive.space.RecallLane;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;

/** The work of an agent's session for stores whose contents are on drives attached to one host, such as tape stores. */
public interface Devices extends AutoCloseable {
    /** The implementation for an agent that has no stores with drives. */
    Devices NONE = new Devices() {};

    /** Creates the {@link Devices} of a session. */
    @FunctionalInterface
    interface Factory {
        Devices open(Staging staging, AgentOptions options, SessionThreads threads) throws IOException;

        /**
         * Checks that a store has the information about its drives that an agent needs.
         *
         * @throws IOException if it does not; the store then counts as missing
         */
        default void check(ArchiveStore store) throws IOException {}
    }

    /**
     * Returns those of the targets that this agent archives into. A store with drives is archived by the host that has
     * the drives. Stores without drives are archived by the same host as the first store with drives.
     *
     * @throws FsException if this agent can archive into none of them, and cannot leave that to another agent
     */
    default List<ArchiveStore> archivedHere(List<ArchiveStore> targets) throws FsException {
        return targets;
    }

    /**
     * Whether another host has the drives of the first store that needs drives. If so, the agent on that host releases
     * files.
     */
    default boolean leaderIsElsewhere(List<ArchiveStore> targets) {
        return false;
    }

    /** Whether this host has the drives of a store. */
    default boolean has(ArchiveStore store) {
        return false;
    }

    /** Whether two stores use the same drives, which only one process can open. */
    default boolean areShared(ArchiveStore one, ArchiveStore other) {
        return false;
    }

    /**
     * Creates the writer for a store whose drives this host {@link #has}. It is called before {@link #start}.
     *
     * @param held whether this agent is the one that archives into the store
     */
    default StoreWriter writer(ArchiveStore store, FileResults files, ExecutorService copies, BooleanSupplier held) {
        throw new IllegalStateException(store.location() + " has no drives here");
    }

    /**
     * Returns the listener that must be notified of new states of a store's catalog. It is called after
     * {@link #writer}.
     */
    default StateListener states(ArchiveStore store) {
        return StateListener.NONE;
    }

    default RecallLane lane() {
        return RecallLane.NONE;
    }

    /** Starts the tasks that operate the drives. */
    default void start() {}

    /** Returns what the agent reports on a store's drives; null if it does not serve them. */
    default AgentStatus.@Nullable Drives status(ArchiveStore store) throws IOException {
        return null;
    }

    /** Whether any writer has started copies that it has not confirmed yet. */
    default boolean isWriting() {
        return false;
    }

    /**
     * Waits until all files are staged that can be without an administrator's help. Returns whether all files were
     * staged.
     */
    default boolean awaitRecalls() throws InterruptedException {
        return true;
    }

    /** Whether files still wait in the {@link #lane} to be staged. */
    default boolean hasRecalls() {
        return false;
    }

    /**
     * Waits until the latest state of each store's catalog is written to its media. Returns whether that succeeded for
     * all stores.
     */
    default boolean awaitCatalogs() throws InterruptedException {
        return true;
    }

    /**
     * Writes the latest states of the catalogs to the media after a stop request. Gives up when {@code late} returns
     * true.
     */
    default void saveCatalogs(BooleanSupplier late) throws InterruptedException {}

    /** Whether copies are being read back, so that their files can be released. */
    default boolean isReadingBack() {
        return false;
    }

    @Override
    default void close() {}
}

package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.copy.FileResults;
import org.scoutfs.archive.copy.StoreWriter;
import org.scoutfs.archive.stage.RecallLane;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;

/** What one session of an agent does for the stores whose contents are on drives of one host. */
public interface Devices extends AutoCloseable {
    /** The devices of an agent that has no such stores. */
    Devices NONE = new Devices() {};

    /** Makes the devices of a session. */
    @FunctionalInterface
    interface Factory {
        Devices open(Staging staging, AgentOptions options, SessionThreads threads) throws IOException;

        /** @throws IOException if a store lacks what an agent needs to know of its drives; it then counts as missing */
        default void check(ArchiveStore store) throws IOException {}
    }

    /**
     * Returns the stores that this agent archives into. A store with drives needs their host. The others go with the
     * first of these.
     *
     * @throws FsException if there is none, and this agent cannot leave that to another one
     */
    default List<ArchiveStore> archivedHere(List<ArchiveStore> targets) throws FsException {
        return targets;
    }

    /** Whether another host has the drives of the first store that needs any. The agent there releases. */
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
     * Makes the writer of a store that it {@link #has}. It is called before {@link #start}.
     *
     * @param held whether this agent is the one that archives into the store
     */
    default StoreWriter writer(ArchiveStore store, FileResults files, ExecutorService copies, BooleanSupplier held) {
        throw new IllegalStateException(store.location() + " has no drives here");
    }

    /** Returns what has to learn of the states in a store. It is called after {@link #writer}. */
    default StateListener states(ArchiveStore store) {
        return StateListener.NONE;
    }

    default RecallLane lane() {
        return RecallLane.NONE;
    }

    /** Starts its tasks. */
    default void start() {}

    /** Returns lines for the status in a store. */
    default String status(ArchiveStore store) throws IOException {
        return "";
    }

    /** Whether a writer has not yet confirmed what it has begun. */
    default boolean isWriting() {
        return false;
    }

    /** Waits until nothing more is read without an administrator, and returns whether all was staged. */
    default boolean awaitRecalls() throws InterruptedException {
        return true;
    }

    /** Whether files are left in its lane. */
    default boolean hasRecalls() {
        return false;
    }

    /** Waits until the latest state of each store is on its media, and returns whether all are. */
    default boolean awaitCatalogs() throws InterruptedException {
        return true;
    }

    /** Writes the latest states after a stop, until it is too late. */
    default void saveCatalogs(BooleanSupplier late) throws InterruptedException {}

    @Override
    default void close() {}
}

package org.scoutfs.archive.stage;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.UnloadedException;

/**
 * The lane of stores whose media have to be loaded. It reads the requested files in an order of its own, and ends their
 * requests itself. All threads.
 */
public interface RecallLane {
    /** The lane of an agent without drives. */
    RecallLane NONE = new RecallLane() {
        @Override
        public boolean has(long ino, boolean awaited) {
            return false;
        }

        @Override
        public boolean add(OfflineFile file, @Nullable UnloadedException next, boolean awaited) {
            return false;
        }
    };

    /** @param awaited whether a program waits for the file now */
    boolean has(long ino, boolean awaited);

    /**
     * Offers a file.
     *
     * @param next where a job has stopped; null if none has run, and then it takes only a file that no other store has
     * @return false if it does not take the file
     */
    boolean add(OfflineFile file, @Nullable UnloadedException next, boolean awaited) throws IOException;

    /** The room for staging at one moment. */
    @FunctionalInterface
    interface Room {
        /**
         * Returns whether a file can be begun, and demands room for it if not.
         *
         * @param program whether a program waits for it, which needs only a part at a time
         */
        boolean fits(long bytes, boolean program);
    }
}

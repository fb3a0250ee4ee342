package org.scoutfs.archive.space;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.UnloadedException;

/**
 * The queue for requested files in stores whose media have to be loaded. It reads the files in its own order, and ends
 * their requests itself. Thread-safe.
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

    /**
     * Whether the file is already in this lane.
     *
     * @param awaited whether a program waits for the file now
     */
    boolean has(long ino, boolean awaited);

    /**
     * Offers a file to this queue for stores with media.
     *
     * @param next the failure that shows where staging the file has stopped. Null if staging was not tried; the queue
     *     then takes the file only if no other store has it
     * @return false if the queue does not take the file
     */
    boolean add(OfflineFile file, @Nullable UnloadedException next, boolean awaited) throws IOException;

    /** A snapshot of the room that the data device has for staging. */
    @FunctionalInterface
    interface Room {
        /**
         * Returns whether there is room to begin staging a file. If there is not, it demands the room.
         *
         * @param program whether a program waits for the file, and so needs only one part at a time
         */
        boolean fits(long bytes, boolean program);
    }
}

package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.common.value.ByteSizes;

/**
 * The last free space in the file system of a directory store, which is kept for control data and which contents must
 * not use. Prune frees the copy of a removed file only after a state of the catalog without that file was written, so a
 * full store needs room for that state. Thread-safe.
 */
final class Reserve {
    /** A reserve that keeps no space. Buckets use it, because they do not report their free space. */
    static final Reserve NONE = new Reserve("", () -> new Room(0, 0));

    private static final int SHARE = 32;
    private static final long MAX_BYTES = 256L << 20;
    /**
     * The most bytes that are written before the free space is checked again. On NFS each check is a network request.
     */
    private static final long MAX_UNCHECKED_BYTES = 64L << 20;

    private final String location;
    private final Gauge gauge;
    private final AtomicLong uncheckedBytes = new AtomicLong();

    /** The total and free space that a file system reports. */
    record Room(long totalBytes, long freeBytes) {
        static Room of(Path directory) throws IOException {
            FileStore space = Files.getFileStore(directory);
            return new Room(space.getTotalSpace(), space.getUsableSpace());
        }

        /** Returns null if the file system reports no size. */
        ArchiveStore.@Nullable Space space() {
            return totalBytes == 0
                    ? null
                    : new ArchiveStore.Space(totalBytes, Math.max(0, freeBytes - reservedBytes()));
        }

        private long reservedBytes() {
            return Math.min(totalBytes / SHARE, MAX_BYTES);
        }

        /**
         * Returns how many bytes contents may still take. If the file system reports no free space, returns no limit
         * and lets the write decide: some file systems always report 0 and still accept writes.
         */
        private long forContentsBytes() {
            return freeBytes == 0 ? Long.MAX_VALUE : freeBytes - reservedBytes();
        }
    }

    /** Reads the total and free space of the file system. */
    @FunctionalInterface
    interface Gauge {
        Room read() throws IOException;
    }

    Reserve(String location, Gauge gauge) {
        this.location = location;
        this.gauge = gauge;
    }

    /**
     * Returns the reserve for a store, or {@link #NONE} if its contents are not in a directory.
     *
     * @param contents the storage that has the contents of the store
     */
    static Reserve of(ObjectStorage contents) {
        Path root = contents.directory();
        return root == null ? NONE : new Reserve(contents.location(), () -> Room.of(root));
    }

    private Room room() {
        try {
            return gauge.read();
        } catch (IOException e) {
            // If the store is unavailable, the write itself fails and reports that.
            return new Room(0, 0);
        }
    }

    /** Whether only the space that is kept for control data is left, so that no more contents fit. */
    boolean isReached() {
        return room().forContentsBytes() < DataBlocks.BLOCK_BYTES;
    }

    /**
     * Checks that there is room for contents of the given size. Call it before they are written.
     *
     * @throws IOException if they would use part of the reserve
     */
    void requireRoom(long bytes) throws IOException {
        // Count at least one block, because even a small object takes a whole one.
        long needed = Math.max(bytes, DataBlocks.BLOCK_BYTES);
        if (uncheckedBytes.addAndGet(-needed) >= 0) {
            return;
        }
        Room room = room();
        if (room.forContentsBytes() < needed) {
            throw new IOException("No space left on device: the last " + ByteSizes.humanSpaced(room.reservedBytes())
                    + " of " + location
                    + " are kept for its catalog; run 'scoutfs archive prune', or enlarge the store");
        }
        // Check again after half of the room is used, because control data and other processes take room, too.
        uncheckedBytes.set(Math.min((room.forContentsBytes() - needed) / 2, MAX_UNCHECKED_BYTES));
    }
}

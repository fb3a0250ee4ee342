package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.cli.value.ByteSizes;

/**
 * The last room in the file system of a directory store, which contents must leave to control data. Prune frees the
 * copy of a removed file only after a state of the catalog without that file, so a full store needs room for that
 * state. All threads.
 */
final class Reserve {
    /** Keeps nothing: a bucket does not tell how much room it has. */
    static final Reserve NONE = new Reserve("", () -> new Room(0, 0));

    private static final int SHARE = 32;
    private static final long MAX_BYTES = 256L << 20;
    /** The file system is asked again after so many bytes at most: on NFS each question is a request. */
    private static final long MAX_UNCHECKED_BYTES = 64L << 20;

    private final String location;
    private final Gauge gauge;
    private final AtomicLong uncheckedBytes = new AtomicLong();

    /** What a file system says of its space. */
    record Room(long totalBytes, long freeBytes) {
        private long reservedBytes() {
            return Math.min(totalBytes / SHARE, MAX_BYTES);
        }

        /**
         * If nothing is said to be free, the write decides: some file systems always say so, and take it all the same.
         */
        private long forContentsBytes() {
            return freeBytes == 0 ? Long.MAX_VALUE : freeBytes - reservedBytes();
        }
    }

    /** Asks the file system. */
    @FunctionalInterface
    interface Gauge {
        Room read() throws IOException;
    }

    Reserve(String location, Gauge gauge) {
        this.location = location;
        this.gauge = gauge;
    }

    /** @param contents the storage that has the contents of a store */
    static Reserve of(ObjectStorage contents) {
        Path root = contents.directory();
        return root == null
                ? NONE
                : new Reserve(contents.location(), () -> {
                    FileStore space = Files.getFileStore(root);
                    return new Room(space.getTotalSpace(), space.getUsableSpace());
                });
    }

    private Room room() {
        try {
            return gauge.read();
        } catch (IOException e) {
            // If the store is away, the write fails and says so.
            return new Room(0, 0);
        }
    }

    /** Whether contents have taken all the room that they may. */
    boolean isReached() {
        return room().forContentsBytes() < DataBlocks.BLOCK_BYTES;
    }

    /**
     * Is called before contents are written.
     *
     * @throws IOException if they would take some of the reserve
     */
    void allow(long bytes) throws IOException {
        // A small object takes a whole block.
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
        // Only half, since control data and other processes take room, too.
        uncheckedBytes.set(Math.min((room.forContentsBytes() - needed) / 2, MAX_UNCHECKED_BYTES));
    }
}

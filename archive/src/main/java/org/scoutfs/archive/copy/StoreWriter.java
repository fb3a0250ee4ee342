package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.files.FileStatus;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Copies files into one store. It may gather them for a pack or a batch, so a file is confirmed some time after it was
 * added, and not in the order of adding. The thread of the {@link Archiver} calls it, unless a method says otherwise.
 */
public interface StoreWriter extends AutoCloseable {
    /**
     * A file that is due.
     *
     * @param state as it was when that was decided
     * @param unchanged false: it is copied even if it changes meanwhile
     * @param given whether its user has given a sum
     * @param elsewhere whether it is offline, and another store has its present contents
     */
    record Item(long ino, VolumeFile.State state, boolean unchanged, boolean given, boolean elsewhere) {
        /** Returns the item of a file as it is now. */
        static Item of(FileStatus file, boolean unchanged, boolean given, StoreSet stores) {
            return new Item(file.ino(), file.state(), unchanged, given, isElsewhere(file, stores));
        }

        static boolean isElsewhere(FileStatus file, StoreSet stores) {
            return file.state().offline() > 0 && stores.all().stream().anyMatch(other -> file.current(other) != null);
        }

        /** Returns its size without holes. */
        public long bytes() {
            return bytes(state);
        }

        public static long bytes(VolumeFile.State state) {
            return Settling.copiedBytes(state.size(), state.online() + state.offline());
        }

        /** Whether its holes are small enough for a plain sum. */
        public boolean isSummed() {
            return ContentsSum.isAffordable(state.size(), state.size() - bytes(), given);
        }
    }

    /** A file, and what became of it. */
    record Done(long ino, Result result) {}

    /** Makes the writer of a store. */
    @FunctionalInterface
    interface Factory {
        StoreWriter make(FileResults files);
    }

    void add(List<Item> files) throws FsException, IOException;

    /** Whether other hosts would have more to do if it got more files before {@link #confirmed} is called. */
    default boolean wantsMore() {
        return false;
    }

    /** Whether files have come back from other hosts, for which {@link #confirmed} has to be called. Any thread. */
    default boolean isDue() {
        return false;
    }

    /** Learns that some of its files have changed since they were added. */
    default void changed(List<Long> inos) throws FsException {}

    /** Whether a file was added and its last result was not taken yet. */
    boolean contains(long ino);

    /**
     * Returns the next results; none if there are none for now. It waits for copies that end soon, but not for large
     * files, nor for a pack or a batch to fill.
     */
    List<Done> confirmed() throws FsException, IOException, InterruptedException;

    /** Lets the files that were gathered be confirmed now, where that is cheap. */
    void flush() throws IOException;

    /**
     * Lets no file wait for others, and waits a moment for results.
     *
     * @return false if it has no files left
     * @throws IOException if none can come without an administrator
     */
    boolean await() throws FsException, IOException, InterruptedException;

    /** Is called when files have got their records. */
    default void recorded() throws FsException {}

    /** Gives up what is only in memory and can be done again cheaply. The writer can be used again. */
    @Override
    void close() throws IOException;
}

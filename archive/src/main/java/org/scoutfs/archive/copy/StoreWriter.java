package org.scoutfs.archive.copy;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;

/**
 * Copies files into one store. A writer may gather files for a pack or a batch, so it confirms a file some time after
 * it was added, and in any order. Only the thread of the {@link Archiver} calls it, unless a method says otherwise.
 */
public interface StoreWriter extends AutoCloseable {
    /**
     * A file that has to be copied.
     *
     * @param state the file's state when the copy was planned
     * @param unchanged if false, the file is copied even if it changes meanwhile
     * @param given whether the user has given a sum for the file
     * @param elsewhere whether the file is offline or has decayed, and another store has its present contents
     */
    record Item(long ino, VolumeFile.State state, boolean unchanged, boolean given, boolean elsewhere) {
        /** Returns the item of a file as it is now. */
        static Item of(FileStatus file, boolean unchanged, boolean given, StoreSet stores) {
            return new Item(file.ino(), file.state(), unchanged, given, isElsewhere(file, stores));
        }

        static boolean isElsewhere(FileStatus file, StoreSet stores) {
            return file.state().offline() > 0 && stores.all().stream().anyMatch(other -> file.current(other) != null);
        }

        /** Returns this item for a file whose bytes on the data device must not be copied. */
        Item fromElsewhere() {
            return new Item(ino, state, true, given, true);
        }

        /** Whether the file is read from another store although it is online. */
        public boolean avoidsDevice() {
            return elsewhere && state.offline() == 0;
        }

        /** Returns the file's size without holes. */
        public long bytes() {
            return bytes(state);
        }

        public static long bytes(VolumeFile.State state) {
            return Settling.copiedBytes(state.size(), state.online() + state.offline());
        }

        /** Whether the file's holes are small enough that the plain SHA-256 of its contents is computed. */
        public boolean isSummed() {
            return ContentsSum.isAffordable(state.size(), state.size() - bytes(), given);
        }
    }

    /** A file, and the result of trying to archive it. */
    record Done(long ino, Result result) {}

    /** Makes the writer of a store. */
    @FunctionalInterface
    interface Factory {
        StoreWriter make(FileResults files);
    }

    void add(List<Item> files) throws FsException, IOException;

    /** Whether the writer could keep other hosts busy if it got more files before {@link #confirmed} is called. */
    default boolean wantsMore() {
        return false;
    }

    /** Whether a file that is added now would wait for others. The writer then gets no {@link OldWork}. */
    boolean hasBacklog();

    /** Whether other hosts have returned files, so that {@link #confirmed} should be called. Thread-safe. */
    default boolean isDue() {
        return false;
    }

    /** Notifies the writer that some of its files have changed since they were added. */
    default void changed(List<Long> inos) throws FsException {}

    /** Whether a file was added and its last result was not taken yet. */
    boolean contains(long ino);

    /**
     * Returns the next results; empty if there are none for now. It waits for copies that end soon, but not for large
     * files, nor for a pack or a batch to fill.
     */
    List<Done> confirmed() throws FsException, IOException, InterruptedException;

    /** Hears that no further file is due for now. */
    default void caughtUp() throws IOException {}

    /** Completes the files that were gathered so far, if that is cheap, so that they can be confirmed now. */
    void flush() throws IOException;

    /**
     * Completes the gathered files without waiting for more, and waits a moment for results.
     *
     * @return false if the writer has no files left
     * @throws IOException if no result can come without an administrator's help
     */
    boolean await() throws FsException, IOException, InterruptedException;

    /** Is called when files have got their records. */
    default void recorded() throws FsException {}

    /** Discards the work that is only in memory and is cheap to repeat. The writer can be used again afterwards. */
    @Override
    void close() throws IOException;
}

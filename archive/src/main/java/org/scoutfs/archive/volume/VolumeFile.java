package org.scoutfs.archive.volume;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;

/** An open inode. One thread. */
public interface VolumeFile extends AutoCloseable {
    int BLOCK = 4096;

    /**
     * What a file is at one moment. The version is read first: if a later one is the same, the size was that of this
     * version.
     *
     * @param online blocks of 4 KiB on the data device
     * @param offline blocks of 4 KiB that were released
     */
    record State(boolean regular, long size, long version, long online, long offline, Timespec mtime, Timespec ctime) {
        /** Returns the state of a file that was read whole. */
        public static State of(SmallFile file) {
            int size = file.contents().length;
            return new State(true, size, file.version(), Math.ceilDiv(size, BLOCK), 0, file.mtime(), file.ctime());
        }

        public static State of(FileFacts file) {
            FileStat stat = file.stat();
            return new State(
                    stat.isRegular(),
                    stat.size(),
                    file.version(),
                    stat.onlineBlocks(),
                    stat.offlineBlocks(),
                    stat.mtime(),
                    file.ctime());
        }
    }

    /** Who may use a file. */
    record Owner(int uid, int gid, int mode) {}

    State state() throws FsException;

    Owner owner() throws FsException;

    /**
     * Reads at least so many bytes into the beginning of a buffer, which has room for them in whole blocks.
     *
     * @return false if the file has become shorter
     */
    default boolean readFully(long offset, MemorySegment buffer, long bytes) throws FsException {
        MemorySegment wanted = buffer.asSlice(0, wholeBlocks(bytes));
        for (long done = 0; done < bytes; ) {
            int count = read(offset + done, wanted.asSlice(done));
            if (count == 0) {
                return false;
            }
            done += count;
        }
        return true;
    }

    /** Rounds up to whole blocks, as reads past the cache want them. */
    static long wholeBlocks(long bytes) {
        return Math.min(bytes, Long.MAX_VALUE & -BLOCK) + BLOCK - 1 & -BLOCK;
    }

    /** Some bytes, 0 at the end of the file; waits for offline ones. */
    int read(long offset, MemorySegment to) throws FsException;

    /** Where contents begin, offline or not, at or after an offset; -1 if there are none. */
    long nextData(long offset) throws FsException;

    /**
     * The offline parts of a range of whole blocks, or one that ends with the file, ascending. Does not wait for an
     * operation that waits for these parts.
     */
    List<Range> offline(long from, long to) throws FsException;

    /** As {@link #offline}, the parts that have blocks on the data device. */
    List<Range> online(long from, long to) throws FsException;

    /** Bytes from {@code from} up to {@code to}, which is not in it. */
    public record Range(long from, long to) {}

    /** The text of an attribute of the agent; null if there is none. */
    @Nullable
    String record(String name) throws FsException;

    /** Changes neither contents, version nor the time of modification. */
    void setRecord(String name, String text) throws FsException;

    /** Frees all blocks, also beyond the end. @throws FsException ESTALE if the file is not at this version */
    void release(long version) throws FsException;

    /** As the other, for whole blocks of a range only. */
    void release(long version, Range blocks) throws FsException;

    /** Stages bytes, invisibly. @throws FsException ESTALE if the file is not at this version */
    void stage(long version, long offset, MemorySegment bytes) throws FsException;

    /**
     * Makes holes of offline blocks, which is what they held; whole blocks.
     *
     * @throws FsException ESTALE if the file is not at this version; anything else if it cannot be done with this file
     */
    void punch(long version, long offset, long bytes) throws FsException;

    @Override
    void close();
}

package org.scoutfs.archive.volume;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Modes;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;

/** An open inode of a volume. Not thread-safe. */
public interface VolumeFile extends AutoCloseable {
    int BLOCK = 4096;

    /** A length that covers all blocks of a file, including those allocated beyond its end. */
    long EVERYTHING = Long.MAX_VALUE & -BLOCK;

    /**
     * The attributes of a file at one moment. The data version is read first: if a later read finds the same version,
     * the size belongs to that version.
     *
     * @param online the number of 4 KiB blocks on the data device
     * @param offline the number of 4 KiB blocks that were released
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

        /** Returns the facts of a file in this state. They lack its owner, permissions and names. */
        public FileFacts toFacts(long ino, Map<String, String> attributes) {
            FileStat stat = new FileStat(
                    regular ? Modes.S_IFREG : 0, 0, 0, 0, Timespec.ZERO, mtime, 1, size, ino, online, offline, 0);
            return new FileFacts(stat, version, 0, ctime, attributes, List.of());
        }
    }

    /** The owner, group and mode of a file, which decide who may use it. */
    record Owner(int uid, int gid, int mode) {}

    State state() throws FsException;

    Owner owner() throws FsException;

    /** Returns the size. Unlike {@link #state}, it does not wait for a write that is under way. */
    long size() throws FsException;

    /**
     * Reads at least {@code bytes} bytes into the beginning of a buffer. The buffer needs room for that size rounded up
     * to whole blocks.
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

    /** Rounds a size up to whole blocks, as reads that bypass the cache require. */
    static long wholeBlocks(long bytes) {
        return Math.min(bytes, EVERYTHING) + BLOCK - 1 & -BLOCK;
    }

    /**
     * Reads bytes from an offset on, and returns their number; 0 at the end of the file. Waits for offline bytes to be
     * staged.
     */
    int read(long offset, MemorySegment to) throws FsException;

    /**
     * Returns the first offset at or after {@code offset} that has contents, online or offline; -1 if there is none.
     */
    default long nextData(long offset) throws FsException {
        List<Range> first = ranges(offset, size(), extent -> !extent.unwritten(), 1);
        return first.isEmpty() ? -1 : first.getFirst().from();
    }

    /**
     * Returns the offline ranges within a range, in ascending order. The range consists of whole blocks, or ends with
     * the file. The call is not blocked by an operation that waits for these contents.
     */
    default List<Range> offline(long from, long to) throws FsException {
        return ranges(from, to, MappedExtent::offline, Integer.MAX_VALUE);
    }

    /** Returns the ranges that have blocks on the data device, within a range as for {@link #offline}. */
    default List<Range> online(long from, long to) throws FsException {
        return ranges(from, to, extent -> !extent.offline(), Integer.MAX_VALUE);
    }

    /** Returns up to {@code limit} of the extents that touch a range. */
    List<MappedExtent> extents(long offset, long bytes, int limit) throws FsException;

    private List<Range> ranges(long from, long to, Predicate<MappedExtent> wanted, int enough) throws FsException {
        int batch = enough == 1 ? 8 : 512;
        List<Range> found = new ArrayList<>();
        for (long at = from; at < to && found.size() < enough; ) {
            List<MappedExtent> extents = extents(at, to - at, batch);
            for (MappedExtent extent : extents) {
                long end = extent.logical() + extent.length();
                if (wanted.test(extent) && end > at) {
                    found.add(new Range(Math.max(at, extent.logical()), Math.min(to, end)));
                }
                at = Math.max(at, end);
            }
            if (extents.size() < batch) {
                break;
            }
        }
        return found;
    }

    /** A range of bytes: {@code from} is included, {@code to} is not. */
    public record Range(long from, long to) {}

    /** Returns the text of one of the agent's attributes, or null if the file does not have it. */
    @Nullable
    String record(String name) throws FsException;

    /**
     * Sets one of the agent's attributes, whatever value it has. Does not change the contents, the data version or the
     * modification time.
     */
    void setRecord(String name, String text) throws FsException;

    /**
     * Sets an attribute of this file, unless the attribute or the data version has changed since the caller read it.
     *
     * @return whether the attribute was set
     */
    boolean replaceRecord(RecordChange change) throws FsException;

    /**
     * Releases all blocks of the file, including those beyond its end.
     *
     * @throws FsException ESTALE if the file does not have this data version
     */
    default void release(long version) throws FsException {
        release(version, new Range(0, EVERYTHING));
    }

    /** Releases only a range of whole blocks, like {@link #release(long)}. */
    void release(long version, Range blocks) throws FsException;

    /**
     * Stages bytes at an offset. To programs, this is not a change of the file.
     *
     * @throws FsException ESTALE if the file does not have this data version
     */
    void stage(long version, long offset, MemorySegment bytes) throws FsException;

    /**
     * Turns a range of whole offline blocks, whose archived contents are zeros, into a hole.
     *
     * @throws FsException ESTALE if the file does not have this data version; any other errno if this file does not
     *     allow it
     */
    void punch(long version, long offset, long bytes) throws FsException;

    @Override
    void close();
}

package org.scoutfs.archive.volume;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ProcessIdentity;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.NewRecord;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.common.system.HostName;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * The agent's access to a mounted volume. Files are addressed by inode number, never by path, so renames do not matter.
 * Numbers are unsigned, and failures carry the errno of the call. Thread-safe.
 */
public interface Volume extends AutoCloseable {
    /**
     * The space on the data device.
     *
     * @param totalBytes the size of the data device
     * @param freeBytes the free space as of the last commit
     */
    record Space(long totalBytes, long freeBytes) {
        public int usedPercent() {
            return totalBytes == 0 ? 0 : (int) (100 - 100.0 * freeBytes / totalBytes);
        }

        /** Returns the free space that staging leaves to writers: a twentieth of the device, and at most 4 GiB. */
        public long reserveBytes() {
            return Math.min(totalBytes / 20, 4L << 30);
        }
    }

    /** The inode number of the root directory. */
    long ROOT = 1;

    long fsid();

    /**
     * Returns the highest seq up to which {@link #changed} lists everything, because no mount has an earlier
     * transaction open.
     */
    long stableSeq() throws FsException;

    /** Returns the seq of an inode's last change of any kind. */
    long changeSeq(long ino) throws FsException;

    /**
     * Returns the inode number of the regular file that has this name in a directory now.
     *
     * @throws FsException ENOENT if there is none
     */
    long lookup(long directory, byte[] name) throws FsException;

    /** Whether a failure means that an inode cannot be opened because it has no name any more. */
    static boolean isGone(FsException e) {
        return e.errno() == Errno.ESTALE || e.errno() == Errno.ENOENT;
    }

    /** Returns the short name of this mount for messages and file names, {@code f.FFFFFF.r.RRRRRR}. */
    String ident();

    /** Returns the name of the host of this mount. */
    default String hostName() {
        return HostName.now();
    }

    /** Returns the number of this process on that host. */
    default long pid() {
        return ProcessHandle.current().pid();
    }

    /** Returns the identity of this process if it can end while the mount goes on; otherwise null. */
    default @Nullable ProcessIdentity process() {
        return null;
    }

    /** Returns the {@link #ident} of each mount that has not left and was not fenced; null if that is not known. */
    @Nullable
    Set<String> mounts();

    /** Returns the marks of the root directory whose names begin with a prefix. They are never out of date. */
    Map<String, String> rootMarks(String prefix) throws FsException;

    /** Sets a mark of the root directory, or removes it if the value is null. It need not be durable on return. */
    void setRootMark(String name, @Nullable String value) throws FsException;

    /** Asks the mount to remove a mark of the root directory when the calling thread ends, if it can do that. */
    default void tie(String mark) {}

    /**
     * Lists files in the order of their last change of contents, from {@code first} up to {@link #stableSeq}.
     * {@link ChangeIndex} uses it.
     */
    List<SeqEntry> changed(SeqEntry first, int limit) throws FsException;

    /**
     * Opens an inode by its number.
     *
     * @throws FsException ESTALE if the inode has no name any more
     */
    VolumeFile open(long ino, Access access) throws FsException;

    /**
     * Reads those of the files that are small and online, many at a time. The caller uses {@link #open} for the others.
     *
     * @param record the name of the attribute to read with each file
     */
    List<SmallFile> readSmall(List<Long> inos, String record) throws FsException;

    /**
     * Replaces the records of many files at once, each as {@link VolumeFile#replaceRecord} does.
     *
     * @return the files whose record was set; the caller uses {@link #open} for the others
     */
    Set<Long> replaceRecords(List<RecordChange> changes) throws FsException;

    /**
     * Sets the records of many new copies like {@link #replaceRecords}, and their marks. A mark that fails is left to
     * the review.
     *
     * @return the files whose record was set
     */
    Set<Long> recordCopies(List<NewRecord> records) throws FsException;

    /**
     * Releases many files at once, each only if it still has the given data version. None of them may be executable.
     *
     * @return the files that were released; the caller uses {@link #open} for the others
     */
    Set<Long> releaseFiles(List<FileRequest.Item> files) throws FsException;

    /**
     * Lists the waits for offline contents on this mount, in order, starting strictly after the given inode and block.
     */
    List<Waiting> waiting(long afterIno, long afterBlock, int limit) throws FsException;

    /**
     * Fails the calls on this mount that wait for a range of a file, with EIO.
     *
     * @return the number of calls that were failed
     */
    int failWaiting(long ino, long offset, long count) throws FsException;

    /**
     * Fails the calls that wait for any part of a file, like {@link #failWaiting} but with ENODATA: the contents exist,
     * but are not recalled.
     */
    default int refuseWaiting(long ino) throws FsException {
        return failWaiting(ino, 0, Long.MAX_VALUE & -VolumeFile.BLOCK);
    }

    /**
     * Fails the writes on this mount that wait for the offline contents of a file, with ENOSPC. Returns their number.
     */
    default int failWaitingWrites(long ino) throws FsException {
        return 0;
    }

    /**
     * Returns when programs on this mount last read files, as Unix times by inode number. Only the most recently read
     * files are included.
     */
    default Map<Long, Long> readTimes() throws FsException {
        return Map.of();
    }

    /** Returns the programs on this mount that wait for these files. */
    List<WaitingProgram> waitingPrograms(List<Long> inos) throws FsException;

    /**
     * Stages many small files at once, each only if it is still completely offline and has the data version of the
     * given contents. The marks of each change after its contents, and a mark that fails is not reported.
     *
     * @return the files that were staged; the caller uses {@link #open} for the others, which reports what is wrong
     */
    Set<Long> stageAndMark(List<StagedFile> files, List<AttributeChange> marks) throws FsException;

    /** Returns completely offline files in the directory of a file, first those that a listing has after it. */
    List<Long> offlineSiblings(long ino, int limit) throws FsException;

    /**
     * Returns the existing inodes in the same group of 1024 as an inode, in ascending order, including those without a
     * name.
     */
    long[] group(long ino) throws FsException;

    Space space() throws FsException;

    /**
     * Returns a file's path from the root for messages, or {@code inode N} if it has none. It has passed
     * {@link org.scoutfs.libc.ShownText}.
     */
    String name(long ino);

    /** Makes everything that was done through this mount durable. */
    void sync() throws FsException;

    /** Opens a reader of the volume's changes, for the catalog. Returns null if this kind of volume has none. */
    default @Nullable CommittedChanges changes() throws FsException, IOException, InterruptedException {
        return null;
    }

    /**
     * Returns the volume's indexes.
     *
     * @throws FsException EOPNOTSUPP, with the step that helps, on a volume of format version 1
     */
    VolumeIndexes indexes() throws FsException;

    /**
     * Returns the mailbox for users' questions, or null for a volume that this process has mounted itself, where no
     * user can ask.
     */
    default @Nullable AgentMailbox mailbox() {
        return null;
    }

    /** Whether an inode can be opened, which requires that it still has a name. */
    default boolean isOpenable(long ino) {
        try (VolumeFile _ = open(ino, Access.READ)) {
            return true;
        } catch (FsException e) {
            return !isGone(e);
        }
    }

    /** Whether the mount answers at all. */
    boolean isAlive();

    /** @throws FsException if changes that were made through a mounted volume cannot be made durable */
    @Override
    void close() throws FsException;

    /** How a file is opened. */
    enum Access {
        READ,
        /** For reads that bypass the kernel's cache. They must be of whole blocks, even at the end of the file. */
        READ_DEVICE,
        /** For reading, releasing and staging. */
        WRITE
    }
}

package org.scoutfs.archive.volume;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/**
 * What the agent needs of a mounted volume: files by inode number, never by path, so that renames do not matter. All
 * threads. Numbers are unsigned. Failures carry the errno of the call.
 */
public interface Volume extends AutoCloseable {
    /** @param totalBytes of the data device; {@code freeBytes} of them as of the last commit */
    record Space(long totalBytes, long freeBytes) {
        public int usedPercent() {
            return totalBytes == 0 ? 0 : (int) (100 - 100.0 * freeBytes / totalBytes);
        }

        /** What staging leaves to writers: a twentieth of the device, and at most 4 GiB. */
        public long reserveBytes() {
            return Math.min(totalBytes / 20, 4L << 30);
        }
    }

    /** The inode number of the root directory. */
    long ROOT = 1;

    long fsid();

    /** The greatest seq up to which {@link #changed} lists everything: no mount has an earlier transaction open. */
    long stableSeq() throws FsException;

    /** The seq of an inode's last change of any kind. */
    long changeSeq(long ino) throws FsException;

    /**
     * The regular file that has a name in a directory now.
     *
     * @throws FsException ENOENT if there is none
     */
    long lookup(long directory, byte[] name) throws FsException;

    /** Whether a failure means that an inode cannot be opened because it has no name any more. */
    static boolean isGone(FsException e) {
        return e.errno() == Errno.ESTALE || e.errno() == Errno.ENOENT;
    }

    /** Names this mount in messages and files, {@code f.FFFFFF.r.RRRRRR}. */
    String ident();

    /** For {@link ChangeIndex}: files by their last change of contents, from a place on, up to {@link #stableSeq}. */
    List<SeqEntry> changed(SeqEntry first, int limit) throws FsException;

    /** @throws FsException ESTALE if the inode has no name any more */
    VolumeFile open(long ino, Access access) throws FsException;

    /**
     * Files that are small and online, read many at a time. Those that are left out are for {@link #open}.
     *
     * @param record name of the attribute that comes with each
     */
    default List<SmallFile> small(List<Long> inos, String record) throws FsException {
        return List.of();
    }

    /**
     * Gives many files at a time their records, if they still have the versions that are named.
     *
     * @return those that have them now; the others are for {@link #open}
     */
    default Set<Long> setRecords(String name, List<FileRequest.Item> records) throws FsException {
        return Set.of();
    }

    /**
     * Releases many files at a time, if they still have the versions that are named. None may be executable.
     *
     * @return those that are released; the others are for {@link #open}
     */
    default Set<Long> releaseFiles(List<FileRequest.Item> files) throws FsException {
        return Set.of();
    }

    /** Who waits on this mount for contents, strictly after a place, in order. */
    List<Waiting> waiting(long afterIno, long afterBlock, int limit) throws FsException;

    /** Ends the waits of this mount for a range of a file with EIO. @return how many */
    int failWaiting(long ino, long offset, long count) throws FsException;

    /** As {@link #failWaiting}, for all of a file and with ENODATA: the contents exist, but are not recalled. */
    default int refuseWaiting(long ino) throws FsException {
        return failWaiting(ino, 0, Long.MAX_VALUE & -VolumeFile.BLOCK);
    }

    /** Ends the waits of this mount's writes for the offline contents of a file with ENOSPC, and returns how many. */
    default int failWaitingWrites(long ino) throws FsException {
        return 0;
    }

    /** Returns when programs on this mount have last read files: Unix times by inode number, of the latest files. */
    default Map<Long, Long> readTimes() throws FsException {
        return Map.of();
    }

    /** Who waits on this mount for some files. If the mount does not say, each file's owner stands for the programs. */
    default List<WaitingProgram> waitingPrograms(List<Long> inos) throws FsException {
        List<WaitingProgram> owners = new ArrayList<>();
        for (long ino : inos) {
            try (VolumeFile file = open(ino, Access.READ)) {
                owners.add(new WaitingProgram(ino, file.owner().uid(), 0, 0));
            } catch (FsException e) {
                if (!isAlive()) {
                    throw e;
                }
            }
        }
        return owners;
    }

    /**
     * Stages those of some files that are still wholly offline at the version of the contents.
     *
     * @return the files that this has brought online; the others are for {@link #open}, which says what is wrong
     */
    default Set<Long> stageSmall(List<StagedFile> files) throws FsException {
        Set<Long> done = new HashSet<>();
        for (StagedFile staged : files) {
            try (VolumeFile file = open(staged.ino(), Access.WRITE)) {
                VolumeFile.State state = file.state();
                if (state.regular() && staged.fits(state.version(), state.size(), state.online(), state.offline())) {
                    // ioctls take native memory
                    try (Arena arena = Arena.ofConfined()) {
                        file.stage(
                                staged.version(),
                                0,
                                arena.allocate(state.size()).copyFrom(staged.contents()));
                    }
                    if (file.state().offline() == 0) {
                        done.add(staged.ino());
                    }
                }
            } catch (FsException e) {
                if (!isAlive()) {
                    throw e;
                }
            }
        }
        return done;
    }

    /** As {@link org.scoutfs.bulk.Recalls#offlineSiblings}; none if the mount does not say. */
    default List<Long> offlineSiblings(long ino, int limit) throws FsException {
        return List.of();
    }

    /** The existing inodes of the group of 1024 that an inode is in, also those without a name, ascending. */
    long[] group(long ino) throws FsException;

    Space space() throws FsException;

    /** A path from the root, or {@code inode N} if there is none. It is for messages, and has no control characters. */
    String name(long ino);

    /** Spells the control characters of a path out, and leaves all its other bytes as they are. */
    static String oneLine(String path) {
        return path.codePoints()
                .mapToObj(c -> Character.isISOControl(c) ? "\\x%02x".formatted(c) : Character.toString(c))
                .collect(Collectors.joining());
    }

    /** Everything that was done through this mount is durable on return. */
    void sync() throws FsException;

    /** What changes in it, for the catalog; null if that cannot be had. */
    default @Nullable CommittedChanges changes() throws FsException, IOException, InterruptedException {
        return null;
    }

    /** Null on a volume of format version 1, which has no rules, pins or requests of users. */
    default @Nullable VolumeIndexes indexes() throws FsException {
        return null;
    }

    /** Null where no user can ask: in a volume that this process has mounted. */
    default @Nullable AgentMailbox mailbox() {
        return null;
    }

    /** Whether an inode can be opened: it has a name. */
    default boolean isOpenable(long ino) {
        try (VolumeFile _ = open(ino, Access.READ)) {
            return true;
        } catch (FsException e) {
            return !isGone(e);
        }
    }

    /** Whether the mount answers at all. */
    boolean isAlive();

    @Override
    void close();

    /** How a file is opened. */
    enum Access {
        READ,
        /** To read past the cache of the kernel; whole blocks, also where the file ends. */
        READ_DEVICE,
        /** Also to release and to stage. */
        WRITE
    }
}

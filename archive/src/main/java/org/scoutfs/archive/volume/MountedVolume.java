package org.scoutfs.archive.volume;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ProcessIdentity;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileRequest;
import org.scoutfs.bulk.NewRecord;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.bulk.SmallFile;
import org.scoutfs.bulk.StagedFile;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.mounts.MountedDevices;
import org.scoutfs.common.mounts.Roster;
import org.scoutfs.common.mounts.VolumeUsage;
import org.scoutfs.device.Access;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.ArchiveContents.WaitingProgram;
import org.scoutfs.ioctl.MailboxStep;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ShownText;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.VolumeDetails.StatfsMore;

/** Accesses a volume through a mount on this host. */
public final class MountedVolume implements Volume {
    private static final int BLOCK = 4096;
    private static final int GROUP = 1024;
    private static final long ALL_OPS = 7;
    private static final SeqEntry LAST = new SeqEntry(-1L, -1L);

    /**
     * The inode number that opens the root directory by handle through FUSE
     * (spec/interfaces/file-handles-and-statfs.md#file-handles-through-fuse).
     */
    private static final long ROOT_THROUGH_FUSE = 1L << 32;

    private final IoctlFile root;
    private final String path;
    private final StatfsMore ids;
    private final FileBatches batches;

    /** Whether {@link #requireFormat} has passed. This is cached, because asking takes the lock of the root. */
    private volatile boolean hasFormat;

    /**
     * Opens the volume that is mounted at a path.
     *
     * @throws FsException ENOTTY if no volume is mounted there
     */
    public MountedVolume(String path) throws FsException {
        this.path = path;
        this.root = IoctlFile.open(path, OpenFlags.O_RDONLY);
        this.batches = new FileBatches(root);
        try {
            this.ids = root.statfsMore();
        } catch (FsException e) {
            root.close();
            throw new FsException(
                    e.errno(),
                    "no ScoutFS volume is mounted at '" + path + "'; 'scoutfs mounts' shows where they are",
                    e);
        }
    }

    /**
     * Opens a volume for the archive or the quota service, and refuses one on which they cannot work.
     *
     * @throws FsException EOPNOTSUPP, with the step that helps, on a volume of format version 1 and on a mount that
     *     lacks a batch call
     */
    public static MountedVolume supported(String path) throws FsException {
        MountedVolume volume = new MountedVolume(path);
        try {
            volume.indexes();
            volume.requireBatches();
            return volume;
        } catch (FsException e) {
            volume.root.close();
            throw e;
        }
    }

    @Override
    public long fsid() {
        return ids.fsid();
    }

    @Override
    public long stableSeq() throws FsException {
        return root.statfsMore().committedSeq();
    }

    @Override
    public long changeSeq(long ino) throws FsException {
        try (IoctlFile file = openToRead(ino)) {
            return file.statMore().metaSeq();
        }
    }

    @Override
    public long lookup(long directory, byte[] name) throws FsException {
        try (IoctlFile parent = openToRead(directory)) {
            FileCalls.Stat found = FileCalls.stat(parent, name);
            if (!found.isRegular()) {
                throw new FsException(Errno.ENOENT);
            }
            return found.ino();
        }
    }

    @Override
    public String ident() {
        return "f.%06x.r.%06x".formatted(ids.fsid() >>> 40, ids.rid() >>> 40);
    }

    @Override
    public @Nullable ProcessIdentity process() {
        return ProcessIdentity.ofThis();
    }

    @Override
    public @Nullable Set<String> mounts() {
        try {
            return idents(MountedDevices.roster(NameText.path(path), ident()));
        } catch (FsException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    static Set<String> idents(Roster roster) {
        return roster.clients().keySet().stream()
                .map(rid -> Mount.ident(roster.fsid(), rid))
                .collect(Collectors.toSet());
    }

    @Override
    public Map<String, String> rootMarks(String prefix) throws FsException {
        return new MountedIndexes(this, root).rootMarks(prefix);
    }

    @Override
    public void setRootMark(String name, @Nullable String value) throws FsException {
        indexes().change(List.of(new AttributeChange(ROOT, name, value)), VolumeIndexes.Failed.THROW);
    }

    @Override
    public void tie(String mark) {
        try (Arena arena = Arena.ofConfined()) {
            root.mailbox(
                    MailboxStep.TIE,
                    0,
                    arena.allocateFrom(ValueLayout.JAVA_BYTE, NameText.encode(mark)),
                    MemorySegment.NULL);
        } catch (FsException e) {
            // The daemon does not see this process, so the mark stays until another agent removes it.
        }
    }

    @Override
    public List<SeqEntry> changed(SeqEntry first, int limit) throws FsException {
        return root.walkInodes(ArchiveQueries.INDEX_DATA_SEQ, first, LAST, limit);
    }

    @Override
    public VolumeFile open(long ino, Access access) throws FsException {
        try {
            return Attempt.to("open the file by its number", () -> openByNumber(ino, access));
        } catch (FsException e) {
            if (e.errno() == Errno.EPERM) {
                throw new FsException(
                        e.errno(),
                        e.getMessage() + "; the agent has to run as root, and no sandbox may forbid open_by_handle_at",
                        e);
            }
            throw e;
        }
    }

    private VolumeFile openByNumber(long ino, Access access) throws FsException {
        if (access == Access.READ) {
            return new MountedFile(this, ino, openToRead(ino), false);
        }
        if (access == Access.READ_DEVICE) {
            return new MountedFile(this, ino, openPastCache(ino), false);
        }
        try {
            return new MountedFile(this, ino, openInode(ino, OpenFlags.O_RDWR), false);
        } catch (FsException e) {
            if (e.errno() != Errno.ETXTBSY && e.errno() != Errno.EAGAIN) {
                throw e;
            }
            // The file is being executed, or a client has a delegation or lease on it. Open it for reading only:
            // staging can still move blocks into it.
            return new MountedFile(this, ino, openToRead(ino), true);
        }
    }

    /**
     * Opens an inode by number. It uses O_NONBLOCK because a number from an earlier history may be a FIFO now, and
     * O_NOATIME because the agent's reads are not a use of the file.
     */
    private IoctlFile openInode(long ino, int flags) throws FsException {
        try {
            return root.openInode(ino, flags | OpenFlags.O_NONBLOCK | OpenFlags.O_NOATIME);
        } catch (FsException e) {
            if (e.errno() != Errno.EPERM) {
                throw e;
            }
            // Retry without O_NOATIME, which needs CAP_FOWNER.
            return root.openInode(ino, flags | OpenFlags.O_NONBLOCK);
        }
    }

    IoctlFile openToRead(long ino) throws FsException {
        try {
            return openInode(ino, OpenFlags.O_RDONLY);
        } catch (FsException e) {
            if (ino != ROOT || e.errno() != Errno.ESTALE) {
                throw e;
            }
            return root.openInode(ROOT_THROUGH_FUSE, OpenFlags.O_RDONLY);
        }
    }

    private IoctlFile openPastCache(long ino) throws FsException {
        try {
            return openInode(ino, OpenFlags.O_RDONLY | OpenFlags.O_DIRECT);
        } catch (FsException e) {
            if (e.errno() != Errno.EINVAL) {
                throw e;
            }
            // The mount does not support O_DIRECT, or this is not a regular file.
            return openToRead(ino);
        }
    }

    @Override
    public List<SmallFile> readSmall(List<Long> inos, String record) {
        return batches.read(inos, record);
    }

    @Override
    public Set<Long> replaceRecords(List<RecordChange> changes) {
        return batches.replace(changes);
    }

    @Override
    public Set<Long> recordCopies(List<NewRecord> records) {
        return batches.recordCopies(records);
    }

    FileBatches batches() {
        return batches;
    }

    @Override
    public Set<Long> releaseFiles(List<FileRequest.Item> files) {
        return batches.release(files);
    }

    /** Creates a file without a name, for blocks that are to be moved into another file. */
    IoctlFile temporary() throws FsException {
        return IoctlFile.temporary(path, 0600);
    }

    @Override
    public List<Waiting> waiting(long afterIno, long afterBlock, int limit) throws FsException {
        return root.dataWaiting(afterIno, afterBlock, limit);
    }

    @Override
    public int failWaiting(long ino, long offset, long count) throws FsException {
        return endWaits(ino, offset, count, ALL_OPS, Errno.EIO);
    }

    @Override
    public int refuseWaiting(long ino) throws FsException {
        return endWaits(ino, 0, Long.MAX_VALUE & -BLOCK, ALL_OPS, Errno.ENODATA);
    }

    @Override
    public int failWaitingWrites(long ino) throws FsException {
        return endWaits(ino, 0, Long.MAX_VALUE & -BLOCK, ALL_OPS & ~ArchiveFiles.WAIT_READ, Errno.ENOSPC);
    }

    @Override
    public Map<Long, Long> readTimes() throws FsException {
        return batches.readTimes();
    }

    private int endWaits(long ino, long offset, long count, long ops, Errno errno) throws FsException {
        try {
            return root.dataWaitErr(ino, 0, offset, count, ops, -errno.number());
        } catch (FsException e) {
            if (e.errno() == Errno.ESTALE) {
                // This mount is not using the inode, so no program waits for it.
                return 0;
            }
            throw e;
        }
    }

    @Override
    public List<WaitingProgram> waitingPrograms(List<Long> inos) throws FsException {
        return batches.waitingPrograms(inos);
    }

    @Override
    public Set<Long> stageAndMark(List<StagedFile> files, List<AttributeChange> marks) {
        return batches.stage(files, marks);
    }

    @Override
    public List<Long> offlineSiblings(long ino, int limit) {
        return batches.offlineSiblings(ino, limit);
    }

    @Override
    public long[] group(long ino) throws FsException {
        return root.allocatedInos(ino & -GROUP, GROUP);
    }

    @Override
    public Space space() throws FsException {
        VolumeUsage usage = VolumeUsage.of(root);
        return new Space(usage.totalData() * BLOCK, usage.freeData() * BLOCK);
    }

    @Override
    public String name(long ino) {
        try {
            return "/" + ShownText.of(NameText.decode(root.inoPath(ino, 0, 0).path()));
        } catch (FsException e) {
            return "inode " + Long.toUnsignedString(ino);
        }
    }

    @Override
    public CommittedChanges changes() throws FsException, IOException, InterruptedException {
        return CommittedChanges.of(NameText.path(path));
    }

    @Override
    public VolumeIndexes indexes() throws FsException {
        if (!hasFormat) {
            requireFormat();
            hasFormat = true;
        }
        return new MountedIndexes(this, root);
    }

    private void requireFormat() throws FsException {
        try {
            root.getAttrX(ArchiveFiles.ATTR_PROJECT_ID);
        } catch (FsException e) {
            if (!IoctlFile.UNKNOWN.contains(e.errno())) {
                throw e;
            }
            throw new FsException(
                    Errno.EOPNOTSUPP,
                    "the archive and the quota service need format version 2: unmount the volume on all hosts, and run"
                            + " 'scoutfs change-format-version -F META DATA', which keeps all files");
        }
    }

    /** Sends a call that changes nothing, to find out whether the mount has the batch calls. */
    private void requireBatches() throws FsException {
        try {
            root.bulk(BulkOrder.READ_TIMES, MemorySegment.NULL, MemorySegment.NULL);
        } catch (FsException e) {
            // Any other error comes from a daemon that knows the call, and refuses it to this caller.
            if (e.errno() == Errno.ENOTTY || e.errno() == Errno.EINVAL) {
                throw new FsException(
                        Errno.EOPNOTSUPP,
                        "the mount at '" + path + "' lacks calls that the archive and the quota service need: run"
                                + " 'scoutfs restart' on it or, if the kernel module serves it, use another host");
            }
        }
    }

    @Override
    public AgentMailbox mailbox() {
        return new MountedMailbox(root);
    }

    /**
     * Syncs with the daemon's own call. For an fsync the kernel locks the directory, and a rename may hold that lock
     * until this agent has made room.
     */
    @Override
    public void sync() throws FsException {
        root.bulk(BulkOrder.SYNC, MemorySegment.NULL, MemorySegment.NULL);
    }

    @Override
    public boolean isAlive() {
        try {
            return root.statfsMore().fsid() == ids.fsid();
        } catch (FsException e) {
            return false;
        }
    }

    @Override
    public void close() throws FsException {
        root.syncAndClose();
    }
}

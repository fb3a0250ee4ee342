package org.scoutfs.archive.volume;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ProcessIdentity;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.mounts.MountedDevices;
import org.scoutfs.common.mounts.VolumeUsage;
import org.scoutfs.device.Access;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.ioctl.MailboxStep;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import org.scoutfs.vfs.ArchiveQueries;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;
import org.scoutfs.vfs.VolumeDetails.StatfsMore;

/** Accesses a volume through a mount on this host. */
public final class MountedVolume extends BatchedVolume {
    private static final int LIST_BYTES = 64 << 10;

    /**
     * The inode number that opens the root directory by handle through FUSE
     * (spec/interfaces/file-handles-and-statfs.md#file-handles-through-fuse).
     */
    private static final long ROOT_THROUGH_FUSE = 1L << 32;

    private final IoctlFile root;
    private final String path;
    private final StatfsMore ids;

    /** Whether {@link #requireFormat} has passed. This is cached, because asking takes the lock of the root. */
    private volatile boolean hasFormat;

    /**
     * Opens the volume that is mounted at a path.
     *
     * @throws FsException ENOTTY if no volume is mounted there
     */
    public MountedVolume(String path) throws FsException {
        IoctlFile root = IoctlFile.open(path, OpenFlags.O_RDONLY);
        super(root::bulk, ANSWER_BYTES);
        this.path = path;
        this.root = root;

        try {
            this.ids = root.statfsMore();
        } catch (FsException e) {
            root.close();
            throw new FsException(
                    e.errno(),
                    "no ScoutFS volume is mounted at '" + path + "'; 'scoutfs status' shows where they are",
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

    @Override
    public Map<String, String> rootMarks(String prefix) throws FsException {
        Map<String, String> marks = new TreeMap<>();
        try (IoctlFile directory = openToRead(ROOT)) {
            for (byte[] hidden : directory
                    .listHidden(new ArchiveQueries.XattrPosition(0, 0), LIST_BYTES)
                    .names()) {
                String name = NameText.decode(hidden);
                String value = name.startsWith(prefix) ? FileCalls.getXattr(directory, name) : null;
                if (value != null) {
                    marks.put(name, value);
                }
            }
        }
        return marks;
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
            return openByNumber(ino, access);
        } catch (FsException e) {
            FsException why = MountedFile.cannot("open the file by its number", e);
            throw e.errno() != Errno.EPERM
                    ? why
                    : new FsException(
                            e.errno(),
                            why.getMessage()
                                    + "; the agent has to run as root, and no sandbox may forbid open_by_handle_at",
                            e);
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

    private IoctlFile openToRead(long ino) throws FsException {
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

    /** Creates a file without a name, for blocks that are to be moved into another file. */
    IoctlFile temporary() throws FsException {
        return IoctlFile.temporary(path, 0600);
    }

    @Override
    public List<Waiting> waiting(long afterIno, long afterBlock, int limit) throws FsException {
        return root.dataWaiting(afterIno, afterBlock, limit);
    }

    @Override
    int dataWaitErr(long ino, long offset, long count, long ops, int error) throws FsException {
        return root.dataWaitErr(ino, 0, offset, count, ops, error);
    }

    @Override
    public List<SeqEntry> changedInodes(SeqEntry first, int limit) throws FsException {
        return root.walkInodes(ArchiveQueries.INDEX_META_SEQ, first, LAST, limit);
    }

    @Override
    public List<XattrIndexEntry> index(XattrIndexEntry first, XattrIndexEntry last, int limit) throws FsException {
        return root.xattrIndex(first, last, limit);
    }

    @Override
    public List<XattrTotal> totals(long a, long b, long c, int limit) throws FsException {
        return root.xattrTotals(a, b, c, limit);
    }

    @Override
    public List<FileCalls.Entry> entries(long directory, long offset) throws FsException {
        try (IoctlFile open = openToRead(directory)) {
            return FileCalls.entries(open, offset);
        }
    }

    @Override
    public long[] group(long ino) throws FsException {
        return root.allocatedInos(ino & -GROUP, GROUP);
    }

    @Override
    VolumeUsage usage() throws FsException {
        return VolumeUsage.of(root);
    }

    @Override
    byte[] path(long ino) throws FsException {
        return root.inoPath(ino, 0, 0).path();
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
        return this;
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

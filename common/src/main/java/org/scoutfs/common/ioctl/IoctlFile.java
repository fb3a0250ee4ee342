package org.scoutfs.common.ioctl;

import java.io.File;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.command.UnsyncedException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.Timespec;
import org.scoutfs.ioctl.IoctlEntries;
import org.scoutfs.ioctl.IoctlNumbers;
import org.scoutfs.ioctl.MailboxStep;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.vfs.ArchiveFiles.AttrX;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import org.scoutfs.vfs.ArchiveQueries.HiddenNames;
import org.scoutfs.vfs.ArchiveQueries.InoPath;
import org.scoutfs.vfs.ArchiveQueries.ReferringEntry;
import org.scoutfs.vfs.ArchiveQueries.RulePosition;
import org.scoutfs.vfs.ArchiveQueries.Rules;
import org.scoutfs.vfs.ArchiveQueries.SearchResult;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrPosition;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;
import org.scoutfs.vfs.VolumeDetails.AllocEntry;
import org.scoutfs.vfs.VolumeDetails.StatfsMore;

/**
 * An open file or directory of a mount, with one method for each private ioctl (spec/interfaces/ioctl-semantics.md). Of
 * use to many threads at once, though not while it is closed. A call may block for as long as the cluster has no
 * leader, and keeps its platform thread meanwhile.
 *
 * <p>Failures carry the errno of the ioctl and no text. Lists hold at most {@code limit} entries and are empty at the
 * end. A list that does not go on from the place that was asked for is an EIO.
 *
 * <p>Changes are durable when {@link #close} returns, so that no command can report success before that. Changes to the
 * files of {@link #openInode} count as changes of the file that has opened them: one sync serves them all.
 */
public final class IoctlFile implements AutoCloseable {
    /** What other file systems and the kernel module answer to an ioctl that they do not know. */
    public static final Set<Errno> UNKNOWN =
            EnumSet.of(Errno.ENOTTY, Errno.EINVAL, Errno.ENOSYS, Errno.EOPNOTSUPP, Errno.EPERM);

    private static final int HANDLE_BYTES = 16;
    private static final int HANDLE_INO = 0x81;
    private static final int PATH_BYTES_MAX = 65_535;
    private static final int REFERRING_BYTES = 64 << 10;
    private static final int LIMIT_MAX = 1 << 20;
    private static final int WAITING_MAX = 65_535;
    private static final int ALLOC_ENTRIES_FIRST = 4096;
    private static final int ALLOC_ENTRIES_MAX = 1 << 24;

    private final int fd;

    /** Whether a change was made since the last sync. The files of {@link #openInode} share it with their opener. */
    private final AtomicBoolean unsynced;

    /** The path that this file was opened by; null if {@link #close} leaves the sync to another file. */
    private final @Nullable String path;

    private IoctlFile(int fd, AtomicBoolean unsynced, @Nullable String path) {
        this.fd = fd;
        this.unsynced = unsynced;
        this.path = path;
    }

    /**
     * Opens a path as open(2) does, but of any length.
     *
     * @param flags {@link OpenFlags}
     * @throws FsException with the text {@code failed to open 'PATH': TEXT (ERRNO)}
     */
    public static IoctlFile open(String path, int flags) throws FsException {
        return open(path, flags, 0);
    }

    /** As {@link #open(String, int)}, with the mode of a file that O_CREAT makes. */
    public static IoctlFile open(String path, int flags, int mode) throws FsException {
        return new IoctlFile(descriptor(path, flags, mode), new AtomicBoolean(), path);
    }

    private static int descriptor(String path, int flags, int mode) throws FsException {
        try {
            return SystemCalls.open(path, flags | OpenFlags.O_CLOEXEC, mode);
        } catch (FsException e) {
            String advice = MountAdvice.of(e.errno());
            throw new FsException(
                    e.errno(),
                    "failed to open '" + path + "': " + Failures.text(e.errno()),
                    advice.isEmpty() ? e : new Advice(advice));
        }
    }

    /**
     * A new file without a name on the volume of {@code directory}, for reading and writing; see {@link #link}. It is
     * not synced when it is closed.
     */
    public static IoctlFile temporary(String directory, int mode) throws FsException {
        int fd = descriptor(directory, OpenFlags.O_RDWR | OpenFlags.O_TMPFILE, mode);
        return new IoctlFile(fd, new AtomicBoolean(), null);
    }

    /**
     * Opens an inode of this file's mount by its number
     * (spec/interfaces/file-handles-and-statfs.md#file-handles-through-fuse); needs CAP_DAC_READ_SEARCH.
     *
     * @throws FsException ESTALE if there is no such inode with a name; without a text
     */
    public IoctlFile openInode(long ino, int flags) throws FsException {
        // struct file_handle: handle_bytes u32 @0, handle_type s32 @4, handle @8
        try (Argument handle = new Argument(fd, 8 + HANDLE_BYTES)) {
            handle.put32(0, HANDLE_BYTES).put32(4, HANDLE_INO).put64(8, ino);
            int opened = SystemCalls.openByHandle(fd, handle.struct(), flags | OpenFlags.O_CLOEXEC);
            return new IoctlFile(opened, unsynced, null);
        }
    }

    int fd() {
        return fd;
    }

    /** Leads to this open file, whatever its name: for what takes names only that the locale has. */
    public File inProc() {
        return ProcessFiles.descriptor(fd).toFile();
    }

    /** Gives a {@link #temporary} file its name. */
    public void link(String path) throws FsException {
        SystemCalls.link(fd, path);
    }

    /** Up to as many bytes as {@code dst} has; 0 at the end of the file. Waits for offline contents. */
    public int read(long offset, MemorySegment dst) throws FsException {
        return (int) SystemCalls.pread(fd, dst, offset);
    }

    /** Some or all of {@code src}; how many bytes. */
    public int write(long offset, MemorySegment src) throws FsException {
        return changed((int) SystemCalls.pwrite(fd, src, offset));
    }

    /** Of a regular file, in bytes. Moves the file position, which nobody here uses. */
    public long size() throws FsException {
        return SystemCalls.seekEnd(fd);
    }

    public void fsync() throws FsException {
        SystemCalls.fsync(fd);
    }

    /**
     * Makes all changes in the file system of an open file durable, whichever file system that is.
     *
     * @param path names the file in the error
     */
    public static void syncFileSystemOf(int fd, String path) throws FsException {
        try {
            if (!syncByDaemon(fd)) {
                SystemCalls.syncfs(fd);
                fsyncIfSupported(fd);
            }
        } catch (FsException e) {
            throw new FsException(
                    e.errno(),
                    "cannot sync the file system of '" + path + "', so the changes may be lost: "
                            + Failures.text(e.errno()),
                    new Advice("keep the originals, and run the command again when that file system works"));
        }
    }

    /**
     * Returns false if this is no mount of this project. The system calls will not do for those: syncfs does not reach
     * the daemon on every kernel, and fsync waits for a writer that may itself wait for the caller to stage the file.
     */
    private static boolean syncByDaemon(int fd) throws FsException {
        try (Argument a = new Argument(fd, 40)) {
            a.put32(32, BulkOrder.SYNC_ALL.number()).put32(36, fd).call(IoctlNumbers.BULK);
            return true;
        } catch (FsException e) {
            if (UNKNOWN.contains(e.errno())) {
                return false;
            }
            throw e;
        }
    }

    /** Other FUSE file systems hear of an fsync, but not of a syncfs. */
    private static void fsyncIfSupported(int fd) throws FsException {
        try {
            SystemCalls.fsync(fd);
        } catch (FsException e) {
            if (e.errno() != Errno.EINVAL) {
                throw e;
            }
        }
    }

    /** A change was made that is not durable yet. */
    void changed() {
        unsynced.set(true);
    }

    private int changed(int result) {
        changed();
        return result;
    }

    /** @throws UnsyncedException if there are changes, and they cannot be made durable */
    @Override
    public void close() {
        try {
            syncAndClose();
        } catch (FsException e) {
            throw new UnsyncedException(e);
        }
    }

    /** As {@link #close}, for a caller who deals with the failure. The file is closed even then. */
    public void syncAndClose() throws FsException {
        try {
            if (path != null && unsynced.getAndSet(false)) {
                syncFileSystemOf(fd, path);
            }
        } finally {
            closeWithoutSync();
        }
    }

    /** Closes a file that has no changes, or whose changes the caller syncs in another way. */
    public void closeWithoutSync() {
        SystemCalls.close(fd);
    }

    // ---- the volume ----

    public StatfsMore statfsMore() throws FsException {
        try (Argument a = new Argument(fd, 48)) {
            a.call(IoctlNumbers.STATFS_MORE);
            MemorySegment s = a.struct();
            return new StatfsMore(
                    Le.u64(s, 0), Le.u64(s, 8), Le.u64(s, 16), Le.u64(s, 24), Le.u64(s, 32), Le.u64(s, 40));
        }
    }

    /** All of them: asks again with more room while there is too little. */
    public List<AllocEntry> allocDetail() throws FsException {
        for (int room = ALLOC_ENTRIES_FIRST; ; room *= 2) {
            try (Argument a = new Argument(fd, 16)) {
                MemorySegment entries = a.buffer(0, (long) IoctlEntries.ALLOC_BYTES * room);
                a.put64(8, room);
                return Entries.list(
                        entries, a.call(IoctlNumbers.ALLOC_DETAIL), IoctlEntries.ALLOC_BYTES, IoctlEntries::alloc);
            } catch (FsException e) {
                if (e.errno() != Errno.EOVERFLOW || room >= ALLOC_ENTRIES_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Sizes in blocks of 64 KiB and 4 KiB; 0 leaves one as it is. */
    public void resizeDevices(long totalMetaBlocks, long totalDataBlocks) throws FsException {
        try (Argument a = new Argument(fd, 16)) {
            a.put64(0, totalMetaBlocks).put64(8, totalDataBlocks).call(IoctlNumbers.RESIZE_DEVICES);
            changed();
        }
    }

    // ---- contents ----

    public StatMore statMore() throws FsException {
        return statMoreOf(fd);
    }

    /** The same for a descriptor that stays the caller's. */
    public static StatMore statMoreOf(int fd) throws FsException {
        try (Argument a = new Argument(fd, 56)) {
            a.call(IoctlNumbers.STAT_MORE);
            MemorySegment s = a.struct();
            Timespec crtime = new Timespec(Le.u64(s, 40), Le.i32(s, 48));
            return new StatMore(Le.u64(s, 0), Le.u64(s, 8), Le.u64(s, 16), Le.u64(s, 24), Le.u64(s, 32), crtime);
        }
    }

    /** What {@code mask} does not ask for is 0 or noise. */
    public AttrX getAttrX(long mask) throws FsException {
        try (Argument a = new Argument(fd, IoctlEntries.ATTR_X_BYTES)) {
            a.put64(0, mask).call(IoctlNumbers.GET_ATTR_X);
            return IoctlEntries.attrX(a.struct());
        }
    }

    public void setAttrX(AttrX attributes) throws FsException {
        try (Argument a = new Argument(fd, IoctlEntries.ATTR_X_BYTES)) {
            IoctlEntries.putAttrX(a.struct(), attributes);
            a.call(IoctlNumbers.SET_ATTR_X);
            changed();
        }
    }

    /** @param flags 1: the new size is offline */
    public void setattrMore(long dataVersion, long size, long flags, Timespec ctime, Timespec crtime)
            throws FsException {
        try (Argument a = new Argument(fd, 48)) {
            a.put64(0, dataVersion).put64(8, size).put64(16, flags);
            a.put64(24, ctime.seconds()).put32(32, ctime.nanos());
            a.put32(36, crtime.nanos()).put64(40, crtime.seconds());
            a.call(IoctlNumbers.SETATTR_MORE);
            changed();
        }
    }

    public void release(long offset, long length, long dataVersion) throws FsException {
        try (Argument a = new Argument(fd, 24)) {
            a.put64(0, offset).put64(8, length).put64(16, dataVersion).call(IoctlNumbers.RELEASE);
            changed();
        }
    }

    /**
     * @param contents at most 2 GiB; copied unless it is native memory
     * @return how many bytes were staged, normally all
     */
    public int stage(long dataVersion, long offset, MemorySegment contents) throws FsException {
        try (Argument a = new Argument(fd, 32)) {
            if (contents.isNative()) {
                a.put64(8, contents.address());
            } else {
                a.buffer(8, contents.byteSize()).copyFrom(contents);
            }
            a.put64(0, dataVersion).put64(16, offset).put32(24, Math.toIntExact(contents.byteSize()));
            return changed(a.call(IoctlNumbers.STAGE));
        }
    }

    public void punchOffline(long offset, long length, long dataVersion, long flags) throws FsException {
        try (Argument a = new Argument(fd, 32)) {
            a.put64(0, offset).put64(8, length).put64(16, dataVersion).put64(24, flags);
            a.call(IoctlNumbers.PUNCH_OFFLINE);
            changed();
        }
    }

    /** Moves blocks of {@code from} into this file. */
    public void moveBlocks(IoctlFile from, long fromOffset, long length, long toOffset, long dataVersion, long flags)
            throws FsException {
        try (Argument a = new Argument(fd, 48)) {
            a.put64(0, from.fd).put64(8, fromOffset).put64(16, length).put64(24, toOffset);
            a.put64(32, dataVersion).put64(40, flags);
            a.call(IoctlNumbers.MOVE_BLOCKS);
            changed();
        }
    }

    /** Who waits on this mount after a place, at most {@code limit} (up to 65535). */
    public List<Waiting> dataWaiting(long afterIno, long afterBlock, int limit) throws FsException {
        try (Argument a = new Argument(fd, 40)) {
            int room = Math.min(limit, WAITING_MAX);
            MemorySegment entries = a.buffer(24, (long) room * IoctlEntries.WAITING_BYTES);
            a.put64(8, afterIno).put64(16, afterBlock).put16(32, room);
            List<Waiting> found = Entries.list(
                    entries, a.call(IoctlNumbers.DATA_WAITING), IoctlEntries.WAITING_BYTES, IoctlEntries::waiting);
            if (!found.isEmpty()) {
                Waiting last = found.getLast();
                Onward.requireBehind(Onward.place(afterIno, afterBlock), Onward.place(last.ino(), last.block()));
            }
            return found;
        }
    }

    /** How many waits were ended with {@code error}, -4095..-1. */
    public int dataWaitErr(long ino, long dataVersion, long offset, long count, long ops, long error)
            throws FsException {
        try (Argument a = new Argument(fd, 48)) {
            a.put64(0, ino).put64(8, dataVersion).put64(16, offset).put64(24, count);
            a.put64(32, ops).put64(40, error);
            return a.call(IoctlNumbers.DATA_WAIT_ERR);
        }
    }

    /**
     * Extents that touch a range: by FIEMAP, and by our own ioctl where the kernel does not pass FIEMAP on, as FUSE
     * does not.
     */
    public List<MappedExtent> extents(long offset, long length, int limit) throws FsException {
        List<MappedExtent> found;
        try {
            found = Extents.fiemap(fd, offset, length, Math.min(limit, LIMIT_MAX));
        } catch (FsException e) {
            if (e.errno() != Errno.EOPNOTSUPP) {
                throw e;
            }
            found = Extents.getExtents(fd, offset, length, Math.min(limit, LIMIT_MAX));
        }
        if (!found.isEmpty()) {
            MappedExtent last = found.getLast();
            Onward.requireBehind(Onward.place(offset), Onward.place(last.logical() + last.length()));
        }
        return found;
    }

    // ---- questions ----

    /** @param index {@code ArchiveQueries.INDEX_*} */
    public List<SeqEntry> walkInodes(int index, SeqEntry first, SeqEntry last, int limit) throws FsException {
        try (Argument a = new Argument(fd, 72)) {
            int room = Math.min(limit, LIMIT_MAX);
            MemorySegment entries = a.buffer(48, (long) room * IoctlEntries.SEQ_BYTES);
            a.put64(0, first.seq()).put64(8, first.ino()).put64(24, last.seq()).put64(32, last.ino());
            a.put32(56, room).put8(60, index);
            List<SeqEntry> found =
                    Entries.list(entries, a.call(IoctlNumbers.WALK_INODES), IoctlEntries.SEQ_BYTES, IoctlEntries::seq);
            if (!found.isEmpty()) {
                SeqEntry end = found.getLast();
                Onward.requireFrom(Onward.place(first.seq(), first.ino()), Onward.place(end.seq(), end.ino()));
            }
            return found;
        }
    }

    /** The first link at or after a position. */
    public InoPath inoPath(long ino, long dirIno, long dirPos) throws FsException {
        try (Argument a = new Argument(fd, 40)) {
            MemorySegment result = a.buffer(24, PATH_BYTES_MAX);
            a.put64(0, ino).put64(8, dirIno).put64(16, dirPos).put16(32, PATH_BYTES_MAX);
            a.call(IoctlNumbers.INO_PATH);
            Onward.requireFrom(Onward.place(dirIno, dirPos), Onward.place(Le.u64(result, 0), Le.u64(result, 8)));
            int bytes = Math.max(1, Le.u16(result, 16));
            return new InoPath(Le.u64(result, 0), Le.u64(result, 8), Le.bytes(result, 24, bytes - 1));
        }
    }

    /** Some links at or after a position; none left if it is empty. */
    public List<ReferringEntry> referringEntries(long ino, long dirIno, long dirPos) throws FsException {
        try (Argument a = new Argument(fd, 40)) {
            MemorySegment records = a.buffer(24, REFERRING_BYTES);
            a.put64(0, ino).put64(8, dirIno).put64(16, dirPos).put64(32, REFERRING_BYTES);
            List<ReferringEntry> found = Entries.referring(records, a.call(IoctlNumbers.GET_REFERRING_ENTRIES));
            if (!found.isEmpty()) {
                ReferringEntry last = found.getLast();
                Onward.requireFrom(Onward.place(dirIno, dirPos), Onward.place(last.dirIno(), last.dirPos()));
            }
            return found;
        }
    }

    /** Hidden names from a position on, as many as fit in {@code bytes}, which are 256 or more. */
    public HiddenNames listHidden(XattrPosition from, int bytes) throws FsException {
        try (Argument a = new Argument(fd, 24)) {
            MemorySegment names = a.buffer(8, bytes);
            a.put64(0, from.id()).put32(16, bytes).put32(20, from.hash());
            int stored = a.call(IoctlNumbers.LISTXATTR_HIDDEN);
            MemorySegment s = a.struct();
            XattrPosition next = new XattrPosition(Le.i32(s, 20), Le.u64(s, 0));
            if (stored > 0) {
                Onward.requireBehind(
                        Onward.place(Integer.toUnsignedLong(from.hash()), from.id()),
                        Onward.place(Integer.toUnsignedLong(next.hash()), next.id()));
            }
            return new HiddenNames(Entries.names(names, stored), next);
        }
    }

    public SearchResult searchXattrs(byte[] name, long firstIno, long lastIno, int limit) throws FsException {
        try (Argument a = new Argument(fd, 56)) {
            int room = Math.min(limit, LIMIT_MAX);
            a.buffer(16, name);
            MemorySegment inos = a.buffer(24, (long) room * Long.BYTES);
            a.put64(0, firstIno).put64(8, lastIno).put64(40, room).put16(48, name.length);
            long[] found = Entries.numbers(inos, a.call(IoctlNumbers.SEARCH_XATTRS));
            if (found.length > 0) {
                Onward.requireFrom(Onward.place(firstIno), Onward.place(found[found.length - 1]));
            }
            return new SearchResult(found, (Le.u64(a.struct(), 32) & 1) != 0);
        }
    }

    public List<XattrTotal> xattrTotals(long first, long second, long third, int limit) throws FsException {
        try (Argument a = new Argument(fd, 40)) {
            long bytes = (long) Math.min(limit, LIMIT_MAX) * IoctlEntries.TOTAL_BYTES;
            MemorySegment totals = a.buffer(24, bytes);
            a.put64(0, first).put64(8, second).put64(16, third).put64(32, bytes);
            List<XattrTotal> found = Entries.list(
                    totals, a.call(IoctlNumbers.READ_XATTR_TOTALS), IoctlEntries.TOTAL_BYTES, IoctlEntries::total);
            if (!found.isEmpty()) {
                XattrTotal last = found.getLast();
                Onward.requireFrom(Onward.place(first, second, third), Onward.place(last.a(), last.b(), last.c()));
            }
            return found;
        }
    }

    public List<XattrIndexEntry> xattrIndex(XattrIndexEntry first, XattrIndexEntry last, int limit) throws FsException {
        try (Argument a = new Argument(fd, 72)) {
            int room = Math.min(limit, LIMIT_MAX);
            IoctlEntries.putIndex(a.struct(), 8, first);
            IoctlEntries.putIndex(a.struct(), 32, last);
            MemorySegment entries = a.buffer(56, (long) room * IoctlEntries.INDEX_BYTES);
            a.put64(64, room);
            List<XattrIndexEntry> found = Entries.list(
                    entries, a.call(IoctlNumbers.READ_XATTR_INDEX), IoctlEntries.INDEX_BYTES, IoctlEntries::index);
            if (!found.isEmpty()) {
                XattrIndexEntry end = found.getLast();
                Onward.requireFrom(
                        Onward.place(first.major(), first.minor(), first.ino()),
                        Onward.place(end.major(), end.minor(), end.ino()));
            }
            return found;
        }
    }

    /** Existing inodes at or after {@code start} within its group of 1024. */
    public long[] allocatedInos(long start, int limit) throws FsException {
        try (Argument a = new Argument(fd, 24)) {
            long bytes = (long) Math.min(limit, LIMIT_MAX) * Long.BYTES;
            MemorySegment inos = a.buffer(8, bytes);
            a.put64(0, start).put64(16, bytes);
            return Entries.numbers(inos, a.call(IoctlNumbers.GET_ALLOCATED_INOS));
        }
    }

    // ---- trees ----

    /**
     * Has a batch run from this directory. Both are native memory.
     *
     * @return bytes of the answer
     */
    public int bulk(BulkOrder order, MemorySegment in, MemorySegment out) throws FsException {
        try (Argument a = new Argument(fd, 40)) {
            a.put64(0, in.address()).put64(8, in.byteSize()).put64(16, out.address());
            a.put64(24, out.byteSize()).put32(32, order.number()).put32(36, fd);
            int bytes = a.call(IoctlNumbers.BULK);
            // The daemon commits the orders of users, too.
            return order.changes() && !order.commits() && !order.isOfUsers() ? changed(bytes) : bytes;
        }
    }

    /**
     * One step at the mailbox, with native memory.
     *
     * @return bytes in {@code out}
     */
    public int mailbox(MailboxStep step, long ticket, MemorySegment in, MemorySegment out) throws FsException {
        try (Argument a = new Argument(fd, 48)) {
            a.put64(0, in.address()).put64(8, in.byteSize()).put64(16, out.address());
            a.put64(24, out.byteSize()).put32(32, step.number()).put32(36, fd).put64(40, ticket);
            return a.call(IoctlNumbers.MAILBOX);
        }
    }

    // ---- quota ----

    public Rules quotaRules(RulePosition from, int limit) throws FsException {
        try (Argument a = new Argument(fd, 32)) {
            int room = Math.min(limit, LIMIT_MAX);
            MemorySegment memory = a.buffer(16, (long) room * QuotaRule.SIZE);
            a.put64(0, from.hash()).put64(8, from.collision()).put64(24, room);
            int count = a.call(IoctlNumbers.GET_QUOTA_RULES);
            List<QuotaRule> rules = new ArrayList<>(Entries.list(memory, count, QuotaRule.SIZE, QuotaRule::read));
            RulePosition next = new RulePosition(Le.u64(a.struct(), 0), Le.u64(a.struct(), 8));
            if (!rules.isEmpty()) {
                Onward.requireBehind(
                        Onward.place(from.hash(), from.collision()), Onward.place(next.hash(), next.collision()));
            }
            return new Rules(rules, next);
        }
    }

    public void addQuotaRule(QuotaRule rule) throws FsException {
        changeRule(IoctlNumbers.ADD_QUOTA_RULE, rule);
    }

    public void deleteQuotaRule(QuotaRule rule) throws FsException {
        changeRule(IoctlNumbers.DEL_QUOTA_RULE, rule);
    }

    private void changeRule(long command, QuotaRule rule) throws FsException {
        try (Argument a = new Argument(fd, QuotaRule.SIZE)) {
            rule.write(a.struct(), 0);
            a.call(command);
            changed();
        }
    }
}

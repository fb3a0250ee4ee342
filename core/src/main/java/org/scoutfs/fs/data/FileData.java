package org.scoutfs.fs.data;

import java.lang.foreign.MemorySegment;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.fs.ArchiveContents;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.ExtendedAttributes;
import org.scoutfs.fs.FileContents;
import org.scoutfs.fs.FileUse;
import org.scoutfs.fs.FsContext;
import org.scoutfs.fs.Inode;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.Modification;
import org.scoutfs.fs.PageFill;
import org.scoutfs.fs.QuotaCheck;
import org.scoutfs.trans.DirtyData;

/**
 * The contents of all files of one mount (spec/filesystem/file-data.md). Closed by who made it, after the last commit
 * and before the devices.
 */
public final class FileData implements FileContents, AutoCloseable {
    private static final int IO_THREADS = 4;

    private final DataContext data;
    private final Prefetch prefetch;
    private final FileReader reader;
    private final Truncation truncation;
    private final Fallocation fallocation;
    private final Archive archive;

    /** @param device the data device; stays the caller's */
    public FileData(FsContext fs, BlockDevice device, QuotaCheck quota, ExtendedAttributes xattrs) {
        DataIo io = new DataIo(device, fs.host(), fs.counters(), IO_THREADS);
        ChangeStamps stamps = new ChangeStamps();
        PageCache pages = pages(fs, io, stamps);
        OfflineWaits offline = new OfflineWaits(fs.counters(), fs.host().clock()::nanoTime);
        this.data = new DataContext(
                fs,
                quota,
                xattrs,
                io,
                pages,
                new ExtentLocks(),
                stamps,
                offline,
                new SpaceWaits(fs, offline),
                new ContentsSync(fs, pages, io),
                DataCounters.of(fs.counters()));
        this.prefetch = new Prefetch(data);
        this.reader = new FileReader(data, prefetch);
        this.truncation = new Truncation(data);
        this.fallocation = new Fallocation(data, truncation);
        this.archive = new Archive(data, truncation);
    }

    /** Ends the workers if there is no memory for so large a cache. */
    private static PageCache pages(FsContext fs, DataIo io, ChangeStamps stamps) {
        boolean done = false;
        try {
            PageCache pages = new PageCache(fs.options().dataCacheBytes(), io, stamps, fs.counters());
            done = true;
            return pages;
        } finally {
            if (!done) {
                io.close();
            }
        }
    }

    /** From now on writers wait for space if an archive agent offers to make room. */
    public void waitForSpace(long rid, Credentials administrator) {
        data.space().start(rid, new SpaceMarks(data.fs(), data.xattrs(), administrator));
    }

    @Override
    public long reservedBlocks() {
        return data.space().reserveBlocks();
    }

    @Override
    public @Nullable FileUse track(Inode inode, long writtenBytes) {
        InodeItem item = inode.lastItem();
        boolean offline = item != null && item.offlineBlocks() > 0;
        return offline || writtenBytes > 0 && data.space().isShort(writtenBytes)
                ? data.space().track(inode.ino())
                : null;
    }

    /** What commits write. */
    public DirtyData dirtyData() {
        return data.pages().writeback();
    }

    /** Waits with EINTR if the thread is interrupted while contents are offline. */
    @Override
    public int read(Inode inode, int openFlags, long offset, MemorySegment dst, LockMode mode, PageFill fill)
            throws FsException {
        return reader.read(inode, openFlags, offset, dst, mode, fill);
    }

    /**
     * As the interface has it. With O_DSYNC it is durable on return, with O_SYNC the times are too; with O_DIRECT it is
     * on the device, but perhaps reachable only after a commit. After an error in the middle returns what was written
     * before it.
     */
    @Override
    public int write(Inode inode, int openFlags, long offset, MemorySegment src, boolean killSuidgid)
            throws FsException {
        return new FileWriter(FileWriter.Purpose.WRITE, data, truncation, inode, openFlags, offset, src, killSuidgid)
                .write();
    }

    @Override
    public int writeMapped(Inode inode, long offset, MemorySegment src, boolean keepTimes) throws FsException {
        FileWriter.Purpose purpose = keepTimes ? FileWriter.Purpose.MAPPED_EARLIER : FileWriter.Purpose.MAPPED;
        return new FileWriter(purpose, data, truncation, inode, Modes.O_RDWR, offset, src, false).write();
    }

    @Override
    public void sync(Inode inode) throws FsException {
        data.sync().run(inode);
    }

    @Override
    public void tellLosses(long ino) throws FsException {
        data.io().stable().tellLosses(ino);
    }

    @Override
    public void tellLosses() throws FsException {
        data.io().stable().tellLosses();
    }

    @Override
    public void setLossObserver(LongConsumer observer) {
        data.io().stable().setLossObserver(observer);
    }

    @Override
    public long losses(long ino) {
        return data.io().stable().losses(ino);
    }

    @Override
    public ArchiveContents archive() {
        return archive;
    }

    @Override
    public void endWaits() {
        data.waits().end();
        data.space().stop();
        truncation.finishAll();
    }

    @Override
    public void fallocate(Inode inode, int mode, long offset, long length) throws FsException {
        fallocate(inode, mode, offset, length, false);
    }

    @Override
    public void fallocate(Inode inode, int mode, long offset, long length, boolean killSuidgid) throws FsException {
        fallocation.fallocate(inode, mode, offset, length, killSuidgid);
    }

    @Override
    public long seek(Inode inode, long offset, int whence) throws FsException {
        return reader.seek(inode, offset, whence);
    }

    @Override
    public void setSize(Inode inode, long size, boolean killSuidgid) throws FsException {
        truncation.setSize(inode, size, killSuidgid);
    }

    @Override
    public void removeAll(Modification deletion, Inode inode) throws FsException {
        truncation.removeAll(deletion, inode);
    }

    @Override
    public void dropPages(Inode inode) {
        data.pages().drop(inode.ino(), 0, Long.MAX_VALUE);
        data.waits().wake(inode.ino());
    }

    @Override
    public void dropPages(long firstIno, long lastIno) {
        for (long ino = firstIno; ino - lastIno <= 0; ino++) {
            data.pages().drop(ino, 0, Long.MAX_VALUE);
        }
    }

    /**
     * Nothing is read from or written to the data device any more, and nobody waits for offline contents: ENOLINK. Does
     * not wait.
     */
    public void forceUnmount() {
        data.io().forceUnmount();
        data.waits().end();
        data.space().end();
    }

    /** Ends the workers and gives the memory back. Pages that are still dirty are lost. */
    @Override
    public void close() {
        data.io().close();
        prefetch.close();
        data.pages().close();
    }
}

package org.scoutfs.fuse.linux;

import static org.scoutfs.fuse.linux.SystemCalls.PAGE_BYTES;

import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.protocol.InitFlag;

/** A {@code struct vm_area_struct} with MAP_SHARED. Its page table is {@link Page#mappedBy} of the file's pages. */
final class SharedMapping {
    private final Superblock sb;
    private final OpenFile file;
    private final Inode inode;
    private final long start;
    private final int length;
    private final boolean writable;

    private SharedMapping(Superblock sb, OpenFile file, long start, int length, boolean writable) {
        this.sb = sb;
        this.file = file;
        this.inode = file.inode;
        this.start = start;
        this.length = length;
        this.writable = writable;
    }

    /** do_mmap, fuse_file_mmap: no request. A file that is read past the page cache drops all pages first. */
    static SharedMapping of(Superblock sb, OpenFile file, long start, int length, boolean writable) throws FsException {
        if (length <= 0 || start % PAGE_BYTES != 0) {
            throw new FsException(Errno.EINVAL);
        } else if (!file.isReadable() || (writable && !file.isWritable())) {
            throw new FsException(Errno.EACCES);
        } else if (!file.inode.isFile()) {
            throw new FsException(Errno.ENODEV);
        }
        if (file.has(OpenFile.DIRECT_IO)) {
            if (!sb.features.has(InitFlag.DIRECT_IO_ALLOW_MMAP)) {
                throw new FsException(Errno.ENODEV);
            }
            file.inode.pages.invalidateAll();
            file.beginCaching();
        }
        List<OpenFile> writers = file.inode.writeBack.writers;
        if (file.isWritable() && !writers.contains(file)) {
            writers.add(file);
        }
        file.get();
        return new SharedMapping(sb, file, start, length, writable);
    }

    /** Loads into the array, or stores from it. Pages that are mapped are reached without the kernel. */
    void access(long offset, byte[] bytes, boolean stores) throws BusError {
        if (offset < 0 || offset + bytes.length > length || (stores && !writable)) {
            throw new IllegalArgumentException("SIGSEGV: " + bytes.length + " bytes at " + offset + " of " + length);
        }
        for (int done = 0; done < bytes.length; ) {
            long at = start + offset + done;
            int within = (int) (at % PAGE_BYTES);
            int count = Math.min(bytes.length - done, PAGE_BYTES - within);
            Page page = mapped(at / PAGE_BYTES, stores);
            if (stores) {
                System.arraycopy(bytes, done, page.bytes, within, count);
            } else {
                System.arraycopy(page.bytes, within, bytes, done, count);
            }
            done += count;
        }
    }

    /** handle_pte_fault, as often as the page is taken away before the instruction runs again. */
    private Page mapped(long index, boolean stores) throws BusError {
        while (true) {
            Page page = inode.pages.find(index);
            if (page != null && (stores ? page.writableBy : page.mappedBy).contains(this)) {
                return page;
            }
            if (page == null || !page.mappedBy.contains(this)) {
                page = fault(index);
                page.mappedBy.add(this);
                page.unlock();
            }
            if (stores) {
                makeWritable(page);
            }
            sb.scheduler.preempt();
        }
    }

    /** filemap_fault: returns a locked page. The size is the one that the kernel believes; it is not asked for. */
    private Page fault(long index) throws BusError {
        requireInside(index);
        Page found = inode.pages.find(index);
        if (found == null) {
            file.readahead.missedByFault(index);
        } else if (found.marked) {
            file.readahead.reachedByFault(found);
        }
        while (true) {
            Page page = inode.pages.lockOrAdd(index);
            if (page.upToDate && page.offset() < inode.size) {
                return page;
            }
            try {
                if (page.upToDate) {
                    page.unlock();
                } else {
                    sb.reads.fill(file, page);
                }
            } catch (FsException e) {
                throw new BusError("page " + index + " of " + inode + " cannot be read: " + e.errno());
            }
            requireInside(index);
        }
    }

    private void requireInside(long index) throws BusError {
        if (index * PAGE_BYTES >= inode.size) {
            throw new BusError("page " + index + " of " + inode + " lies behind its end at " + inode.size);
        }
    }

    /** fuse_page_mkwrite: the daemon hears nothing of it. It waits for a WRITE of the page that is under way. */
    private void makeWritable(Page page) {
        sb.scheduler.preempt();
        page.lock();
        if (page.isCached()) {
            inode.writeBack.awaitReply(page.index);
            if (page.mappedBy.contains(this)) {
                page.writableBy.add(this);
                page.dirty = true;
                sb.housekeeping.pageIsDirty();
            }
        }
        page.unlock();
    }

    /** msync: nothing happens for a file that was opened for reading only. */
    void sync() throws FsException {
        if (file.isWritable()) {
            file.sync(start / PAGE_BYTES, (start + length - 1) / PAGE_BYTES, true);
        }
    }

    /** fuse_vma_close: all dirty pages of the file are written; before 6.16 without waiting for the replies. */
    void unmap() {
        for (Page page : inode.pages.between(0, Long.MAX_VALUE)) {
            page.mappedBy.remove(this);
            page.writableBy.remove(this);
        }
        inode.writeBack.writeAndWait(0, Long.MAX_VALUE);
        file.put();
    }
}

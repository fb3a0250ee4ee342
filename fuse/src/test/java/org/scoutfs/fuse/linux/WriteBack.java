package org.scoutfs.fuse.linux;

import static org.scoutfs.fuse.linux.SystemCalls.PAGE_BYTES;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.protocol.Opcode;

/**
 * How the dirty pages of one inode get to the daemon: by WRITEs with the flag CACHE, in the background.
 *
 * <p>Truncation and invalidation wait for the flag PG_writeback of a page. Before 6.16 a page is copied, and has the
 * flag only until its WRITE is queued (fuse_writepages_send): only code of FUSE itself waits for the reply
 * (fuse_wait_on_page_writeback). Since then the page has the flag until the reply.
 */
final class WriteBack {
    private static final int WRITE_CACHE = 1;

    /** {@code struct fuse_writepage_args} */
    private static final class Run {
        final OpenFile file;
        final long first;
        final List<byte[]> pages = new ArrayList<>();
        boolean complete;

        Run(OpenFile file, long first) {
            this.file = file;
            this.first = first;
        }

        long end() {
            return first + pages.size();
        }
    }

    /** write_files: those that were mapped and can write. The last one lends its handle to all WRITEs. */
    final List<OpenFile> writers = new ArrayList<>(0);

    private final Superblock sb;
    private final Inode inode;
    private final List<Run> underWay = new ArrayList<>(0);
    private final List<Run> queued = new ArrayList<>(0);
    private final WaitQueue written = new WaitQueue();
    private int sent;
    private boolean suspended;
    private @Nullable Errno error;

    WriteBack(Superblock sb, Inode inode) {
        this.sb = sb;
        this.inode = inode;
    }

    boolean keepsPages() {
        return sb.version.since(6, 16);
    }

    /** fuse_range_is_writeback */
    boolean isWriting(long first, long last) {
        return underWay.stream().anyMatch(run -> run.first <= last && run.end() > first);
    }

    /** queued_writes is not empty. */
    boolean hasQueued() {
        return !queued.isEmpty();
    }

    /** folio_test_writeback */
    boolean hasPageFlag(long index) {
        return underWay.stream()
                .anyMatch(run -> run.first <= index && index < run.end() && (keepsPages() || !run.complete));
    }

    /** folio_wait_writeback */
    void awaitPageFlag(long index) {
        sb.scheduler.await(
                written,
                () -> !hasPageFlag(index),
                Task.Sleep.PAGE,
                () -> "the write-back flag of page " + index + " of " + inode);
    }

    /** fuse_wait_on_page_writeback */
    void awaitReply(long index) {
        sb.scheduler.await(
                written,
                () -> !isWriting(index, index),
                keepsPages() ? Task.Sleep.PAGE : Task.Sleep.uninterruptible("fuse_wait_on_page_writeback"),
                () -> "the write-back of page " + index + " of " + inode);
    }

    /** fuse_set_nowrite: waits for the WRITEs that were sent, and queues further ones. The inode is locked. */
    KernelLock.Held suspend() {
        suspended = true;
        sb.scheduler.await(
                written,
                () -> sent == 0,
                Task.Sleep.uninterruptible("fuse_set_nowrite"),
                () -> "the write-back of " + inode);
        return () -> {
            suspended = false;
            sendQueued();
        };
    }

    /** fuse_sync_writes */
    void awaitAll() {
        suspend().close();
    }

    /** filemap_write_and_wait_range */
    void writeAndWait(long first, long last) {
        write(first, last);
        for (Page page : inode.pages.between(first, last)) {
            awaitPageFlag(page.index);
        }
    }

    /** filemap_check_errors: a WRITE that has failed is reported once. */
    void reportError() throws FsException {
        Errno failure = error;
        error = null;
        if (failure != null) {
            throw new FsException(failure);
        }
    }

    /** fuse_writepages: neighbours go in one WRITE, which is held back while the lock of the next page is awaited. */
    void write(long first, long last) {
        Run run = null;
        for (Page page : inode.pages.between(first, last).stream()
                .filter(page -> page.dirty)
                .toList()) {
            page.lock();
            if (page.isCached() && page.dirty) {
                int mostPages = Math.min(sb.features.maxPages, sb.features.maxWriteBytes / PAGE_BYTES);
                if (run != null && (run.end() != page.index || run.pages.size() == mostPages)) {
                    queue(run);
                    run = null;
                }
                run = add(run, page);
            }
            page.unlock();
        }
        if (run != null) {
            sb.scheduler.preempt();
            queue(run);
        }
    }

    /** fuse_launder_folio: the page is locked. */
    void launder(Page page) {
        if (page.dirty) {
            queue(add(null, page));
            awaitReply(page.index);
        }
    }

    private Run add(@Nullable Run begun, Page page) {
        Run run = begun;
        if (run == null) {
            run = new Run(writers.getLast(), page.index);
            run.file.getHandle();
            underWay.add(run);
        }
        page.clean();
        // iomap_writeback_handle_eof, since 6.17: what was stored behind the end of the file is wiped.
        if (sb.version.since(6, 17) && page.index == inode.size / PAGE_BYTES) {
            page.zeroFrom((int) (inode.size % PAGE_BYTES));
        }
        run.pages.add(page.bytes.clone());
        return run;
    }

    private void queue(Run run) {
        run.complete = true;
        written.wakeAll();
        queued.add(run);
        sendQueued();
    }

    /** fuse_flush_writepages, fuse_send_writepage: cut to the size that the kernel believes now. */
    private void sendQueued() {
        while (!suspended && !queued.isEmpty()) {
            Run run = queued.removeFirst();
            long offset = run.first * PAGE_BYTES;
            int bytes = Math.clamp(inode.size - offset, 0, run.pages.size() * PAGE_BYTES);
            if (bytes == 0) {
                end(run);
                continue;
            }
            ByteBuffer data = ByteBuffer.allocate(run.pages.size() * PAGE_BYTES);
            run.pages.forEach(data::put);
            Message write = run.file.transfer(Opcode.WRITE, offset, bytes, WRITE_CACHE, 0);
            sent++;
            sb.connection.sendInBackground(
                    write.data(Arrays.copyOf(data.array(), bytes)).expects(8), reply -> answered(run, reply));
        }
    }

    /** fuse_writepage_end: after an error the pages are clean all the same. */
    private void answered(Run run, Message write) {
        if (write.error != null) {
            error = write.error == Errno.ENOSPC ? Errno.ENOSPC : Errno.EIO;
        }
        if (sb.version.since(5, 8)) {
            inode.stale |= Inode.CHANGE_TIMES;
        }
        sent--;
        end(run);
    }

    private void end(Run run) {
        underWay.remove(run);
        written.wakeAll();
        run.file.putHandle();
    }
}

package org.scoutfs.fuse.cache;

import java.util.List;
import java.util.stream.LongStream;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.file.WritableFile;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.fuse.notify.RequestBarrier;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.host.CallerThread;
import org.scoutfs.vfs.CacheOwner;
import org.scoutfs.vfs.Vfs;

/**
 * Takes pages back that programs may have stored into through mappings, before this mount itself looks at the contents
 * or changes them ({@link WritableFile}). Safe for all threads.
 */
public final class MappedPages {
    private final Vfs vfs;
    private final Terms terms;
    private final RequestBarrier barrier;
    private final OpenFiles files;
    private final Notifier notifier;
    private final RepliesInFlight replies;
    private final PageDropper pages;

    MappedPages(
            Vfs vfs,
            Terms terms,
            RequestBarrier barrier,
            OpenFiles files,
            Notifier notifier,
            RepliesInFlight replies,
            PageDropper pages) {
        this.vfs = vfs;
        this.terms = terms;
        this.barrier = barrier;
        this.files = files;
        this.notifier = notifier;
        this.replies = replies;
        this.pages = pages;
    }

    /**
     * On return, what was stored into the range has arrived, and the kernel has none of its pages, nor gets any before
     * the change is over. The caller has begun the change.
     */
    public void takeBack(WritableFile file, long start, long end) {
        if (notifier.isClosed()) {
            return;
        }
        CallerThread.beforeBlocking();
        boolean whole = file.isKeptBefore();
        overtakeFills(file.ino, start, end);
        pages.drop(file.ino, whole ? 0 : start, whole ? Long.MAX_VALUE : end);
        files.deferred.awaitWritten(file.ino, file.ino);
        if (whole) {
            file.droppedBefore();
        }
        file.dropped(start, end);
    }

    /**
     * Pages of a group's files were dropped: returns when what they had dirty is in the files (rule P4). Under a lock
     * for reading nothing is waited for, since it would wait for this very revocation.
     */
    void awaitWrittenBack(long[] dropped, long firstIno, long lastIno) {
        if (vfs.takesStores(firstIno)) {
            awaitCopies(LongStream.of(dropped)
                    .mapToObj(files.writable::get)
                    .filter(file -> file != null && file.isMappedWritable())
                    .toList());
            files.deferred.awaitWritten(firstIno, lastIno);
        }
    }

    /** Before Linux 6.16 the kernel writes copies of dirty pages, and drops a page whose copy is still on its way. */
    private void awaitCopies(List<WritableFile> mappedWritable) {
        if (terms.minor() < Wire.MINOR_AWAITS_WRITE_BACK && !mappedWritable.isEmpty()) {
            barrier.await(
                    mappedWritable.stream().mapToLong(file -> file.ino).toArray(),
                    () -> mappedWritable.stream()
                            .mapToLong(file -> file.storesBegun.get())
                            .sum());
            mappedWritable.forEach(file -> file.awaitStores(0, Long.MAX_VALUE));
        }
    }

    /**
     * Returns when everything that was stored into the range before is in the file.
     *
     * @return whether the kernel had to be asked
     */
    public boolean settle(long ino, long start, long end) {
        WritableFile file = files.writable.get(ino);
        if (file == null || start >= end || !file.isMappedWritable() || !file.mayBeKept(start, end)) {
            return false;
        }
        withhold(file, start, end).close();
        return true;
    }

    /** Times of a file are about to be set. What was stored before comes back now: later it would move them. */
    public void settleTimes(long ino) {
        WritableFile file = files.writable.get(ino);
        if (file != null && settle(ino, 0, Long.MAX_VALUE)) {
            file.setsTimes();
        }
    }

    /** As {@link CacheOwner#withhold}. */
    CacheOwner.Withheld withhold(long ino) {
        WritableFile file = files.writable.get(ino);
        return file == null || !file.isMappedWritable() ? CacheOwner.Withheld.NONE : withhold(file);
    }

    /** As {@link CacheOwner#withholdAll}. The write counts as a handle, so that READs wait for it. */
    CacheOwner.Withheld withholdAll(KernelGroup group, long ino) {
        WritableFile file = files.writable.opened(ino, false, group.has(ino, KernelGroup.PAGES));
        try {
            CacheOwner.Withheld withheld = withhold(file);
            return () -> {
                withheld.close();
                files.writable.released(file, false);
            };
        } catch (RuntimeException | Error e) {
            files.writable.released(file, false);
            throw e;
        }
    }

    private CacheOwner.Withheld withhold(WritableFile file) {
        boolean mayBeDirty = file.isMappedWritable() && file.mayBeKept();
        CacheOwner.Withheld withheld = withhold(file, 0, Long.MAX_VALUE);
        awaitCopies(mayBeDirty ? List.of(file) : List.of());
        return withheld;
    }

    private CacheOwner.Withheld withhold(WritableFile file, long start, long end) {
        WritableFile.Range change = file.begin(start, end);
        try {
            if (file.mayBeKept(start, end)) {
                takeBack(file, start, end);
            }
            file.awaitStores(start, end);
            return () -> file.end(change);
        } catch (RuntimeException | Error e) {
            file.end(change);
            throw e;
        }
    }

    /**
     * A truncation is about to make this byte the first behind the end. The kernel zeroes the rest of its page, also
     * under a program that is copying from it; but not a page that has left the cache.
     */
    public void dropBeforeCut(KernelGroup group, long ino, long offset) {
        overtakeFills(ino, offset, offset + 1);
        if (notifier.isClosed() || !group.mayHavePages(ino)) {
            return;
        }
        CallerThread.beforeBlocking();
        if (files.writable.isMappedWritable(ino)) {
            // A dirty page stays locked until the truncation is answered.
            pages.dropUnlocked(ino, offset);
        } else {
            pages.drop(ino, offset, offset + 1);
        }
    }

    /** A change of a range has begun: READs of it that were in flight before begin again (rule R5). */
    public void overtakeFills(long ino, long start, long end) {
        replies.overtake(view -> view.node() == ino && view.start() < end && start < view.end());
    }

    /** Drops attributes and pages of a range without waiting; {@code lengthBytes} 0 means to the end. */
    public void dropSoon(long ino, long offset, long lengthBytes) {
        notifier.submit(1, (sender, i) -> sender.invalidatePages(ino, offset, lengthBytes));
    }
}

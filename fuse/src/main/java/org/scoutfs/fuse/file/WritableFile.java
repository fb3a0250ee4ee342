package org.scoutfs.fuse.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.WaitCause;

/**
 * A file that is open for writing here. Its contents change in two ways which the kernel does not bring together: by
 * writes past its pages, and by stores into these through a mapping. A page that was filled before a write, stored into
 * and written back after it would bring the old bytes back beside the new one. So {@code DirectIoCoherence} and the
 * READs that fill pages go by these rules:
 *
 * <ul>
 *   <li>No page of a range is filled while that range is being changed: fills wait, in {@link #fill}.
 *   <li>A fill that was under way before has read old bytes. The kernel drops such pages when it has the answer to the
 *       write, after it has written them back: of what comes then the changed bytes are left out ({@link NewerBytes}).
 *   <li>Where the kernel does not do so, or contents are looked at, the pages are taken back before
 *       ({@code MappedPages.takeBack}):
 * </ul>
 *
 * <pre>
 * change or look                                    READ that fills a page
 *   begin: fills of the range wait          (a)       waits for changes of its range             (1)
 *   overtake: fills under way begin again   (b)       the kernel may have that page from now on
 *   wait for those that are being answered  (c)       contents are read
 *   the kernel writes back and drops pages            the window is opened                       (2)
 *   contents are changed, or looked at                overtaken? from the beginning              (3)
 *   end: fills go on                                  answer; window is closed
 * </pre>
 *
 * <p>A fill passes (1) before (a) and is in flight at (b); or it comes later and waits. In the first case it finds out
 * at (3), or has opened its window before (c). All this is done only if the kernel may have pages of the range: a file
 * that is neither mapped nor read through the page cache costs a monitor.
 *
 * <p>Writes through the page cache begin and end here, too: their data are in the kernel's pages before they are in the
 * file, so fills that overlap wait for them as well (rule R5 of spec/fuse/coherence.md#rules-for-replies).
 */
public final class WritableFile {

    public final long ino;

    /** Open handles, and those of them with O_RDWR; guarded by {@link WritableFiles}. */
    int handles;

    int storingHandles;

    /**
     * Can be mapped shared and writable: pages may be changed without notice, so they are filled under the lock for
     * writing only.
     */
    private volatile boolean mappedWritable;

    @GuardedBy("this")
    private final List<Range> changes = new ArrayList<>(2);

    /** What the kernel is writing back. */
    @GuardedBy("this")
    private final List<Range> stores = new ArrayList<>(0);

    /** How often it has begun to. */
    public final AtomicLong storesBegun = new AtomicLong();

    /** What the kernel may have in its page cache, as far as it was filled since the file was opened. */
    @GuardedBy("this")
    private final PageSet kept = new PageSet();

    /** Whether it may have any from before. */
    @GuardedBy("this")
    private boolean keptBefore;

    @GuardedBy("this")
    private final NewerBytes newer = new NewerBytes();

    /** Since the kernel gave its pages back last. */
    @GuardedBy("this")
    private boolean timesSet;

    /**
     * Threads that wait for a change or a store to end; null while there are none. They park, which the simulation can
     * repeat from a seed.
     */
    private volatile @Nullable List<Thread> waiters;

    /** @param keptBefore the kernel may have pages of it that were filled before */
    WritableFile(long ino, boolean keptBefore) {
        this.ino = ino;
        this.keptBefore = keptBefore;
    }

    /** Bytes {@code start}, included, to {@code end}, not; {@link Long#MAX_VALUE} is the end of any file. */
    public record Range(long start, long end) {
        boolean overlaps(long otherStart, long otherEnd) {
            return start < otherEnd && otherStart < end;
        }

        /** Adds what is left of it to a list. */
        void without(long otherStart, long otherEnd, List<Range> rest) {
            if (!overlaps(otherStart, otherEnd)) {
                rest.add(this);
                return;
            }
            if (start < otherStart) {
                rest.add(new Range(start, otherStart));
            }
            if (otherEnd < end) {
                rest.add(new Range(otherEnd, end));
            }
        }
    }

    /** Whether a program may have it mapped so that it can store into its pages. */
    public boolean isMappedWritable() {
        return mappedWritable;
    }

    void setMappedWritable(boolean now) {
        mappedWritable = now;
    }

    /** Pages that overlap are not filled until {@link #end}. */
    public synchronized Range begin(long start, long end) {
        Range change = new Range(start, end);
        changes.add(change);
        return change;
    }

    public void end(Range change) {
        // Of two equal ones either will do.
        synchronized (this) {
            changes.remove(change);
        }
        wakeWaiters();
    }

    /** Whether the kernel may have any pages. */
    public synchronized boolean mayBeKept() {
        return keptBefore || !kept.isEmpty();
    }

    /** Whether it may have pages of the range. */
    public synchronized boolean mayBeKept(long start, long end) {
        return keptBefore || kept.touches(start, end);
    }

    /** Whether it may have any from before the file was opened. */
    public synchronized boolean isKeptBefore() {
        return keptBefore;
    }

    /** Those are gone. */
    public synchronized void droppedBefore() {
        keptBefore = false;
    }

    /** The kernel makes pages of the range by itself: they hold what is newest. */
    public synchronized void kept(long start, long end) {
        kept.add(start, end);
        newer.remove(start, end);
    }

    /** The kernel has none of the range any more. Within a change of it only. */
    public synchronized void dropped(long start, long end) {
        kept.remove(start, end);
        timesSet = false;
    }

    /** The kernel has given all pages back, because times of the file are about to be set. */
    public synchronized void setsTimes() {
        timesSet = true;
    }

    /**
     * Whether what the kernel writes back was stored before times were set. Before Linux 6.16 it writes a copy, which
     * may be on its way although the page is gone.
     */
    public synchronized boolean isFromBeforeTimes(Range store) {
        return timesSet && !mayBeKept(store.start, store.end);
    }

    /**
     * Contents that the kernel has in no page are changed from here on. Returns when nothing older is being written any
     * more.
     */
    public void overwrite(long start, long end) {
        synchronized (this) {
            newer.add(start, end);
        }
        awaitStores(start, end);
    }

    /** Returns when what the kernel is writing back of the range is in the file. */
    public void awaitStores(long start, long end) {
        synchronized (this) {
            if (!any(stores, start, end)) {
                return;
            }
        }
        await(true, start, end);
    }

    /** They were not changed after all. */
    public synchronized void keep(long start, long end) {
        newer.remove(start, end);
    }

    /**
     * The kernel writes back what was stored into a page. @return the parts that are not older than what the file has
     */
    public synchronized List<Range> beginStore(Range store) {
        stores.add(store);
        storesBegun.incrementAndGet();
        return newer.others(store);
    }

    public void endStore(Range store) {
        synchronized (this) {
            stores.remove(store);
        }
        wakeWaiters();
    }

    /** Pages are about to be filled: returns when no change under way overlaps them. Says that it waits. */
    public void fill(long start, long end) {
        while (true) {
            synchronized (this) {
                if (!any(changes, start, end)) {
                    kept.add(start, end);
                    newer.remove(start, end);
                    return;
                }
            }
            await(false, start, end);
        }
    }

    /** @param forStores for what the kernel writes back; else for changes */
    private void await(boolean forStores, long start, long end) {
        CallerThread.beforeBlocking();
        boolean interrupted = false;
        try (CallerThread.Wait _ = CallerThread.waitFor(WaitCause.OPERATION, "another write of the same bytes")) {
            while (mustWait(forStores, start, end)) {
                LockSupport.park(this);
                interrupted |= Thread.interrupted();
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** If so, the calling thread is woken when the next change or store ends. */
    private synchronized boolean mustWait(boolean forStores, long start, long end) {
        if (!any(forStores ? stores : changes, start, end)) {
            return false;
        }
        List<Thread> all = Objects.requireNonNullElseGet(waiters, ArrayList::new);
        all.add(Thread.currentThread());
        waiters = all;
        return true;
    }

    private void wakeWaiters() {
        if (waiters != null) {
            synchronized (this) {
                Objects.requireNonNullElse(waiters, List.<Thread>of()).forEach(LockSupport::unpark);
                waiters = null;
            }
        }
    }

    private static boolean any(List<Range> ranges, long start, long end) {
        for (Range range : ranges) {
            if (range.overlaps(start, end)) {
                return true;
            }
        }
        return false;
    }
}

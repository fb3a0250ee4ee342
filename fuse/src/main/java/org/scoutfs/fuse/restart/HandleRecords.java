package org.scoutfs.fuse.restart;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fuse.file.Handle;
import org.scoutfs.fuse.file.KernelSize;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.file.WritableFile;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.Records;
import org.scoutfs.vfs.Vfs;

/**
 * The open files and directories of the kernel, in the ledger. Safe for all threads.
 *
 * <pre>
 * off len field
 *   0   8 fh
 *   8   8 node id
 *  16   8 flags of open(2)
 *  24   8 1: a directory, 2: past the page cache, 4: its next sync is to report lost changes; 8 and 16 are ignored
 * </pre>
 */
final class HandleRecords {
    private static final int NODE = 8;
    private static final int FLAGS = 16;
    private static final int MARKS = 24;
    private static final int RECORD_BYTES = 32;
    private static final long DIRECTORY = 1;
    private static final long DIRECT = 2;
    private static final long LOST = 4;
    private static final VarHandle LONG = JAVA_LONG.varHandle();

    private final Records records;
    private final OpenFiles files;

    /** Numbers of handles are small and are given again, so each keeps its record. Changed under the monitor. */
    private volatile @Nullable MemorySegment[] byNumber = new MemorySegment[0];

    /** Numbers of the inherited ones that are still open, by node id. */
    @GuardedBy("this")
    private final Map<Long, Set<Long>> inherited = new HashMap<>();

    private volatile boolean anyInherited;

    HandleRecords(Ledger ledger, OpenFiles files) {
        this.records = ledger.records(Ledger.Area.HANDLES, RECORD_BYTES);
        this.files = files;
    }

    /** Opens all again, before all other calls. */
    synchronized void inherit(Vfs vfs) {
        for (MemorySegment record : records.takeInherited()) {
            long fh = Records.key(record);
            long node = record.get(JAVA_LONG, NODE);
            Handle handle = open(vfs, record);
            files.handles.put(fh, handle);
            put(fh, record);
            inherited.computeIfAbsent(node, _ -> new HashSet<>()).add(fh);
        }
        anyInherited = !inherited.isEmpty();
    }

    private Handle open(Vfs vfs, MemorySegment record) {
        long ino = NodeId.ino(record.get(JAVA_LONG, NODE));
        int flags = (int) record.get(JAVA_LONG, FLAGS);
        boolean directory = has(record, DIRECTORY);
        WritableFile writable = directory || !Modes.isWritable(flags)
                ? null
                : files.writable.opened(ino, (flags & Modes.O_ACCMODE) == Modes.O_RDWR, true);
        Handle handle = files.opened(
                new Handle(vfs.inheritOpenFile(ino, flags, directory), directory, has(record, DIRECT), writable));
        KernelSize size = files.size(ino);
        if (size != null) {
            // A crash may have made the file shorter than the kernel knows.
            size.mostBytes = Long.MAX_VALUE;
        }
        return handle;
    }

    private synchronized MemorySegment put(long fh, MemorySegment record) {
        @Nullable
        MemorySegment[] all = fh < byNumber.length ? byNumber : Arrays.copyOf(byNumber, Math.toIntExact(2 * fh + 1));
        all[(int) fh] = record;
        byNumber = all;
        return record;
    }

    /** Its key is 0 while no file is open under that number. */
    private @Nullable MemorySegment find(long fh) {
        @Nullable MemorySegment[] all = byNumber;
        return fh >= 0 && fh < all.length ? all[(int) fh] : null;
    }

    private static boolean has(MemorySegment record, long mark) {
        return (record.get(JAVA_LONG, MARKS) & mark) != 0;
    }

    /** The current reply gives this one. */
    void opened(long fh, long node, Handle handle) {
        MemorySegment used = find(fh);
        MemorySegment record = used != null ? used : put(fh, records.take());
        record.set(JAVA_LONG, NODE, node);
        record.set(JAVA_LONG, FLAGS, handle.file.flags());
        record.set(JAVA_LONG, MARKS, (handle.directory ? DIRECTORY : 0) | (handle.direct ? DIRECT : 0));
        Records.publish(record, fh);
    }

    /** Before its number can be given again. */
    void releases(long fh) {
        MemorySegment record = find(fh);
        if (record == null || Records.key(record) == 0) {
            return;
        }
        if (anyInherited) {
            synchronized (this) {
                inherited.computeIfPresent(
                        record.get(JAVA_LONG, NODE), (_, open) -> open.remove(fh) && open.isEmpty() ? null : open);
                anyInherited = !inherited.isEmpty();
            }
        }
        Records.publish(record, 0);
    }

    /**
     * The kernel has no inode of this node id any more. An open file of it is one that it never got, or whose RELEASE
     * has died with a daemon.
     */
    void forgotten(long node) {
        if (!anyInherited) {
            return;
        }
        Set<Long> left;
        synchronized (this) {
            left = inherited.remove(node);
        }
        for (long fh : Objects.requireNonNullElse(left, Set.<Long>of())) {
            releases(fh);
            try {
                files.release(fh);
            } catch (FsException e) {
                throw new IllegalStateException("inherited handle " + fh + " has vanished", e);
            }
        }
    }

    /** The next sync of each open file of these inodes is to report a loss. */
    void lose(Set<Long> inos) {
        for (MemorySegment record : byNumber) {
            if (record != null && Records.key(record) != 0 && inos.contains(NodeId.ino(record.get(JAVA_LONG, NODE)))) {
                LONG.getAndBitwiseOr(record, (long) MARKS, LOST);
            }
        }
    }

    /** Whether a sync of this open file is to report a loss; true once. */
    boolean takeLoss(long fh) {
        MemorySegment record = find(fh);
        return record != null
                && Records.key(record) != 0
                && ((long) LONG.getAndBitwiseAnd(record, (long) MARKS, ~LOST) & LOST) != 0;
    }
}

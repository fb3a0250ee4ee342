package org.scoutfs.fuse.restart;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fuse.file.Handle;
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
 *  24   8 1: a directory, 2: past the page cache, 4: a sync is still to tell of lost changes, 8: a write, too,
 *         16: its close sends a FLUSH
 * </pre>
 */
final class HandleNotes {
    private static final int NODE = 8;
    private static final int FLAGS = 16;
    private static final int MARKS = 24;
    private static final int RECORD_BYTES = 32;
    private static final long DIRECTORY = 1;
    private static final long DIRECT = 2;
    private static final long UNTOLD = 4;
    private static final long UNTOLD_AT_WRITE = 8;
    private static final long FLUSHED = 16;

    private final Records records;
    private final OpenFiles files;

    /** Numbers of handles are small and are given again, so each keeps its record. Changed under the monitor. */
    private volatile @Nullable MemorySegment[] byNumber = new MemorySegment[0];

    /** Numbers of the inherited ones that are still open, by node id. */
    @GuardedBy("this")
    private final Map<Long, Set<Long>> inherited = new HashMap<>();

    private volatile boolean anyInherited;

    HandleNotes(Ledger ledger, OpenFiles files) {
        this.records = ledger.records(Ledger.Area.HANDLES, RECORD_BYTES);
        this.files = files;
    }

    /** Opens all again, before all other calls. @return the inode numbers of the regular files among them */
    synchronized long[] inherit(Vfs vfs) {
        LongStream.Builder regular = LongStream.builder();
        for (MemorySegment record : records.takeInherited()) {
            long fh = Records.key(record);
            long node = record.get(JAVA_LONG, NODE);
            Handle handle = open(vfs, record);
            files.handles.put(fh, handle);
            put(fh, record);
            inherited.computeIfAbsent(node, _ -> new HashSet<>()).add(fh);
            if (!handle.directory) {
                regular.add(handle.ino());
            }
        }
        anyInherited = !inherited.isEmpty();
        return regular.build().distinct().toArray();
    }

    private Handle open(Vfs vfs, MemorySegment record) {
        long ino = NodeId.ino(record.get(JAVA_LONG, NODE));
        int flags = (int) record.get(JAVA_LONG, FLAGS);
        boolean directory = has(record, DIRECTORY);
        WritableFile writable = directory || !Modes.isWritable(flags)
                ? null
                : files.writable.opened(ino, (flags & Modes.O_ACCMODE) == Modes.O_RDWR, true);
        Handle handle =
                new Handle(vfs.inheritOpenFile(ino, flags, directory), directory, has(record, DIRECT), writable);
        handle.share();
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

    /** The reply in hand gives this one. */
    void opened(long fh, long node, Handle handle, boolean flushed) {
        MemorySegment used = find(fh);
        MemorySegment record = used != null ? used : put(fh, records.take());
        record.set(JAVA_LONG, NODE, node);
        record.set(JAVA_LONG, FLAGS, handle.file.flags());
        record.set(
                JAVA_LONG,
                MARKS,
                (handle.directory ? DIRECTORY : 0) | (handle.direct ? DIRECT : 0) | (flushed ? FLUSHED : 0));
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

    /** Each program that has one of these inodes open is to be told. No request is executed meanwhile. */
    void lose(LongPredicate inos) {
        for (MemorySegment record : byNumber) {
            if (record != null && Records.key(record) != 0 && inos.test(NodeId.ino(record.get(JAVA_LONG, NODE)))) {
                long untold = has(record, FLUSHED) ? UNTOLD : UNTOLD | UNTOLD_AT_WRITE;
                record.set(JAVA_LONG, MARKS, record.get(JAVA_LONG, MARKS) | untold);
            }
        }
    }

    /** Whether a sync or the close of this open file is to tell of lost changes; true once. */
    boolean tell(long fh) {
        return take(fh, UNTOLD | UNTOLD_AT_WRITE);
    }

    /** The same for a write. The next sync tells again: databases take a failed write for one that can be repeated. */
    boolean tellAtWrite(long fh) {
        return take(fh, UNTOLD_AT_WRITE);
    }

    private boolean take(long fh, long marks) {
        MemorySegment record = anyInherited ? find(fh) : null;
        if (record == null || Records.key(record) == 0 || !has(record, marks)) {
            return false;
        }
        record.set(JAVA_LONG, MARKS, record.get(JAVA_LONG, MARKS) & ~marks);
        return true;
    }
}

package org.scoutfs.fuse.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;
import org.scoutfs.fs.LongTable;

/**
 * The files that are open for writing now. Safe for all threads; looking for one costs one volatile read while there
 * are none.
 */
public final class WritableFiles {
    private static final int SLOTS = 1024;

    @GuardedBy("this")
    private final LongTable<WritableFile> files = new LongTable<>();

    /** Those with O_RDWR handles: few among many. */
    @GuardedBy("this")
    private final LongTable<WritableFile> mappedWritable = new LongTable<>();

    /** How often a file was entered, for those that share a slot. */
    private final AtomicIntegerArray entered = new AtomicIntegerArray(SLOTS);

    private volatile int size;
    private volatile int mappedWritableCount;

    /**
     * @param storing O_RDWR
     * @param keptBefore the kernel may have pages of it that nobody has noted
     */
    public synchronized WritableFile opened(long ino, boolean storing, boolean keptBefore) {
        WritableFile file = files.get(ino);
        if (file == null) {
            file = new WritableFile(ino, keptBefore);
            files.put(ino, file);
            size = files.size();
            entered.incrementAndGet(slot(ino));
        }
        file.handles++;
        if (storing && file.storingHandles++ == 0) {
            file.setMappedWritable(true);
            mappedWritable.put(ino, file);
            mappedWritableCount = mappedWritable.size();
        }
        return file;
    }

    /** @param storing as when it was opened */
    public synchronized void released(WritableFile file, boolean storing) {
        if (storing && --file.storingHandles == 0) {
            file.setMappedWritable(false);
            mappedWritable.remove(file.ino);
            mappedWritableCount = mappedWritable.size();
        }
        if (--file.handles == 0) {
            files.remove(file.ino);
            size = files.size();
        }
    }

    @Nullable
    public WritableFile get(long ino) {
        if (size == 0) {
            return null;
        }
        synchronized (this) {
            return files.get(ino);
        }
    }

    /**
     * Changes after a file has been entered. A READ that finds it unchanged has missed no writer, even a short-lived
     * one.
     */
    public int generation(long ino) {
        return entered.get(slot(ino));
    }

    private static int slot(long ino) {
        return LongTable.hash(ino) & SLOTS - 1;
    }

    public boolean isMappedWritable(long ino) {
        if (mappedWritableCount == 0) {
            return false;
        }
        synchronized (this) {
            return mappedWritable.get(ino) != null;
        }
    }

    /** Inode numbers of files that may be mapped writable in this range, unsigned, both ends included. */
    public long[] mappedWritableWithin(long first, long last) {
        if (mappedWritableCount == 0) {
            return new long[0];
        }
        synchronized (this) {
            return Arrays.stream(mappedWritable.keys())
                    .filter(ino -> Long.compareUnsigned(first, ino) <= 0 && Long.compareUnsigned(ino, last) <= 0)
                    .toArray();
        }
    }
}

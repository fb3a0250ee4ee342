package org.scoutfs.fs.data;

import java.util.Arrays;

/**
 * Pages of any files, marked as being written and in the order of their blocks. A run of successive blocks is one
 * transfer, and short runs side by side are the part of one thread.
 */
final class PageBatch {
    /** Pages of one transfer: 1 MiB. */
    private static final int RUN_PAGES = 256;
    /** Pages that are sorted together; their place fits into 16 bits. */
    private static final int SHIFT = 16;

    private static final int MAX_PAGES = 1 << SHIFT;

    final int[] frame;
    final CachedFile[] owner;
    final long[] blkno;
    private int count;

    private PageBatch(int capacity) {
        frame = new int[capacity];
        owner = new CachedFile[capacity];
        blkno = new long[capacity];
    }

    /**
     * Marks dirty pages, whichever come first.
     *
     * @param expected about how many there are
     */
    static PageBatch ofDirty(Frames frames, int expected) {
        int end = frames.touched();
        int[] found = new int[Math.min(Math.max(expected, 64), MAX_PAGES)];
        int n = 0;
        for (int frame = 0; frame < end && n < MAX_PAGES; frame++) {
            if (isWaiting(frames, frame)) {
                if (n == found.length) {
                    found = Arrays.copyOf(found, Math.min(2 * n, MAX_PAGES));
                }
                found[n++] = frame;
            }
        }
        return mark(frames, found, n);
    }

    /** Marks dirty pages of one file. */
    static PageBatch ofFile(Frames frames, CachedFile file) {
        // In one step: whoever comes next finds each page either listed or being written.
        synchronized (file) {
            int[] candidates = file.takeDirtied();
            PageBatch batch = mark(frames, candidates, candidates.length);
            for (int frame : candidates) {
                if (frames.owner[frame] == file && (frames.state[frame] & Frames.DIRTY) != 0) {
                    // It is being written as it was before its last change.
                    file.dirtied(frame);
                }
            }
            return batch;
        }
    }

    /** Marks those of the first {@code count} candidates that are dirty and not being written. */
    static PageBatch mark(Frames frames, int[] candidates, int count) {
        PageBatch batch = new PageBatch(count);
        for (int i = 0; i < count; i++) {
            int frame = candidates[i];
            CachedFile file = frames.owner[frame];
            if (file != null) {
                synchronized (file) {
                    if (frames.owner[frame] == file && isWaiting(frames, frame)) {
                        frames.state[frame] = (byte) ((frames.state[frame] | Frames.WRITEBACK) & ~Frames.DIRTY);
                        file.writing++;
                        batch.add(frame, file, frames.blkno[frame]);
                    }
                }
            }
        }
        batch.sort();
        return batch;
    }

    private static boolean isWaiting(Frames frames, int frame) {
        return (frames.state[frame] & (Frames.DIRTY | Frames.WRITEBACK)) == Frames.DIRTY;
    }

    private void add(int pageFrame, CachedFile file, long pageBlkno) {
        frame[count] = pageFrame;
        owner[count] = file;
        blkno[count] = pageBlkno;
        count++;
    }

    private void sort() {
        boolean sorted = true;
        for (int i = 1; i < count && sorted; i++) {
            sorted = blkno[i - 1] < blkno[i];
        }
        if (sorted) {
            return;
        }
        // data block numbers stay far below 2^47: that would be 512 PiB
        long[] keys = new long[count];
        for (int i = 0; i < count; i++) {
            keys[i] = (blkno[i] << SHIFT) | i;
        }
        Arrays.sort(keys);
        int[] frames = frame.clone();
        CachedFile[] owners = owner.clone();
        for (int i = 0; i < count; i++) {
            int from = (int) keys[i] & (MAX_PAGES - 1);
            frame[i] = frames[from];
            owner[i] = owners[from];
            blkno[i] = keys[i] >>> SHIFT;
        }
    }

    int count() {
        return count;
    }

    /** As many pages were looked at as fit into a batch: there may be more. */
    boolean full() {
        return frame.length == MAX_PAGES;
    }

    /** End of the run of successive blocks that begins at {@code from}, at most {@code to}. */
    int runEnd(int from, int to) {
        int end = from + 1;
        while (end < to && blkno[end] == blkno[end - 1] + 1 && end - from < RUN_PAGES) {
            end++;
        }
        return end;
    }

    /** End of the part that begins at {@code from}: whole runs, about as many pages as one transfer may have. */
    int partEnd(int from) {
        int end = from;
        while (end < count) {
            int run = runEnd(end, count);
            if (run - from > RUN_PAGES && end > from) {
                break;
            }
            end = run;
        }
        return end;
    }
}

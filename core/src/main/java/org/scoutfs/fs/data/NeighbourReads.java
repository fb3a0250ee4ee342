package org.scoutfs.fs.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.lock.ClusterLock;

/**
 * Loads small files that are neighbours on the data device into memory with one transfer. This optimization saves an
 * archive agent one wait for the device for each file ({@code bench/run transfers small}). Thread-safe.
 *
 * <p>As in {@link FileReader}, the group lock is held throughout, and a page is kept only if its file was not written
 * during the transfer.
 */
final class NeighbourReads {
    private static final int MAX_FILE_BLOCKS = 16;
    private static final int MAX_BLOCKS = 256;

    private final DataContext data;

    /** The first blocks of a file, none of which is in memory. */
    private record Missing(long ino, long blkno, int blocks, long writes) {
        long end() {
            return blkno + blocks;
        }
    }

    NeighbourReads(DataContext data) {
        this.data = data;
    }

    /** Loads the first of these files, about a mebibyte at most. */
    void load(List<Long> inos) throws FsException {
        int files = Math.min(inos.size(), MAX_BLOCKS);
        int blocks = 0;
        for (int next = 0; next < files && blocks < MAX_BLOCKS; ) {
            long first = inos.get(next);
            ClusterLock group = data.fs().locks().lockInode(first, LockMode.READ);
            try {
                List<Missing> missing = new ArrayList<>();
                for (; next < files && blocks < MAX_BLOCKS && inOneGroup(first, inos.get(next)); next++) {
                    Missing file = missing(inos.get(next), group);
                    if (file != null) {
                        missing.add(file);
                        blocks += file.blocks;
                    }
                }
                readRuns(missing);
            } finally {
                group.unlock(LockMode.READ);
            }
        }
    }

    private static boolean inOneGroup(long ino, long other) {
        return (ino ^ other) >>> VolumeLayout.LOCK_GROUP_SHIFT == 0;
    }

    private @Nullable Missing missing(long ino, ClusterLock group) throws FsException {
        Lock lock = data.locks().read(ino);
        lock.lock();
        try {
            long writes = data.stamps().writes(ino);
            if (data.pages().firstCached(ino, 0, MAX_FILE_BLOCKS) < MAX_FILE_BLOCKS) {
                return null;
            }
            FileExtent extent = data.extents(ino, group).next(0);
            if (extent == null || extent.start() > 0 || extent.len() > MAX_FILE_BLOCKS) {
                return null;
            }
            return extent.isWritten() && !extent.isOffline()
                    ? new Missing(ino, extent.map(), (int) extent.len(), writes)
                    : null;
        } finally {
            lock.unlock();
        }
    }

    private void readRuns(List<Missing> files) throws FsException {
        files.sort(Comparator.comparingLong(Missing::blkno));
        int first = 0;
        for (int i = 1; i <= files.size(); i++) {
            if (i == files.size() || files.get(i).blkno != files.get(i - 1).end()) {
                if (i - first > 1) {
                    read(files.subList(first, i));
                }
                first = i;
            }
        }
    }

    private void read(List<Missing> run) throws FsException {
        long start = run.getFirst().blkno;
        int[] frames = data.pages().takeForReading((int) (run.getLast().end() - start));
        if (frames == null) {
            return;
        }
        boolean valid = false;
        try {
            data.io().readScatter(start, data.pages().memories(frames, 0, frames.length));
            valid = true;
        } finally {
            for (Missing file : run) {
                int[] own = Arrays.copyOfRange(frames, (int) (file.blkno - start), (int) (file.end() - start));
                data.pages().addClean(file.ino, 0, own, valid, file.writes);
            }
        }
    }
}

package org.scoutfs.fs;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Limits;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.CallerThread;
import org.scoutfs.host.CallerThread.EndsBy;
import org.scoutfs.host.WaitCause;

/**
 * Numbers for new inodes (spec/filesystem/inodes.md#inode-numbers). Directories have a pool of their own, and so lock
 * groups of their own, so that making files in one directory does not fight over the group of another. Unused numbers
 * are lost at unmount. Safe for all threads.
 *
 * <p>Directories in the root and one level below are those of different users, projects and hosts. They have a third
 * pool, which goes round through {@value #TOP_GROUPS} groups. To spread all directories would cost a walk of a tree a
 * lock request for each.
 *
 * <p>The next batch is asked for when a quarter of the present one is left, so that creators do not wait for the
 * server.
 */
final class InodeNumbers {
    private static final int LOW = Limits.INO_BATCH / 4;
    private static final long GROUP_MASK = 1023;

    /** A group for each host of the largest cluster. */
    private static final int TOP_GROUPS = 256;

    private static final long TOP_BATCH = TOP_GROUPS * (GROUP_MASK + 1);

    private final FsContext fs;
    private final Ancestors ancestors;
    private final Pool files = new Pool(Limits.INO_BATCH);
    private final Pool directories = new Pool(Limits.INO_BATCH);
    private final Pool topDirectories = new Pool(TOP_BATCH);

    InodeNumbers(FsContext fs, Ancestors ancestors) {
        this.fs = fs;
        this.ancestors = ancestors;
    }

    /** A number nobody has had; ENOSPC when there are none left. */
    long allocate(boolean directory, long parent) throws FsException {
        int perLock = fs.options().inoAllocPerLock();
        if (!directory || perLock <= GROUP_MASK) {
            return files.take(perLock);
        }
        return (ancestors.parent(parent) == VolumeLayout.ROOT_INO ? topDirectories : directories).take(perLock);
    }

    private final class Pool {
        private final long batch;

        /** The first number of the present batch. */
        @GuardedBy("this")
        private long first;

        @GuardedBy("this")
        private long next;

        @GuardedBy("this")
        private long left;

        @GuardedBy("this")
        private long spare;

        @GuardedBy("this")
        private long spareCount;

        @GuardedBy("this")
        private boolean asking;

        Pool(long batch) {
            this.batch = batch;
        }

        long take(int perLock) throws FsException {
            boolean reported = false;
            while (true) {
                synchronized (this) {
                    if (left == 0 && spareCount > 0) {
                        first = spare;
                        next = spare;
                        left = spareCount;
                        spareCount = 0;
                    }
                    if (left > 0) {
                        if (left <= LOW && spareCount == 0 && !asking) {
                            asking = true;
                            fs.host().threads().virtual("inode numbers", this::askAhead);
                        }
                        return takeNext(perLock);
                    }
                    if (reported) {
                        if (asking) {
                            waitForAnswer();
                            continue;
                        }
                        asking = true;
                    }
                }
                if (reported) {
                    ask();
                } else {
                    reported = true;
                    CallerThread.beforeBlocking();
                }
            }
        }

        @GuardedBy("this")
        private long takeNext(int perLock) {
            long ino = next++;
            left--;
            // Only the whole batch of the top directories has this size.
            if (next + left - first == TOP_BATCH) {
                return first + (ino - first) % TOP_GROUPS * (GROUP_MASK + 1) + (ino - first) / TOP_GROUPS;
            }
            if (perLock <= GROUP_MASK && (next & GROUP_MASK) >= perLock) {
                long skip = Math.min(GROUP_MASK + 1 - (next & GROUP_MASK), left);
                next += skip;
                left -= skip;
            }
            return ino;
        }

        @GuardedBy("this")
        private void waitForAnswer() throws FsException {
            boolean interrupted = false;
            boolean killed = false;
            try (CallerThread.Wait _ = CallerThread.waitFor(WaitCause.LEADER, "inode numbers")) {
                while (asking && !killed) {
                    boolean going = CallerThread.begin(EndsBy.KILL, this::wake);
                    try {
                        if (going) {
                            wait();
                        }
                    } catch (InterruptedException e) {
                        interrupted = true;
                    }
                    killed = CallerThread.end(EndsBy.KILL);
                }
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            if (killed) {
                throw CallerThread.killed("inode numbers");
            }
        }

        private synchronized void wake() {
            notifyAll();
        }

        private void askAhead() {
            try {
                ask();
            } catch (FsException e) {
                // whoever finds the pool empty asks again and gets the failure
            }
        }

        private void ask() throws FsException {
            FsCluster.InoRange range = null;
            try {
                range = fs.cluster().allocateInodes(batch);
            } finally {
                synchronized (this) {
                    asking = false;
                    if (range != null) {
                        spare = range.first();
                        spareCount = range.count();
                    }
                    notifyAll();
                }
            }
        }
    }
}

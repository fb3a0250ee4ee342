package org.scoutfs.fuse.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * A trick: the kernel is asked to give an inode back when half a million newer ones have come, unless it has pages of
 * it. Gain: a walk through ten million files keeps its rate instead of losing half. Measured by {@code bench/run
 * files}.
 *
 * <p>Linux hashes node ids by their low bits mostly, and file handles leave no choice of them ({@code NodeId}). With 24
 * GiB of memory all inodes of a mount share 65,536 chains, which each new inode walks. An idle inode without pages
 * saves no request: its name has expired, and the LOOKUP brings the attributes again. Safe for all threads.
 */
final class IdleInodes {
    static final int BATCH = 1024;
    static final int BATCHES = 512;

    private final KernelGroups groups;
    private final Consumer<long[]> prune;

    @GuardedBy("this")
    private final ArrayDeque<long[]> batches = new ArrayDeque<>();

    @GuardedBy("this")
    private int inLast = BATCH;

    /** @param prune does not wait */
    IdleInodes(KernelGroups groups, Consumer<long[]> prune) {
        this.groups = groups;
        this.prune = prune;
    }

    /** The kernel is being given an inode that it does not have. */
    void added(long ino) {
        long[] oldest = null;
        synchronized (this) {
            if (inLast == BATCH) {
                oldest = batches.size() == BATCHES ? batches.removeFirst() : null;
                batches.addLast(new long[BATCH]);
                inLast = 0;
            }
            batches.getLast()[inLast++] = ino;
        }
        if (oldest != null) {
            prune.accept(LongStream.of(oldest).filter(this::isIdle).toArray());
        }
    }

    private boolean isIdle(long ino) {
        KernelGroup group = groups.of(ino);
        return group.isKnown(ino) && !group.has(ino, KernelGroup.PAGES);
    }
}

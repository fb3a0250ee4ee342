package org.scoutfs.image;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.check.CheckProgress;
import org.scoutfs.check.FreeBlocks;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.format.BtreeRoot;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.SuperBlockCheck;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.host.NewSecret;
import org.scoutfs.host.Uninterruptibly;

/**
 * Copies the metadata of a volume that nobody has mounted. Free blocks and blocks of zeros are not written, so that a
 * sparse file takes little more than what is in use. The super block comes last: what was not finished is no volume.
 * The copy of a secure volume is secure with a secret of its own; the original's is never read.
 */
public final class MetadataImage {
    /** Blocks that a thread takes at a time. */
    private static final int RUN = 64;

    private static final MemorySegment ZEROS = MemorySegment.ofArray(new byte[VolumeLayout.LARGE_BLOCK_SIZE]);

    private final Host host;
    private final BlockDevice from;
    private final BlockDevice to;
    private final CheckProgress progress;

    private final AtomicLong copied = new AtomicLong();
    private final AtomicLong leftOut = new AtomicLong();

    /** @param to as large as {@code from}, and full of zeros */
    public MetadataImage(Host host, BlockDevice from, BlockDevice to, CheckProgress progress) {
        this.host = host;
        this.from = from;
        this.to = to;
        this.progress = progress;
    }

    /**
     * Copies all. On return it is stable.
     *
     * @param obscured whether names become others, values of attributes and targets of symbolic links are overwritten,
     *     and search files are left out
     */
    public void copy(boolean obscured) throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment superBlock = arena.allocate(VolumeLayout.SMALL_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
            from.read(VolumeLayout.SUPER_OFFSET, superBlock);
            LongPredicate free = SuperBlockCheck.problems(superBlock, 0).isEmpty()
                    ? FreeBlocks.of(host, from, SuperBlock.read(superBlock, 0))
                    : blkno -> false;
            blocks(free, obscured ? host.random().nextLong() : null);
            MemorySegment quorum = arena.allocate(VolumeLayout.SMALL_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
            for (int slot = 0; slot < VolumeLayout.QUORUM_SLOTS; slot++) {
                long offset = VolumeLayout.smallOffset(VolumeLayout.quorumBlkno(slot));
                from.read(offset, quorum);
                to.write(offset, quorum);
            }
            SuperBlock found = SuperBlock.read(superBlock, 0);
            if (found.isSecure()) {
                SecureSwitch.writeSecret(to, found.fsid(), NewSecret.generate());
            }
            to.flush();
            if (obscured) {
                SuperBlock without = SuperBlock.read(superBlock, 0);
                without.setSrchRoot(BtreeRoot.EMPTY);
                without.writeBlock(superBlock, 0);
            }
            to.write(VolumeLayout.SUPER_OFFSET, superBlock);
            to.flush();
        }
    }

    /** Copies all large blocks, on all processors. */
    private void blocks(LongPredicate free, @Nullable Long secret) throws IOException {
        long used = LongStream.range(VolumeLayout.FIRST_META_BLKNO, endBlkno())
                .filter(free.negate())
                .count();
        progress.begins(used * VolumeLayout.LARGE_BLOCK_SIZE);
        AtomicLong next = new AtomicLong(VolumeLayout.FIRST_META_BLKNO);
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            threads.add(host.threads().platform("image-" + i, () -> {
                try {
                    work(free, next, secret == null ? null : new BlockMask(secret));
                } catch (Throwable e) {
                    // Whoever waits for the threads throws it; the others need not go on.
                    failure.compareAndSet(null, e);
                    next.set(Long.MAX_VALUE / 2);
                }
            }));
        }
        for (Thread thread : threads) {
            Uninterruptibly.await(thread::join);
        }
        switch (failure.get()) {
            case null -> {}
            case IOException e -> throw e;
            case Error e -> throw e;
            case Throwable e -> throw new IllegalStateException(e);
        }
    }

    private long endBlkno() {
        return from.sizeBytes() >>> VolumeLayout.LARGE_BLOCK_SHIFT;
    }

    private void work(LongPredicate free, AtomicLong next, @Nullable BlockMask mask) throws IOException {
        long end = endBlkno();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment block = arena.allocate(VolumeLayout.LARGE_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
            for (long start = next.getAndAdd(RUN); start < end; start = next.getAndAdd(RUN)) {
                long runEnd = Math.min(start + RUN, end);
                long done = 0;
                for (long blkno = start; blkno < runEnd; blkno++) {
                    if (!free.test(blkno)) {
                        copy(blkno, block, mask);
                        done += VolumeLayout.LARGE_BLOCK_SIZE;
                    }
                }
                synchronized (this) {
                    progress.done(done);
                }
            }
        }
    }

    private void copy(long blkno, MemorySegment block, @Nullable BlockMask mask) throws IOException {
        from.read(VolumeLayout.largeOffset(blkno), block);
        if (block.mismatch(ZEROS) < 0) {
            return;
        }
        if (mask != null && !mask.mask(block)) {
            leftOut.incrementAndGet();
            return;
        }
        to.write(VolumeLayout.largeOffset(blkno), block);
        copied.incrementAndGet();
    }

    /** Blocks in the copy. */
    public long copiedBlocks() {
        return copied.get();
    }

    /**
     * Blocks that an obscured copy lacks: those of search files, and damaged ones, in which names cannot be told from
     * other bytes.
     */
    public long leftOutBlocks() {
        return leftOut.get();
    }
}

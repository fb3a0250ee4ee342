package org.scoutfs.check;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import java.util.List;
import org.scoutfs.block.BlockCache;
import org.scoutfs.block.CacheLimits;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.block.SecretCopies;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.SuperBlockCheck;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;

/** Checks a whole volume that nobody has mounted. */
public final class VolumeCheck {
    /** Reads ahead of all checking threads: a disk gives most if it has several requests. */
    private static final int IO_THREADS = 8;

    /** More than all threads hold at a time, with one leaf for each log tree. */
    private static final long PINNED_BYTES = 512L << 20;

    private final Host host;
    private final BlockDevice meta;
    private final BlockDevice data;
    private final CheckLimits limits;
    private final CheckProgress progress;
    private final CheckReport report = new CheckReport();

    private VolumeCheck(Host host, BlockDevice meta, BlockDevice data, CheckLimits limits, CheckProgress progress) {
        this.host = host;
        this.meta = meta;
        this.data = data;
        this.limits = limits;
        this.progress = progress;
    }

    /**
     * Reads everything and changes nothing.
     *
     * @throws IOException if a device cannot be read at all; unreadable blocks below the super blocks are problems like
     *     others
     */
    public static CheckReport run(Host host, BlockDevice meta, BlockDevice data) throws IOException {
        return run(host, meta, data, CheckLimits.standard(), CheckProgress.NONE);
    }

    /** As {@link #run(Host, BlockDevice, BlockDevice)}, with limits and somebody who wants to know how far it is. */
    public static CheckReport run(
            Host host, BlockDevice meta, BlockDevice data, CheckLimits limits, CheckProgress progress)
            throws IOException {
        VolumeCheck check = new VolumeCheck(host, meta, data, limits, progress);
        check.run();
        return check.report;
    }

    /**
     * Checks metadata without their data device, as in a copy of them: everything but the super block there.
     *
     * @throws IOException as {@link #run(Host, BlockDevice, BlockDevice)}
     */
    public static CheckReport runWithoutData(Host host, BlockDevice meta, CheckLimits limits, CheckProgress progress)
            throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment block = arena.allocate(VolumeLayout.SMALL_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
            meta.read(VolumeLayout.SUPER_OFFSET, block);
            List<String> problems = SuperBlockCheck.problems(block, 0);
            if (!problems.isEmpty()) {
                CheckReport report = new CheckReport();
                problems.forEach(problem -> report.problem("metadata device: %s", problem));
                return report;
            }
            SuperBlock superBlock = SuperBlock.read(block, 0);
            long blocks = superBlock.totalDataBlocks();
            MemoryDevice data = MemoryDevice.create("data", blocks << VolumeLayout.SMALL_BLOCK_SHIFT);
            superBlock.replacementForDataDevice(blocks).writeBlock(block, 0);
            data.write(VolumeLayout.SUPER_OFFSET, block);
            return run(host, meta, data, limits, progress);
        }
    }

    private void run() throws IOException {
        SuperBlock superBlock = new FixedBlocksCheck(meta, data, report).run();
        if (superBlock != null) {
            below(superBlock);
            if (superBlock.isSecure()) {
                secret(superBlock);
            }
        }
    }

    /** Last, so that it does not count as damage of structures, which would keep others from being repaired. */
    private void secret(SuperBlock superBlock) {
        SecretCopies copies = SecretCopies.read(meta, superBlock.fsid());
        if (!copies.areSound()) {
            report.found(copies.problem());
        }
    }

    static CacheLimits cacheLimits(CheckLimits limits) {
        return new CacheLimits(limits.cacheBytes(), limits.cacheBytes() + PINNED_BYTES, IO_THREADS, false);
    }

    private void below(SuperBlock superBlock) throws IOException {
        MetaSpace.requireRoom(superBlock.totalMetaBlocks(), "the check");
        CacheLimits cacheLimits = cacheLimits(limits);
        try (MetaDevice device = new MetaDevice(meta, host, IO_THREADS);
                BlockCache cache = new BlockCache(
                        device,
                        superBlock.fsid(),
                        superBlock.totalMetaBlocks(),
                        cacheLimits,
                        new Counters(),
                        new Triggers())) {
            Reading reading = new Reading(host, cache, superBlock, limits.threads(), progress);
            Tally tally = new Tally(Tally.sizeFor(superBlock.totalMetaBlocks()));
            DataSpace dataSpace = new DataSpace(superBlock.totalDataBlocks());
            BitSet lost = reading.first(report, tally, dataSpace);
            new LostBlocks(meta, superBlock.fsid()).report(lost, report);
            if (!lost.isEmpty()) {
                report.repairable(new Damage.LostBlocks(lost));
            }
            new Explanation(reading, limits, report).explain(tally, dataSpace);
        }
    }
}

package org.scoutfs.check;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.Magic;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.format.QuorumConfig;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.SuperBlockCheck;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.VolumeOptions;

/** Looks at the blocks that never move: both super blocks, and those of the quorum slots. One thread. */
final class FixedBlocksCheck {
    private final BlockDevice meta;
    private final BlockDevice data;
    private final CheckReport report;

    FixedBlocksCheck(BlockDevice meta, BlockDevice data, CheckReport report) {
        this.meta = meta;
        this.data = data;
        this.report = report;
    }

    /**
     * The super block; null if it cannot be believed.
     *
     * @throws IOException if a device cannot be read
     */
    @Nullable
    SuperBlock run() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            SuperBlock superBlock = superBlock(arena, "metadata", meta);
            SuperBlock copy = superBlock(arena, "data", data);
            if (report.isClean()) {
                SuperBlockCheck.pairProblems(superBlock, copy).forEach(report::found);
            }
            if (!report.isClean()) {
                return null;
            }
            SuperBlockCheck.slotProblems(superBlock, copy).forEach(report::found);
            if (superBlock.quorumConfig().hasOnlyIpv6()) {
                report.warning("%s", QuorumConfig.ONLY_IPV6);
            }
            knownBits("metadata", superBlock);
            knownBits("data", copy);
            quorumBlocks(arena, superBlock);
            return superBlock;
        }
    }

    private SuperBlock superBlock(Arena arena, String role, BlockDevice device) throws IOException {
        MemorySegment block = arena.allocate(VolumeLayout.SMALL_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
        device.read(VolumeLayout.SUPER_OFFSET, block);
        for (String problem : SuperBlockCheck.problems(block, 0, meta.sizeBytes(), data.sizeBytes())) {
            report.problem("%s device: %s", role, problem);
        }
        long tail = MemorySegment.mismatch(
                block,
                SuperBlock.SIZE,
                VolumeLayout.SMALL_BLOCK_SIZE,
                arena.allocate(VolumeLayout.SMALL_BLOCK_SIZE),
                0,
                VolumeLayout.SMALL_BLOCK_SIZE - SuperBlock.SIZE);
        if (tail >= 0) {
            report.warning("%s device: bytes behind the super block are not zero", role);
        }
        return SuperBlock.read(block, 0);
    }

    private void knownBits(String role, SuperBlock superBlock) {
        long flags = superBlock.flags() & ~SuperBlock.FLAG_META_DEVICE;
        if (flags != 0) {
            report.problem("%s device: unknown flags %x", role, flags);
        }
        long options = superBlock.volumeOptions().setBits() & ~VolumeOptions.KNOWN_BITS;
        if (options != 0) {
            report.problem("%s device: unknown volume options %x", role, options);
        }
    }

    private void quorumBlocks(Arena arena, SuperBlock superBlock) throws IOException {
        MemorySegment block = arena.allocate(VolumeLayout.SMALL_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
        for (int slot = 0; slot < VolumeLayout.QUORUM_SLOTS; slot++) {
            long blkno = VolumeLayout.quorumBlkno(slot);
            meta.read(VolumeLayout.smallOffset(blkno), block);
            BlockHeader header = BlockHeader.read(block, 0);
            boolean valid = header.magic() == Magic.QUORUM
                    && header.fsid() == superBlock.fsid()
                    && header.blkno() == blkno
                    && BlockHeader.crcMatches(block, 0, VolumeLayout.SMALL_BLOCK_SIZE);
            if (!valid) {
                report.problem("quorum block of slot %d is not valid: %s", slot, header);
                continue;
            }
            QuorumBlock quorum = QuorumBlock.read(block, 0);
            Set<Long> seen = new HashSet<>();
            for (QuorumBlockEvent kind : QuorumBlockEvent.values()) {
                long nr = quorum.event(kind).writeNr();
                if (Long.compareUnsigned(nr, quorum.writeNr()) > 0 || (nr != 0 && !seen.add(nr))) {
                    report.problem(
                            "quorum block of slot %d: event %s has write_nr %d of %d",
                            slot, kind, nr, quorum.writeNr());
                }
            }
        }
    }
}

package org.scoutfs.app.unmounted;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import org.scoutfs.block.BlockCache;
import org.scoutfs.block.CacheLimits;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.DeviceErrors;
import org.scoutfs.common.command.Failures;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.DeviceException;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Keys;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.QuorumBlock;
import org.scoutfs.format.QuorumBlockEvent;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.SuperBlockCheck;
import org.scoutfs.format.Timespec;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;

/** The devices of a volume at rest, which this process has for itself: what they say, and whether they are in use. */
final class UnmountedDevices {
    private static final long CACHE_BYTES = 16L << 20;

    private UnmountedDevices() {}

    /**
     * Opens a device that nobody else has open; the caller closes it.
     *
     * @param role {@code meta} or {@code data}, for messages
     * @throws FsException EBUSY while it is mounted
     */
    static FileDevice open(String role, Path path, Access access) throws FsException {
        return open(role, path, access, Sharing.EXCLUSIVE);
    }

    static FileDevice open(String role, Path path, Access access, Sharing sharing) throws FsException {
        try {
            return FileDevice.open(path, access, sharing);
        } catch (DeviceException e) {
            throw DeviceErrors.notOpened(role + " device", path, e);
        }
    }

    /**
     * The super block of a device, with checksum and version right.
     *
     * @throws FsException EINVAL if there is none, EIO if it cannot be read
     */
    static SuperBlock readSuper(String role, BlockDevice device) throws FsException {
        if (device.sizeBytes() < VolumeLayout.SUPER_OFFSET + VolumeLayout.SMALL_BLOCK_SIZE) {
            throw unreadable(role, Errno.EINVAL, device.name() + " has only " + device.sizeBytes() + " bytes");
        }
        try {
            MemorySegment block = superBytes(device);
            List<String> problems = SuperBlockCheck.problems(block, 0);
            if (!problems.isEmpty()) {
                throw unreadable(role, Errno.EINVAL, device.name() + ": " + problems.getFirst());
            }
            return SuperBlock.read(block, 0);
        } catch (IOException e) {
            throw unreadable(role, Errno.EIO, String.valueOf(e.getMessage()));
        }
    }

    /** What is in the place of the super block. */
    static MemorySegment superBytes(BlockDevice device) throws IOException {
        MemorySegment block = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        device.read(VolumeLayout.SUPER_OFFSET, block);
        return block;
    }

    /** The super block of a metadata device; EINVAL for a data device. */
    static SuperBlock readMetaSuper(BlockDevice device) throws FsException {
        SuperBlock superBlock = readSuper("meta", device);
        if (!superBlock.isMetaDevice()) {
            throw new FsException(
                    Errno.EINVAL, "'" + device.name() + "' is a data device: name the volume's metadata device");
        }
        return superBlock;
    }

    private static FsException unreadable(String role, Errno errno, String why) {
        return new FsException(
                errno,
                "failed to read " + role + " super block: " + Failures.text(errno) + ": " + why,
                new Advice("name the " + (role.equals("meta") ? "metadata" : role) + " device of a ScoutFS volume"));
    }

    /** Writes a super block with its header's seq 1, as the reference's offline tools do; stable on return. */
    static void writeSuper(BlockDevice device, SuperBlock block) throws FsException {
        SuperBlock written = block.copy();
        written.setHeader(block.header().withSeq(1));
        MemorySegment bytes = MemorySegment.ofArray(new byte[VolumeLayout.SMALL_BLOCK_SIZE]);
        written.writeBlock(bytes, 0);
        try {
            device.write(VolumeLayout.SUPER_OFFSET, bytes);
            device.flush();
        } catch (IOException e) {
            throw new FsException(
                    Errno.EIO,
                    "failed to write the super block: " + e.getMessage()
                            + "; run the command again when the device works",
                    e);
        }
    }

    /**
     * Refuses a volume that not all mounts have left in order, for a command that only reads.
     *
     * @param purpose as for the other; {@code --offline} is an alternative to it
     */
    static void requireUnused(BlockDevice meta, String purpose) throws FsException {
        try {
            SuperBlock superBlock = readMetaSuper(meta);
            requireUnused(meta, superBlock, purpose + ", or --offline be given if no host has it mounted");
        } catch (FsException e) {
            // What is damaged there is for the command to say.
            if (e.errno() != Errno.EIO) {
                throw e;
            }
        }
    }

    /**
     * Refuses a volume that not all mounts have left in order.
     *
     * @param purpose ends the sentence {@code The filesystem must be fully recovered and cleanly unmounted to ...}
     * @throws FsException EBUSY with a line for each reason
     */
    static void requireUnused(BlockDevice meta, SuperBlock superBlock, String purpose) throws FsException {
        requireUnused(meta, superBlock, purpose, Set.of());
    }

    /** @param lost slots whose mounts the administrator knows to be gone */
    static void requireUnused(BlockDevice meta, SuperBlock superBlock, String purpose, Set<Integer> lost)
            throws FsException {
        List<String> lines = new ArrayList<>();
        boolean hasClients = !superBlock.mountedClients().isEmpty();
        if (hasClients) {
            lines.add("meta superblock mounted clients btree is not empty.");
        }
        SortedMap<Integer, QuorumBlock> used = StaleSlots.inUse(meta, superBlock, lost);
        used.forEach((slot, block) -> {
            lines.add("mount in quorum slot " + slot + " could still be running.");
            lines.add(event("begin", block.event(QuorumBlockEvent.BEGIN)));
            lines.add(event("end", block.event(QuorumBlockEvent.END)));
        });
        if (!lines.isEmpty()) {
            lines.add("The filesystem must be fully recovered and cleanly unmounted to " + purpose);
            throw Failures.ofLines(
                    Errno.EBUSY,
                    lines,
                    hasClients
                            ? new Advice(
                                    "'scoutfs status META-DEVICE' shows who has it. Unmount it there; if that mount has"
                                            + " crashed, mount the volume once, which recovers it, and unmount it")
                            : adviceOnUnknown(superBlock, used.keySet()));
        }
    }

    private static Advice adviceOnUnknown(SuperBlock superBlock, Set<Integer> slots) {
        String hosts = slots.stream()
                .map(slot -> "slot " + slot + " at " + superBlock.quorumConfig().slot(slot))
                .collect(Collectors.joining(", "));
        String options = slots.stream().map(slot -> " --lost-slot " + slot).collect(Collectors.joining());
        return new Advice("the device does not show whether the mount of " + hosts + " is dead or waits for a leader."
                + " If it waits, end it. If it is dead, run this command on its host, or free the slot with"
                + " 'scoutfs change-quorum-config" + options + "' and the slots that the volume is to have");
    }

    private static String event(String name, QuorumBlock.Event event) {
        Timespec ts = event.ts();
        return "  %5s: write_nr %s timestamp %d.%09d"
                .formatted(name, Long.toUnsignedString(event.writeNr()), ts.seconds(), ts.nanos());
    }

    /** Data blocks that belong to files: all but those that are free for anybody or kept ready for a mount. */
    static long usedDataBlocks(BlockDevice meta, SuperBlock superBlock) throws FsException {
        long[] free = {superBlock.dataAlloc().totalLen()};
        try (Host host = Host.system();
                MetaDevice device = new MetaDevice(meta, host, 1);
                BlockCache blocks = new BlockCache(
                        device,
                        superBlock.fsid(),
                        superBlock.totalMetaBlocks(),
                        CacheLimits.of(CACHE_BYTES),
                        new Counters(),
                        new Triggers())) {
            new BtreeReader(blocks)
                    .forEach(
                            superBlock.logsRoot(),
                            Keys.logTrees(0, 0),
                            Keys.logTrees(-1, -1),
                            (key, seq, flags, block, offset, length) -> {
                                LogTrees trees = LogTrees.read(block, offset);
                                free[0] += trees.dataAvail().totalLen()
                                        + trees.dataFreed().totalLen();
                                return true;
                            });
        }
        return superBlock.totalDataBlocks() - VolumeLayout.FIRST_DATA_BLKNO - free[0];
    }
}

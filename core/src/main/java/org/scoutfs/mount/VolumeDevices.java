package org.scoutfs.mount;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.SecretCopies;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.DeviceException;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.Magic;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.SuperBlockCheck;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.VolumeSecret;
import org.scoutfs.libc.NameText;

/**
 * The two devices of a volume, opened and checked to belong together (spec/format/super-block.md#checks-at-mount).
 * Closed by its owner.
 *
 * @param superBlock the metadata device's super block as found; stale as soon as a server runs
 * @param secret null unless the volume is secure
 */
record VolumeDevices(
        BlockDevice meta,
        BlockDevice data,
        SuperBlock superBlock,
        @Nullable VolumeSecret secret) implements AutoCloseable {

    /**
     * Opens both devices for reading and writing, shared with other mounts but not with mkfs.
     *
     * @throws FsException with one sentence that says which device, what is wrong and what to do
     */
    static VolumeDevices open(Path metaPath, Path dataPath, boolean readOnly) throws FsException {
        List<BlockDevice> opened = new ArrayList<>();
        boolean done = false;
        try {
            FileDevice meta = openOne("metadata", metaPath, Access.READ_WRITE, opened);
            // a read-only mount still joins the cluster and writes metadata for it, never file contents
            FileDevice data = openOne("data", dataPath, readOnly ? Access.READ_ONLY : Access.READ_WRITE, opened);
            if (meta.isSameDevice(data)) {
                throw new FsException(
                        Errno.EBUSY,
                        "metadata and data device are the same device '" + NameText.of(dataPath)
                                + "': name the other one");
            }
            VolumeDevices devices = check(meta, data);
            String exposure = devices.secret == null ? null : SecretExposure.of(metaPath);
            if (exposure != null) {
                System.getLogger("org.scoutfs.mount").log(System.Logger.Level.WARNING, "{0}", exposure);
            }
            done = true;
            return devices;
        } finally {
            if (!done) {
                closeAll(opened);
            }
        }
    }

    private static FileDevice openOne(String role, Path path, Access access, List<BlockDevice> opened)
            throws FsException {
        try {
            FileDevice device = FileDevice.open(path, access, Sharing.SHARED);
            opened.add(device);
            return device;
        } catch (DeviceException e) {
            throw new FsException(
                    e.errno(),
                    "cannot open " + role + " device '" + NameText.of(path) + "': "
                            + e.errno().text()
                            + (e.explanation() == null ? "" : ", " + e.explanation())
                            + whatToDo(role, e.errno()),
                    e);
        }
    }

    private static String whatToDo(String role, Errno errno) {
        return switch (errno) {
            case ENOENT, ENXIO -> ": name the " + role + " device of the volume, or attach it";
            case EACCES, EPERM -> ": mount as root, or as a user who may read and write it";
            case EROFS -> ": a mount writes to its metadata device, a read-only one too";
            default -> "";
        };
    }

    /** As {@link #open} for devices that are open already, which the result owns; closes them if they are wrong. */
    static VolumeDevices take(BlockDevice meta, BlockDevice data) throws FsException {
        boolean done = false;
        try {
            VolumeDevices devices = check(meta, data);
            done = true;
            return devices;
        } finally {
            if (!done) {
                closeAll(List.of(meta, data));
            }
        }
    }

    /** Whether both belong together. */
    private static VolumeDevices check(BlockDevice meta, BlockDevice data) throws FsException {
        checkRoles(meta, data);
        SuperBlock metaSuper = readSuper("metadata", meta);
        SuperBlock dataSuper = readSuper("data", data);
        List<String> problems = SuperBlockCheck.pairProblems(metaSuper, dataSuper);
        if (!problems.isEmpty()) {
            throw new FsException(
                    Errno.EINVAL,
                    "'" + meta.name() + "' and '" + data.name() + "' do not belong together: " + problems.getFirst()
                            + "; name the two devices of one volume");
        }
        for (SuperBlock superBlock : List.of(metaSuper, dataSuper)) {
            List<String> sizes = SuperBlockCheck.sizeProblems(superBlock, meta.sizeBytes(), data.sizeBytes());
            if (!sizes.isEmpty()) {
                throw new FsException(
                        Errno.EINVAL,
                        "the volume on '" + meta.name() + "' and '" + data.name() + "' is larger than its devices: "
                                + sizes.getFirst() + "; were they shrunk or copied in part?");
            }
        }
        List<String> slots = SuperBlockCheck.slotProblems(metaSuper, dataSuper);
        if (!slots.isEmpty()) {
            throw new FsException(
                    Errno.EINVAL,
                    "a super block of '" + meta.name() + "' or '" + data.name() + "' is damaged: " + slots.getFirst()
                            + "; write the right slots with 'scoutfs change-quorum-config'");
        }
        return new VolumeDevices(
                meta,
                data,
                metaSuper,
                metaSuper.isSecure() ? SecretCopies.read(meta, metaSuper.fsid()).require() : null);
    }

    /** Before sizes are compared, which do not fit either when the wrong devices are given. */
    private static void checkRoles(BlockDevice meta, BlockDevice data) throws FsException {
        SuperBlock ofMeta = glance(meta);
        SuperBlock ofData = glance(data);
        boolean metaIsData = ofMeta != null && !ofMeta.isMetaDevice();
        boolean dataIsMeta = ofData != null && ofData.isMetaDevice();
        boolean ofOneVolume = ofMeta != null && ofData != null && ofMeta.uuid().equals(ofData.uuid());
        if (metaIsData && dataIsMeta && ofOneVolume) {
            throw new FsException(
                    Errno.EINVAL,
                    "metadata and data device are swapped: '" + data.name()
                            + "' is the metadata device of this volume");
        }
        if (metaIsData) {
            throw new FsException(
                    Errno.EINVAL, "'" + meta.name() + "' is a data device: name the volume's metadata device");
        }
        if (dataIsMeta) {
            throw new FsException(
                    Errno.EINVAL, "'" + data.name() + "' is a metadata device: name the volume's data device");
        }
    }

    /** What a device says that it is; null if it says nothing, which is found out later. */
    private static @Nullable SuperBlock glance(BlockDevice device) {
        if (device.sizeBytes() < VolumeLayout.SUPER_OFFSET + VolumeLayout.SMALL_BLOCK_SIZE) {
            return null;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment block = arena.allocate(VolumeLayout.SMALL_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
            device.read(VolumeLayout.SUPER_OFFSET, block);
            return SuperBlockCheck.problems(block, 0).isEmpty() ? SuperBlock.read(block, 0) : null;
        } catch (IOException e) {
            return null;
        }
    }

    private static SuperBlock readSuper(String role, BlockDevice device) throws FsException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment block = arena.allocate(VolumeLayout.SMALL_BLOCK_SIZE, VolumeLayout.SMALL_BLOCK_SIZE);
            if (device.sizeBytes() < VolumeLayout.SUPER_OFFSET + VolumeLayout.SMALL_BLOCK_SIZE) {
                throw new FsException(
                        Errno.EINVAL,
                        role + " device '" + device.name() + "' has only " + device.sizeBytes()
                                + " bytes: no scoutfs volume; make one with 'scoutfs mkfs'");
            }
            device.read(VolumeLayout.SUPER_OFFSET, block);
            if (BlockHeader.magic(block, 0) == Magic.UNFINISHED) {
                throw new FsException(
                        Errno.EINVAL,
                        "'" + device.name() + "' belongs to a volume whose restore has not finished: wait for 'scoutfs"
                                + " archive restore', or repeat it with --force if it has ended");
            }
            List<String> problems = SuperBlockCheck.problems(block, 0);
            if (!problems.isEmpty()) {
                boolean foreign = BlockHeader.magic(block, 0) != Magic.SUPER;
                throw new FsException(
                        Errno.EINVAL,
                        role + " device '" + device.name() + "' does not hold a usable scoutfs super block: "
                                + problems.getFirst() + "; name the right device, or "
                                + (foreign
                                        ? "make a volume with 'scoutfs mkfs', again if that was interrupted"
                                        : "restore it from a copy"));
            }
            return SuperBlock.read(block, 0);
        } catch (DeviceException e) {
            throw new FsException(
                    e.errno(), "cannot read the super block of the " + role + " device: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new FsException(
                    Errno.EIO, "cannot read the super block of '" + device.name() + "': " + e.getMessage(), e);
        }
    }

    @Override
    public void close() throws FsException {
        // The metadata device last: its lock tells fence scripts that a write of this mount may still be in flight.
        closeAll(List.of(data, meta));
    }

    private static void closeAll(List<BlockDevice> devices) throws FsException {
        IOException failure = null;
        for (BlockDevice device : devices) {
            try {
                device.close();
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw new FsException(Errno.EIO, "closing the devices failed: " + failure.getMessage(), failure);
        }
    }
}

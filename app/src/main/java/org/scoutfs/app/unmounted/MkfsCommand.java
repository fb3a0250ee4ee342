package org.scoutfs.app.unmounted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.alloc.AllocLevels;
import org.scoutfs.block.AcceptanceBlock;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.DeviceErrors;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.command.HelpLayout;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.DeviceException;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.PrivateImages;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.MkfsParameters;
import org.scoutfs.format.MkfsParameters.QuorumSlot;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.VolumeOptions;
import org.scoutfs.host.NewSecret;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.NewVolume;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code scoutfs mkfs}. */
@Command(
        name = "mkfs",
        description = "Make an empty volume on a metadata and a data device. Both are block devices or regular files.",
        footer = {
            "",
            "The volume is secure: it admits only hosts that can read the metadata device, and encrypts their"
                    + " connections. Regular files get mode 600.",
            "",
            "Examples:",
            "  scoutfs mkfs /dev/vg/meta /dev/vg/data -Q 0,10.0.0.1,42000 -Q 1,10.0.0.2,42000 -Q 2,10.0.0.3,42000",
            "  truncate -s 64G meta.img data.img && scoutfs mkfs meta.img data.img -Q 0,127.0.0.1,42000"
        })
public final class MkfsCommand extends UnmountedCommand {
    @Parameters(index = "1", paramLabel = "DATA-DEVICE", description = "Put contents of files on this device.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private Path dataPath;

    @Option(
            names = {"-Q", "--quorum-slot"},
            paramLabel = "NR,ADDR,PORT",
            description = QuorumSlotText.OPTION)
    private List<String> slotTexts = List.of();

    @Option(
            order = HelpLayout.RARE,
            names = {"-m", "--max-meta-size"},
            paramLabel = "SIZE",
            converter = ByteSizes.CSizeConverter.class,
            description = "Use no more than this of the metadata device.")
    private @Nullable Long maxMetaSize;

    @Option(
            order = HelpLayout.RARE,
            names = {"-d", "--max-data-size"},
            paramLabel = "SIZE",
            converter = ByteSizes.CSizeConverter.class,
            description = "Use no more than this of the data device.")
    private @Nullable Long maxDataSize;

    @Option(
            order = HelpLayout.RARE,
            names = {"-z", "--data-alloc-zone-blocks"},
            paramLabel = "BLOCKS",
            converter = ByteSizes.CNumberConverter.class,
            description = "Divide the data device into zones of this many 4 KiB blocks, one mount each.")
    private @Nullable Long zoneBlocks;

    @Option(
            order = HelpLayout.RARE,
            names = {"-V", "--format-version"},
            paramLabel = "VERSION",
            defaultValue = "2",
            converter = ByteSizes.CNumberConverter.class,
            description = "Make a volume of this version, 1 or 2 (default: ${DEFAULT-VALUE}).")
    private long formatVersion;

    @Option(
            names = {"-A", "--allow-small-size"},
            description = "Permit devices below 64 GiB.")
    private boolean allowSmall;

    @Option(
            names = {"-f", "--force"},
            description = "Overwrite a device that appears to hold something.")
    private boolean force;

    @Option(
            names = "--open",
            description = "Make an open volume, which the kernel module can mount. Every process that reaches a quorum"
                    + " port can join it and destroy it. See 'scoutfs secure'.")
    private boolean open;

    @Option(order = HelpLayout.RARE, names = "--secure", description = "Make a secure volume, which is the default.")
    private boolean secure;

    private boolean unfinished;

    /** For a restore: see {@link UnfinishedDataDevice}. */
    public static MkfsCommand unfinished() {
        MkfsCommand command = new MkfsCommand();
        command.unfinished = true;
        return command;
    }

    @Override
    public Integer call() throws FsException, IOException {
        if (slotTexts.isEmpty()) {
            throw new ParameterException(
                    commandLine(),
                    "must specify at least one quorum slot with --quorum-slot|-Q",
                    new Advice("a slot is a number, the address of the host that has it, and a port: -Q"
                            + " 0,10.0.0.1,42000"));
        }
        if (open && secure) {
            throw mistake("--open and --secure exclude each other");
        }
        requireSupported(formatVersion);
        List<QuorumSlot> slots = QuorumSlotText.parseAll(commandLine(), slotTexts);
        requireOther(dataPath);
        List<FileDevice> devices;
        try (FileDevice meta = open("meta", metaPath);
                FileDevice data = open("data", dataPath)) {
            devices = List.of(meta, data);
            if (!force) {
                Signatures.checkNoRestore(data);
                Signatures.checkEmpty(meta, err());
                Signatures.checkEmpty(data, err());
            }
            long metaSize = usable("meta", meta, maxMetaSize, VolumeLayout.LARGE_BLOCK_SIZE);
            long dataSize = usable("data", data, maxDataSize, VolumeLayout.SMALL_BLOCK_SIZE);
            MkfsParameters parameters =
                    NewVolume.parameters(metaSize, dataSize, slots, formatVersion, zoneBlocks == null ? 0 : zoneBlocks);
            checkZones(parameters);
            List<String> problems = parameters.problems(true);
            if (!problems.isEmpty()) {
                throw new FsException(Errno.EINVAL, problems.getFirst());
            }
            warnIfSoonFull(metaSize, slots.size());
            PrivateImages.restrict(metaPath);
            PrivateImages.restrict(dataPath);
            for (FileDevice device : devices) {
                FormerEnd.clear(device);
            }
            NewVolume.write(
                    meta,
                    unfinished ? new UnfinishedDataDevice(data) : data,
                    parameters,
                    open ? null : NewSecret.generate());
            // A restore only copies what the lost volume was, and nobody may have chosen that.
            if (open && !unfinished) {
                AcceptanceBlock.write(meta, parameters.fsid());
            }
            new VolumeSummary(out(), "Created scoutfs filesystem:")
                    .devices(metaPath, dataPath)
                    .ids(parameters.fsid(), parameters.uuid())
                    .line("format version:", parameters.formatVersion())
                    .sizes(parameters.totalMetaBlocks(), parameters.totalDataBlocks())
                    .quorum(QuorumSlotText.config(parameters.slots(), 1))
                    .line("secure:", open ? "no" : "yes");
            explainAccess();
        }
        for (FileDevice device : devices) {
            FormerEnd.forgetPartitions(device, err());
        }
        return 0;
    }

    private void explainAccess() {
        String meta = NameText.of(metaPath);
        if (open) {
            out().println("The volume is open: the kernel module can mount it, and every process that reaches a quorum"
                    + " port can join it.");
            out().println("To make it secure, unmount it everywhere and run: scoutfs secure on -F " + meta);
        } else {
            out().println("The volume is secure: it admits only hosts that can read its metadata device.");
            out().println("The kernel module mounts only open volumes. For that, use 'mkfs --open', or unmount"
                    + " everywhere and run: scoutfs secure off -F " + meta);
            SecureCommand.warnIfExposed(metaPath, err());
        }
    }

    private FileDevice open(String role, Path path) throws FsException {
        if (Files.exists(path) && !Files.isRegularFile(path) && !isBlockDevice(path)) {
            throw new FsException(
                    Errno.EINVAL,
                    "path isn't regular or device file '" + NameText.of(path) + "'",
                    new Advice("name a block device or a regular file"));
        }
        try {
            return FileDevice.open(path, Access.READ_WRITE, Sharing.EXCLUSIVE);
        } catch (DeviceException e) {
            if (e.errno() == Errno.ENOENT) {
                throw new FsException(
                        e.errno(),
                        "failed to open " + role + " dev '" + NameText.of(path) + "': " + Failures.text(e.errno()),
                        new Advice("name a device that is there. A regular file has to be made first, such as with"
                                + " 'truncate -s 64G FILE'"));
            }
            throw DeviceErrors.notOpened(role + " dev", path, e);
        }
    }

    private static boolean isBlockDevice(Path path) {
        try {
            int mode = (Integer) Files.getAttribute(path, "unix:mode");
            return (mode & 0170000) == 0060000;
        } catch (IOException e) {
            return false;
        }
    }

    private long usable(String role, BlockDevice device, @Nullable Long limit, long unit) throws FsException {
        long size = device.sizeBytes();
        if (limit != null && limit > size) {
            out().println("Device size limit of %s for %s device is greater than %s available, ignored."
                    .formatted(ByteSizes.human(limit), role, ByteSizes.human(size)));
        } else if (limit != null && limit > 0) {
            out().println("Limiting use of %s %s device to %s"
                    .formatted(ByteSizes.human(size), role, ByteSizes.human(limit)));
            size = limit;
        }
        long rounded = size / unit * unit;
        if (rounded != size) {
            err().println((role.equals("meta") ? "Meta" : "Data") + " dev size " + size + " rounded down to " + rounded
                    + " bytes");
        }
        if (rounded < MkfsParameters.MIN_DEVICE_BYTES) {
            String text = "%s too small for min %s %s device"
                    .formatted(ByteSizes.human(rounded), ByteSizes.human(MkfsParameters.MIN_DEVICE_BYTES), role);
            if (!allowSmall) {
                throw new FsException(
                        Errno.EINVAL,
                        text,
                        new Advice("use a larger device, or permit this one with --allow-small-size (-A), for instance"
                                + " for tests"));
            }
            err().println(text + ", allowing with -A");
        }
        return rounded;
    }

    /** Warns unless the volume stays writable with a mount in each quorum slot, and one more. */
    private void warnIfSoonFull(long metaSize, int slots) {
        int mounts = 0;
        while (mounts <= slots && metaSize > overheadBytes(mounts + 1)) {
            mounts++;
        }
        String needed = ByteSizes.humanSpaced(overheadBytes(mounts + 1));
        if (mounts == 0) {
            err().println("warning: a meta device of up to " + needed
                    + " is all reserve: nothing can be created on this volume (No space left on device); make"
                    + " it again on a larger one");
        } else if (mounts <= slots) {
            err().println("warning: the meta device has room for only " + Counted.of(mounts, "mount")
                    + ": with one more, nothing can be created on this volume (No space left on device); for that, use"
                    + " a meta device of more than "
                    + needed);
        }
    }

    /**
     * Returns the reserve, plus what the server and the mounts have in their lists
     * (spec/engine/server-space.md#the-reserve).
     */
    private static long overheadBytes(int mounts) {
        return (AllocLevels.metaReserve(mounts) + (2L + mounts) * AllocLevels.META_FILL_TARGET)
                * VolumeLayout.LARGE_BLOCK_SIZE;
    }

    private void checkZones(MkfsParameters parameters) throws FsException {
        Long blocks = zoneBlocks;
        if (blocks == null) {
            return;
        }
        long total = parameters.dataSizeBytes() / VolumeLayout.SMALL_BLOCK_SIZE;
        String problem = "";
        if (blocks < VolumeOptions.MIN_DATA_ALLOC_ZONE_BLOCKS) {
            problem = "at least " + VolumeOptions.MIN_DATA_ALLOC_ZONE_BLOCKS + " mount data allocation target blocks";
        } else if (blocks > total) {
            problem = "at most " + total + " total data device blocks";
        } else if (blocks < (total + 1023) / 1024) {
            problem = "greater than " + total / 1024 + " blocks which results in max 1024 zones";
        }
        if (!problem.isEmpty()) {
            throw new FsException(
                    Errno.EINVAL,
                    "setting data_alloc_zone_blocks to '" + Long.toUnsignedString(blocks) + "' failed, must be "
                            + problem);
        }
    }
}

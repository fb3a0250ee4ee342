package org.scoutfs.app.unmounted;

import java.io.IOException;
import java.io.PrintWriter;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.PrivateImages;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.Magic;
import org.scoutfs.format.MkfsParameters.QuorumSlot;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.mount.FormerContents;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change only the super blocks of an unmounted volume. */
public final class SuperBlockCommands {
    private SuperBlockCommands() {}

    @Command(
            name = "change-quorum-config",
            description = "Replace the quorum slots of an unmounted volume.",
            footer = {
                "",
                "The slots given take the place of all former ones. Give one slot, or three or more.",
                "",
                "Example:",
                "  scoutfs change-quorum-config -F -Q 0,10.0.0.1,42000 -Q 1,10.0.0.2,42000 -Q 2,10.0.0.3,42000"
                        + " /dev/vg/meta"
            })
    public static final class QuorumConfigChange extends UnmountedCommand {
        @Option(
                names = {"-Q", "--quorum-slot"},
                required = true,
                paramLabel = "NR,ADDR,PORT",
                description = QuorumSlotText.OPTION)
        private List<String> slotTexts = List.of();

        @Option(
                names = {"-F", "--offline"},
                required = true,
                description = "Confirm that the volume is mounted nowhere. This must be given.")
        @SuppressWarnings("UnusedVariable") // that it is there is all
        private boolean offline;

        @Option(
                names = "--lost-slot",
                paramLabel = "NR",
                description = "Confirm that the last mount of this slot has ended: its host is off, or was rebooted."
                        + " This is needed where the device cannot show it, and may be given more than once.")
        private List<Integer> lost = List.of();

        /** Replaces the slots in the metadata device's super block, which is one write and the last. */
        @Override
        public Integer call() throws FsException, IOException {
            List<QuorumSlot> slots = QuorumSlotText.parseAll(commandLine(), slotTexts);
            try (BlockDevice meta = UnmountedDevices.open("meta", metaPath, Access.READ_WRITE)) {
                SuperBlock now = UnmountedDevices.readMetaSuper(meta);
                for (int slot : lost) {
                    if (slot < 0
                            || slot >= VolumeLayout.QUORUM_SLOTS
                            || now.quorumConfig().slot(slot).family() == InetAddr.FAMILY_NONE) {
                        throw mistake("--lost-slot " + slot
                                + " is no slot of the volume: 'scoutfs status --long' lists them");
                    }
                }
                UnmountedDevices.requireUnused(meta, now, "change the quorum config", Set.copyOf(lost));
                StaleSlots.close(meta, now);
                now.setQuorumConfig(
                        QuorumSlotText.config(slots, now.quorumConfig().version() + 1));
                UnmountedDevices.writeSuper(meta, now);
                new VolumeSummary(out(), "Successfully changed quorum config for scoutfs filesystem:")
                        .metaDevice(metaPath)
                        .ids(now.fsid(), now.uuid())
                        .quorum(now.quorumConfig());
            }
            return 0;
        }
    }

    /**
     * {@code scoutfs change-format-version}: raises the format version of a volume, which only the two super blocks say
     * (spec/format/devices.md#format-versions).
     */
    @Command(
            name = "change-format-version",
            description = "Raise the format version of an unmounted volume. There is no way back.",
            footer = {
                "",
                "Version 2 adds project ids, quota rules, retention and indexed xattrs. Every program that mounts the"
                        + " volume later must know it.",
                "A change that was cut short is finished by running the command again.",
                "",
                "Example:",
                "  scoutfs change-format-version -F -V 2 /dev/vg/meta /dev/vg/data"
            })
    public static final class FormatVersionChange extends UnmountedCommand {
        @Parameters(index = "1", paramLabel = "DATA-DEVICE", description = "Name the volume's data device.")
        @SuppressWarnings("NullAway.Init") // picocli sets it before call
        private Path dataPath;

        @Option(
                names = {"-F", "--offline"},
                required = true,
                description = "Confirm that the volume is mounted nowhere. This must be given.")
        @SuppressWarnings("UnusedVariable") // that it is there is all
        private boolean offline;

        @Option(
                names = {"-V", "--format-version"},
                paramLabel = "VERSION",
                defaultValue = "2",
                converter = ByteSizes.CNumberConverter.class,
                description = "Raise it to this version, 1 or 2 (default: ${DEFAULT-VALUE}).")
        private long formatVersion;

        @Override
        public Integer call() throws FsException, IOException {
            requireSupported(formatVersion);
            try (BlockDevice meta = UnmountedDevices.open("meta", metaPath, Access.READ_WRITE);
                    BlockDevice data = UnmountedDevices.open("data", dataPath, Access.READ_WRITE)) {
                if (apply(meta, data, formatVersion, out())) {
                    SuperBlock now = UnmountedDevices.readSuper("meta", meta);
                    new VolumeSummary(out(), "Successfully updated format version for scoutfs filesystem:", 22)
                            .devices(metaPath, dataPath)
                            .ids(now.fsid(), now.uuid())
                            .line("format version:", now.formatVersion());
                }
            }
            return 0;
        }

        /**
         * Brings both super blocks to {@code version}; stable on return. The data device's goes first. A mount refuses
         * a volume whose devices differ, so that what a crash leaves between the two writes is neither used nor lost:
         * doing it again finishes it.
         *
         * @param out gets the reasons that the reference prints on standard output
         * @return false if nothing was to be done
         * @throws FsException EINVAL for devices that are swapped or of two volumes, EPERM for a lower version, EBUSY
         *     while it may be in use
         */
        static boolean apply(BlockDevice meta, BlockDevice data, long version, PrintWriter out) throws FsException {
            SuperBlock metaSuper = UnmountedDevices.readSuper("meta", meta);
            SuperBlock dataSuper = UnmountedDevices.readSuper("data", data);
            if (metaSuper.formatVersion() == version && dataSuper.formatVersion() == version) {
                out.println("both metadata and data device format version are already " + version + ", nothing to do.");
                return false;
            }
            requirePair(metaSuper, dataSuper, out);
            if (metaSuper.formatVersion() > version || dataSuper.formatVersion() > version) {
                out.println(
                        "Downgrade of Meta Format Version: " + metaSuper.formatVersion() + " and Data Format Version: "
                                + dataSuper.formatVersion() + " to Format Version: " + version + " is not allowed");
                throw new FsException(Errno.EPERM);
            }
            UnmountedDevices.requireUnused(meta, metaSuper, "change the format version");
            dataSuper.setFormatVersion(version);
            UnmountedDevices.writeSuper(data, dataSuper);
            metaSuper.setFormatVersion(version);
            UnmountedDevices.writeSuper(meta, metaSuper);
            return true;
        }

        private static void requirePair(SuperBlock metaSuper, SuperBlock dataSuper, PrintWriter out)
                throws FsException {
            boolean first = !metaSuper.isMetaDevice();
            if (first || dataSuper.isMetaDevice()) {
                String which = first ? "#1 is not a meta" : "#2 is not a data";
                out.println("device argument " + which + " device (swap arguments?)");
                throw new FsException(Errno.EINVAL);
            }
            if (!metaSuper.uuid().equals(dataSuper.uuid()) || metaSuper.fsid() != dataSuper.fsid()) {
                throw new FsException(
                        Errno.EINVAL,
                        "the devices belong to two volumes: uuid is %s on the metadata device, %s on the data device"
                                .formatted(metaSuper.uuid(), dataSuper.uuid()),
                        new Advice("name the two devices of one volume"));
            }
        }
    }

    /**
     * {@code scoutfs prepare-empty-data-device}: a data device takes the place of a volume's, which must hold nothing
     * (spec/format/super-block.md#the-two-copies).
     */
    @Command(
            name = "prepare-empty-data-device",
            description = "Give another data device to an unmounted volume whose files hold no data.",
            footer = {
                "",
                "Do this, for instance, when all contents were released after they were archived. The new device must"
                        + " have room for as many blocks as the old one.",
                "",
                "Examples:",
                "  scoutfs prepare-empty-data-device --check /dev/vg/meta            is the volume empty?",
                "  scoutfs prepare-empty-data-device --check /dev/vg/meta /dev/new   and would this device do?",
                "  scoutfs prepare-empty-data-device /dev/vg/meta /dev/new"
            })
    public static final class EmptyDataDevice extends UnmountedCommand {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "DATA-DEVICE",
                description = "Take this new data device, whose contents are lost. It may be left out with --check.")
        private @Nullable Path dataPath;

        @Option(
                names = {"-c", "--check"},
                description = "Only say whether it could be done, and write nothing.")
        private boolean checkOnly;

        @Option(
                names = {"-f", "--force"},
                description = "Take a new device that appears to hold something.")
        private boolean force;

        @Override
        public Integer call() throws FsException, IOException {
            Path newData = dataPath;
            if (newData == null && !checkOnly) {
                throw mistake("name the new data device, or give --check to look at the volume only");
            }
            if (newData != null) {
                requireOther(newData);
            }
            Access access = checkOnly ? Access.READ_ONLY : Access.READ_WRITE;
            try (BlockDevice meta = UnmountedDevices.open("meta", metaPath, Access.READ_ONLY);
                    BlockDevice data = newData == null ? null : UnmountedDevices.open("data", newData, access)) {
                SuperBlock superBlock = UnmountedDevices.readMetaSuper(meta);
                try {
                    requirePossible(meta, superBlock, data);
                } catch (FsException e) {
                    if (checkOnly) {
                        out().println("Errors were found that must be addressed before a new empty data device could be"
                                + " prepared and used.");
                    }
                    throw e;
                }
                if (checkOnly) {
                    out().println("All checks passed.");
                } else if (newData != null && data != null) {
                    PrivateImages.restrict(newData);
                    write(superBlock, data);
                    new VolumeSummary(out(), "Successfully initialized empty data device for scoutfs filesystem:")
                            .devices(metaPath, newData)
                            .ids(superBlock.fsid(), superBlock.uuid())
                            .line("format version:", superBlock.formatVersion())
                            .sizes(superBlock.totalMetaBlocks(), superBlock.totalDataBlocks());
                }
            }
            return 0;
        }

        /**
         * Looks at the volume, and at the new device if there is one.
         *
         * @throws FsException EBUSY while the volume may be in use, EINVAL if its files hold data or the new device
         *     does not fit or is that of another volume, EPERM if the new device holds something else
         */
        private void requirePossible(BlockDevice meta, SuperBlock superBlock, @Nullable BlockDevice data)
                throws FsException, IOException {
            UnmountedDevices.requireUnused(meta, superBlock, "determine if the data device is empty.");
            List<String> problems = new ArrayList<>();
            long used = UnmountedDevices.usedDataBlocks(meta, superBlock);
            if (used != 0) {
                problems.add("Data block allocator metadata shows "
                        + VolumeSummary.blocks(used, VolumeLayout.SMALL_BLOCK_SIZE)
                        + " data blocks used by files. Release or delete all file data and unmount, then try again.");
            }
            SuperBlock present = null;
            if (data != null) {
                long blocks = data.sizeBytes() / VolumeLayout.SMALL_BLOCK_SIZE;
                long needed = superBlock.totalDataBlocks();
                if (Long.compareUnsigned(blocks, needed) < 0) {
                    problems.add("new data device " + data.name() + " of size " + ByteSizes.human(data.sizeBytes())
                            + " has " + blocks + " 4KiB blocks, it needs at least "
                            + VolumeSummary.blocks(needed, VolumeLayout.SMALL_BLOCK_SIZE) + " blocks.");
                } else {
                    present = present(data);
                    if (present != null && present.isMetaDevice()) {
                        problems.add(data.name() + " is the metadata device of a volume: name another device");
                    }
                }
            }
            if (!problems.isEmpty()) {
                throw Failures.ofLines(Errno.EINVAL, problems, null);
            }
            if (data != null && !force) {
                if (present != null && present.fsid() != superBlock.fsid()) {
                    throw new FsException(
                            Errno.EINVAL,
                            data.name() + " is the data device of another volume, with the fsid "
                                    + Long.toHexString(present.fsid()) + "; use --force to take it");
                }
                Signatures.checkNotForeign(data, err());
            }
        }

        /** The super block that a device has by now; null if there is none. */
        private static @Nullable SuperBlock present(BlockDevice device) throws FsException {
            try {
                MemorySegment block = UnmountedDevices.superBytes(device);
                return BlockHeader.magic(block, 0) == Magic.SUPER ? SuperBlock.read(block, 0) : null;
            } catch (IOException e) {
                throw new FsException(Errno.EIO, "cannot read the new data device: " + e.getMessage(), e);
            }
        }

        /**
         * Writes the super block of the new device, after its former contents were made unfindable; stable on return.
         * Nothing else names the device, so it is the volume's from then on.
         */
        private static void write(SuperBlock superBlock, BlockDevice data) throws FsException {
            try {
                FormerContents.clear(data);
            } catch (IOException e) {
                throw new FsException(Errno.EIO, "cannot clear the new data device: " + e.getMessage(), e);
            }
            UnmountedDevices.writeSuper(data, superBlock.replacementForDataDevice(superBlock.totalDataBlocks()));
        }
    }
}

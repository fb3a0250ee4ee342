package org.scoutfs.app.mounted;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.Failures;
import org.scoutfs.common.ioctl.IoctlErrors;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.mounts.VolumeUsage;
import org.scoutfs.common.output.Columns;
import org.scoutfs.common.output.ListingCommand;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.VolumeDetails.AllocEntry;
import org.scoutfs.vfs.VolumeDetails.StatfsMore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands on what a mounted volume is and has. */
public final class VolumeCommands {
    private VolumeCommands() {}

    @Command(
            name = "df",
            description = "Show how full the metadata and the data device of a mounted volume are.",
            footer = {"", "Example:", "  scoutfs df -h -p /mnt/archive"})
    public static final class Df extends VolumeListing {
        @Option(
                names = {"-h", "--human-readable"},
                description = "Show sizes with units instead of numbers of blocks.")
        private boolean human;

        @Override
        void list(IoctlFile volume, Output out) throws FsException {
            StatfsMore statfs = IoctlErrors.askOrEio("statfs_more returned -1", volume::statfsMore);
            List<AllocEntry> entries = IoctlErrors.askOrEio("alloc_detail returned -1", volume::allocDetail);
            out.row(VolumeUsage.of(statfs, entries).row(human));
        }
    }

    @Command(
            name = "statfs",
            description = "Show the ids and sizes of a mounted volume.",
            footer = {"", "Example:", "  scoutfs statfs -s rid -p /mnt/archive"})
    public static final class Statfs extends VolumeListing {
        @Option(
                names = {"-s", "--single-field"},
                paramLabel = "FIELD",
                description = "Print only the value of this field.")
        private @Nullable String single;

        @Override
        void list(IoctlFile volume, Output out) throws FsException {
            out.row(row(IoctlErrors.ask("ioctl failed", volume::statfsMore)).only(single));
        }

        static NamedValues row(StatfsMore statfs) {
            return new NamedValues(NamedValues.Style.PADDED)
                    .text("fsid", "%016x".formatted(statfs.fsid()))
                    .text("rid", "%016x".formatted(statfs.rid()))
                    .unsigned("committed_seq", statfs.committedSeq())
                    .unsigned("total_meta_blocks", statfs.totalMetaBlocks())
                    .unsigned("total_data_blocks", statfs.totalDataBlocks());
        }
    }

    @Command(
            name = "resize-devices",
            description = {
                "Let a mounted volume use more of its devices, after they were grown.",
                "A size is not less than before and not more than the device. One that is not given stays as it is."
            },
            footer = {"", "Example:", "  scoutfs resize-devices -m 128G -d 10T -p /mnt/archive"})
    public static final class ResizeDevices extends CommandWithHelp implements Callable<Integer> {
        @Option(
                names = {"-m", "--meta-size"},
                paramLabel = "BYTES",
                converter = ByteSizes.CSizeConverter.class,
                description = "Use this much of the metadata device.")
        private @Nullable Long metaSize;

        @Option(
                names = {"-d", "--data-size"},
                paramLabel = "BYTES",
                converter = ByteSizes.CSizeConverter.class,
                description = "Use this much of the data device.")
        private @Nullable Long dataSize;

        @Mixin
        private VolumePath path = new VolumePath();

        @Override
        public Integer call() throws FsException {
            try (IoctlFile file = path.open()) {
                long meta = blocks("metadata", metaSize, VolumeLayout.LARGE_BLOCK_SIZE);
                long data = blocks("data", dataSize, VolumeLayout.SMALL_BLOCK_SIZE);
                IoctlErrors.order(
                        "resize_devices ioctl failed",
                        () -> file.resizeDevices(meta, data),
                        errno -> errno == Errno.EINVAL ? sizes(file) : "");
            }
            return 0;
        }

        private static String sizes(IoctlFile file) throws FsException {
            StatfsMore now = file.statfsMore();
            return "expected a --meta-size of at least %s and a --data-size of at least %s, and none beyond the end of its device"
                    .formatted(
                            now.totalMetaBlocks() * VolumeLayout.LARGE_BLOCK_SIZE,
                            now.totalDataBlocks() * VolumeLayout.SMALL_BLOCK_SIZE);
        }

        /** Whole blocks; says so if that is less. */
        private long blocks(String kind, @Nullable Long size, int block) {
            if (size == null) {
                return 0;
            }
            long blocks = Long.divideUnsigned(size, block);
            if (blocks * block != size) {
                out().println("%s device size %s is not a multiple of %s %s block size, truncating down to %s byte size"
                        .formatted(
                                kind, Long.toUnsignedString(size), block, kind, Long.toUnsignedString(blocks * block)));
            }
            return blocks;
        }
    }

    @Command(
            name = "counters",
            description = "Show the counters of a mount.",
            footer = {"", "Example:", "  scoutfs counters -t /run/scoutfs/f.1a2b3c.r.4d5e6f"})
    public static final class Counters extends ListingCommand {
        @Parameters(
                index = "0",
                paramLabel = "SYSFS-DIR",
                description = "Read the counters of the mount with this control directory, /run/scoutfs/IDENT.")
        @SuppressWarnings("NullAway.Init")
        private Path directory;

        @Option(
                names = {"-t", "--table"},
                description = "Show as many columns as fit the terminal.")
        private boolean table;

        @Override
        protected void list(Output out) throws FsException, IOException {
            SortedMap<String, String> values = read(directory.resolve("counters"));
            List<String> names = List.copyOf(values.keySet());
            NamedValues row = NamedValues.shownAs(
                    Columns.groups(names, List.copyOf(values.values()), table ? Columns.ofTerminal() : 0));
            values.forEach((name, value) -> row.unsigned(name, Long.parseUnsignedLong(value)));
            out.row(row);
        }

        private static SortedMap<String, String> read(Path counters) throws FsException, IOException {
            SortedMap<String, String> values = new TreeMap<>();
            try (DirectoryStream<Path> files = Files.newDirectoryStream(counters)) {
                for (Path file : files) {
                    String text = Files.readString(file);
                    if (!text.matches("\\d{1,20}\n")) {
                        throw new FsException(Errno.EINVAL, "'" + NameText.of(file) + "' does not hold a counter");
                    }
                    values.put(file.getFileName().toString(), text.strip());
                }
            } catch (IOException e) {
                Errno errno = Failures.errno(e);
                throw new FsException(
                        errno,
                        "failed to open sysfs counter dir '" + NameText.of(counters) + "': " + Failures.text(errno),
                        new Advice("SYSFS-DIR must be the control directory of a mount, such as"
                                + " /run/scoutfs/f.1a2b3c.r.4d5e6f"));
            }
            return values;
        }
    }
}

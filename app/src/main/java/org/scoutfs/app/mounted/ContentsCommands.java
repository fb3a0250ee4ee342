package org.scoutfs.app.mounted;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.ioctl.FileCalls;
import org.scoutfs.common.ioctl.IoctlErrors;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.Parts;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.progress.Progress;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.libc.OpenFlags;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands on contents of files: where they are, and what an archive agent does to them
 * (spec/filesystem/archive.md).
 */
public final class ContentsCommands {
    private ContentsCommands() {}

    @Command(
            name = "get-fiemap",
            description = {
                "Show the extents of a file: where in the file, where on the data device, length, flags.",
                "Numbers are blocks of 4 KiB. Flags are O offline, U unwritten, L last."
            },
            footer = {"", "Example:", "  scoutfs get-fiemap -L -b /mnt/archive/file"})
    public static final class GetFiemap extends FileListing {
        private static final int BATCH = 1024;

        @Option(
                names = {"-P", "--physical"},
                description = "Show the place on the data device, not that in the file.")
        private boolean physical;

        @Option(
                names = {"-L", "--logical"},
                description = "Show the place in the file, not that on the data device.")
        private boolean logical;

        @Option(
                names = {"-b", "--byte"},
                description = "Show bytes instead of blocks.")
        private boolean bytes;

        @Override
        void list(IoctlFile file, Output out) throws FsException {
            Form form = new Form(logical || !physical, physical || !logical, bytes ? 1 : VolumeLayout.SMALL_BLOCK_SIZE);
            int[] count = {0};
            Parts.forEach(
                    new long[] {0},
                    from -> IoctlErrors.ask(
                            "get_fiemap ioctl failed",
                            () -> file.extents(from[0], Long.MAX_VALUE - from[0], BATCH),
                            errno -> Refused.noRegularFile("FILE", file)),
                    last -> last.last() ? Parts.END : new long[] {last.logical() + last.length()},
                    extent -> out.row(form.row(count[0]++, extent)));
            out.decoration("extents: " + count[0] + "\n");
        }

        /** @param unit bytes per number shown */
        record Form(boolean logical, boolean physical, int unit) {
            Row row(long number, MappedExtent extent) {
                String text = number + ": offset:" + (logical ? " " + extent.logical() / unit : "")
                        + (physical ? " " + extent.physical() / unit : "")
                        + " length: " + extent.length() / unit
                        + " flags: " + (extent.offline() ? 'O' : '.') + (extent.unwritten() ? 'U' : '.')
                        + (extent.last() ? 'L' : '.') + "\n";
                return NamedValues.shownAs(text)
                        .unsigned("logical", extent.logical())
                        .unsigned("physical", extent.physical())
                        .unsigned("length", extent.length())
                        .flag("offline", extent.offline())
                        .flag("unwritten", extent.unwritten())
                        .flag("last", extent.last());
            }
        }
    }

    /** Contents that an archive has. */
    private static final class Archived {
        @Option(
                names = {"-V", "--data-version"},
                required = true,
                paramLabel = "VERSION",
                converter = ByteSizes.CNumberConverter.class,
                description = "Name the version of the contents that were archived.")
        private long version;

        @Option(
                names = {"-o", "--offset"},
                paramLabel = "BYTES",
                converter = ByteSizes.CSizeConverter.class,
                description = "Begin at this byte of FILE, a multiple of 4 KiB (default: 0).")
        private long offset;

        @Option(
                names = {"-l", "--length"},
                paramLabel = "BYTES",
                converter = ByteSizes.CSizeConverter.class,
                description = "Take this many bytes, a multiple of 4 KiB (default: all).")
        private @Nullable Long length;
    }

    @Command(
            name = "release",
            description = {
                "Free the blocks of contents that an archive has, and leave them offline: a reader waits until they are"
                        + " staged.",
                "This is for other archive managers. With the archive of ScoutFS, use 'scoutfs archive release'."
            },
            footer = {
                "",
                "The command refuses a file that has another version than --data-version. On a volume with stores, it"
                        + " also refuses a file with fewer lasting copies than min-copies. On other volumes it cannot"
                        + " know of copies: contents that you have not copied are lost.",
                "",
                "Example:",
                "  version=$(scoutfs stat -s data_version file)",
                "  cp file /archive/copy && sync /archive/copy && scoutfs release -V $version file"
            })
    public static final class Release extends FileChange {
        @Mixin
        private final Archived part = new Archived();

        @Override
        void change(IoctlFile file) throws FsException {
            int block = VolumeLayout.SMALL_BLOCK_SIZE;
            long size = part.length != null
                    ? part.length
                    : IoctlErrors.ask(
                            "cannot tell the size of '" + path() + "'", file::size, errno -> "FILE is no regular file");
            long bytes = part.length != null ? size : Math.ceilDiv(size, block) * block;
            ReleaseGuard.requireCopy(path(), file, part.version);
            IoctlErrors.order(
                    "release ioctl failed",
                    () -> file.release(part.offset, bytes, part.version),
                    errno -> switch (errno) {
                        case ESTALE -> Refused.version(file, part.version);
                        case EINVAL ->
                            Refused.first(
                                    Refused.misaligned("--offset", part.offset),
                                    Refused.misaligned("--length", bytes),
                                    Refused.noRegularFile("FILE", file));
                        default -> "";
                    });
        }
    }

    @Command(
            name = "stage",
            description = {
                "Bring released contents back from a copy, so that programs that wait for them go on.",
                "The copy is read from its beginning, whatever the offset in the file."
            },
            footer = {"", "Example:", "  scoutfs stage -V $(scoutfs stat -s data_version file) /archive/copy file"})
    public static final class Stage extends CommandWithHelp implements Callable<Integer> {
        private static final int PIECE_BYTES = 1 << 20;

        @Parameters(index = "0", paramLabel = "ARCHIVE", description = "Read the contents from this copy.")
        @SuppressWarnings("NullAway.Init") // picocli sets it before call
        private String archivePath;

        @Parameters(index = "1", paramLabel = "FILE", description = "Bring contents of this file back.")
        @SuppressWarnings("NullAway.Init")
        private String path;

        @Mixin
        private final Archived part = new Archived();

        @Mixin
        private final ProgressOption progressOption = new ProgressOption();

        @Override
        public Integer call() throws FsException {
            try (IoctlFile archive = IoctlFile.open(archivePath, OpenFlags.O_RDONLY);
                    IoctlFile file = IoctlFile.open(path, OpenFlags.O_RDWR);
                    Arena arena = Arena.ofConfined()) {
                long total = part.length == null ? archive.size() : part.length;
                MemorySegment buffer = arena.allocate(PIECE_BYTES, 4096);
                try (Progress progress = progressOption.start(err(), "stage", Progress.Unit.BYTES, total, false)) {
                    long done = 0;
                    while (Long.compareUnsigned(done, total) < 0) {
                        long left = total - done;
                        long bytes = Long.compareUnsigned(left, PIECE_BYTES) < 0 ? left : PIECE_BYTES;
                        fill(archive, done, buffer.asSlice(0, bytes));
                        stage(file, part.offset + done, buffer.asSlice(0, bytes));
                        done += bytes;
                        progress.add(bytes);
                    }
                }
            }
            return 0;
        }

        private static void fill(IoctlFile archive, long from, MemorySegment piece) throws FsException {
            long filled = 0;
            while (filled < piece.byteSize()) {
                MemorySegment rest = piece.asSlice(filled);
                long at = from + filled;
                int count = IoctlErrors.askOrEio("archive read returned -1", () -> archive.read(at, rest));
                if (count == 0) {
                    throw new FsException(
                            Errno.EIO,
                            "archive read returned 0: error the copy ends at byte " + at,
                            new Advice("--length must not be more than ARCHIVE has"));
                }
                filled += count;
            }
        }

        private void stage(IoctlFile file, long at, MemorySegment piece) throws FsException {
            long bytes = piece.byteSize();
            long end = at + bytes;
            int count = IoctlErrors.askOrEio(
                    "stage returned -1, not " + bytes,
                    () -> file.stage(part.version, at, piece),
                    errno -> switch (errno) {
                        case ESTALE -> Refused.version(file, part.version);
                        case EINVAL ->
                            Refused.first(
                                    Refused.misaligned("--offset", part.offset),
                                    Refused.noRegularFile("FILE", file),
                                    Long.compareUnsigned(end, file.size()) > 0
                                            ? "the copy ends at byte " + Long.toUnsignedString(end) + ", the file at "
                                                    + file.size()
                                            : "",
                                    end == file.size() ? "" : Refused.misaligned("--length", end - part.offset));
                        default -> "";
                    });
            if (count != bytes) {
                throw new FsException(Errno.EIO, "stage returned " + count + ", not " + bytes + ": error Success (0)");
            }
        }
    }

    @Command(
            name = "punch-offline",
            description = "Make offline contents a hole, when the archive turns out to have none for that range.",
            footer = {"", "Example:", "  scoutfs punch-offline -V 3 -o 1M -l 64K /mnt/archive/file"})
    public static final class PunchOffline extends FileChange {
        @Option(
                names = {"-V", "--data-version"},
                required = true,
                paramLabel = "VERSION",
                converter = ByteSizes.CNumberConverter.class,
                description = "Name the version of the contents.")
        private long dataVersion;

        @Option(
                names = {"-o", "--offset"},
                required = true,
                paramLabel = "BYTES",
                converter = ByteSizes.CSizeConverter.class,
                description = "Begin at this byte, a multiple of 4 KiB.")
        private long offset;

        @Option(
                names = {"-l", "--length"},
                required = true,
                paramLabel = "BYTES",
                converter = ByteSizes.CSizeConverter.class,
                description = "Make a hole of this size, a multiple of 4 KiB.")
        private long length;

        @Override
        void change(IoctlFile file) throws FsException {
            IoctlErrors.order(
                    "punch_offline ioctl failed",
                    () -> file.punchOffline(offset, length, dataVersion, 0),
                    errno -> switch (errno) {
                        case ESTALE -> Refused.version(file, dataVersion);
                        case EOVERFLOW ->
                            Refused.first(
                                    Refused.misaligned("--offset", offset), Refused.misaligned("--length", length));
                        case EINVAL ->
                            Refused.first(
                                    Refused.noRegularFile("FILE", file),
                                    "not all blocks from --offset on for --length are offline: get-fiemap shows which"
                                            + " are");
                        default -> "";
                    });
        }
    }

    @Command(
            name = "move-blocks",
            description = {
                "Move contents from one file into a hole of another without copying; the source is left with a hole.",
                "Offsets and the length are multiples of 4 KiB, except that the range may end with the source."
            },
            footer = {"", "Example:", "  scoutfs move-blocks -f 0 -l 1M -t 4M part whole"})
    public static final class MoveBlocks extends CommandWithHelp implements Callable<Integer> {
        @Parameters(index = "0", paramLabel = "FROM", description = "Take the blocks from this file.")
        @SuppressWarnings("NullAway.Init") // picocli sets it before call
        private String fromPath;

        @Parameters(index = "1", paramLabel = "TO", description = "Move them into this file.")
        @SuppressWarnings("NullAway.Init")
        private String toPath;

        @Option(
                names = {"-f", "--from-offset"},
                required = true,
                paramLabel = "BYTES",
                converter = ByteSizes.CNumberConverter.class,
                description = "Begin at this byte of FROM.")
        private long fromOffset;

        @Option(
                names = {"-l", "--length"},
                required = true,
                paramLabel = "BYTES",
                converter = ByteSizes.CSizeConverter.class,
                description = "Move this much.")
        private long length;

        @Option(
                names = {"-t", "--to-offset"},
                required = true,
                paramLabel = "BYTES",
                converter = ByteSizes.CSizeConverter.class,
                description = "Put the contents at this byte of TO.")
        private long toOffset;

        @Override
        public Integer call() throws FsException {
            try (IoctlFile from = IoctlFile.open(fromPath, OpenFlags.O_RDWR);
                    IoctlFile to = IoctlFile.open(toPath, OpenFlags.O_RDWR)) {
                IoctlErrors.order(
                        "ioctl failed on '" + toPath + "'",
                        () -> to.moveBlocks(from, fromOffset, length, toOffset, 0, 0),
                        errno -> why(errno, from, to));
            }
            return 0;
        }

        private String why(Errno errno, IoctlFile from, IoctlFile to) throws FsException {
            return switch (errno) {
                case EXDEV -> "FROM and TO are not on one volume";
                case ENODATA -> "one of the files has offline blocks: stage them first";
                case EINVAL ->
                    Refused.first(
                            FileCalls.stat(from).ino() == FileCalls.stat(to).ino() ? "FROM and TO are one file" : "",
                            Refused.noRegularFile("FROM", from),
                            Refused.noRegularFile("TO", to),
                            Refused.misaligned("--from-offset", fromOffset),
                            Refused.misaligned("--to-offset", toOffset),
                            fromOffset + length == from.size() ? "" : Refused.misaligned("--length", length),
                            "TO has blocks from --to-offset on: only a hole can get them");
                default -> "";
            };
        }
    }
}

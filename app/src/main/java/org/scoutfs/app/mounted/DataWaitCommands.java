package org.scoutfs.app.mounted;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.ioctl.IoctlErrors;
import org.scoutfs.common.ioctl.IoctlFile;
import org.scoutfs.common.ioctl.Parts;
import org.scoutfs.common.ioctl.VolumePath;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.BadValue;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands on programs that wait for offline contents. */
public final class DataWaitCommands {
    private DataWaitCommands() {}

    @Command(
            name = "data-waiting",
            description = "List which files have tasks of this mount waiting for offline contents, after a place.",
            footer = {"", "Example:", "  scoutfs data-waiting -I 0 -B 0 -p /mnt/archive      all of them"})
    public static final class Waits extends VolumeListing {
        private static final int BATCH = 1024;

        @Option(
                names = {"-I", "--inode"},
                required = true,
                paramLabel = "INO",
                converter = ByteSizes.CNumberConverter.class,
                description = "Begin after a place in this inode.")
        private long ino;

        @Option(
                names = {"-B", "--block"},
                required = true,
                paramLabel = "BLOCK",
                converter = ByteSizes.CNumberConverter.class,
                description = "Begin after this 4 KiB block of the inode.")
        private long block;

        @Override
        void list(IoctlFile volume, Output out) throws FsException {
            Parts.forEach(
                    new long[] {ino, block},
                    after -> IoctlErrors.ask(
                            "waiting ioctl failed", () -> volume.dataWaiting(after[0], after[1], BATCH)),
                    last -> new long[] {last.ino(), last.block()},
                    waiting -> out.row(row(waiting)));
        }

        static Row row(Waiting waiting) {
            return new NamedValues("ino %s iblock %s ops %s\n")
                    .unsigned("ino", waiting.ino())
                    .unsigned("iblock", waiting.block())
                    .texts("ops", WaitOps.names(waiting.ops()));
        }
    }

    @Command(
            name = "data-wait-err",
            description = "End waits for offline contents with an error, when the archive cannot give them.",
            footer = {
                "",
                "Example:",
                "  scoutfs data-wait-err -I 11325 -V 8 -F 0 -C 4096 -O read -E -5      readers hear EIO"
            })
    public static final class EndWaits extends CommandWithHelp implements Callable<Integer> {
        @Option(
                names = {"-I", "--inode"},
                required = true,
                paramLabel = "INO",
                converter = ByteSizes.CNumberConverter.class,
                description = "End waits for contents of this inode.")
        private long ino;

        @Option(
                names = {"-V", "--version"},
                required = true,
                paramLabel = "VERSION",
                converter = ByteSizes.CNumberConverter.class,
                description = "Accept a version of the contents, and ignore it.")
        private long dataVersion;

        @Option(
                names = {"-F", "--offset"},
                required = true,
                paramLabel = "BYTES",
                converter = ByteSizes.CSizeConverter.class,
                description = "Begin at this byte.")
        private long offset;

        @Option(
                names = {"-C", "--count"},
                required = true,
                paramLabel = "BYTES",
                converter = ByteSizes.CNumberConverter.class,
                description = "End waits for this many bytes.")
        private long count;

        @Option(
                names = {"-O", "--op"},
                required = true,
                paramLabel = "read|write|change_size",
                converter = WaitOps.Converter.class,
                description = "End waits of this operation.")
        private int op;

        @Option(
                names = {"-E", "--err"},
                required = true,
                paramLabel = "ERRNO",
                converter = ErrnoConverter.class,
                description = "Give this error, -4095 to -1.")
        private long error;

        @Mixin
        private VolumePath path = new VolumePath();

        static final class ErrnoConverter extends ByteSizes.CNumberConverter {
            ErrnoConverter() {
                super(
                        "a negative errno such as -5 for EIO",
                        value -> value >= -4095 && value < 0,
                        "invalid error '%s', must be between -4095 and -1");
            }
        }

        @Override
        public Integer call() throws FsException {
            try (IoctlFile file = path.open()) {
                int waiters = IoctlErrors.askOrEio(
                        "data_wait_err returned -1",
                        () -> file.dataWaitErr(ino, dataVersion, offset, count, op, error),
                        errno -> errno == Errno.ESTALE
                                ? "--inode " + Long.toUnsignedString(ino)
                                        + " is not in use on this mount: nobody waits for it here"
                                : "");
                out().println("data_wait_err found " + waiters + " waiters.");
            }
            return 0;
        }
    }

    /** The names of operations that wait for offline contents. */
    static final class WaitOps {
        private static final List<String> NAMES = List.of("read", "write", "change_size");
        private static final List<Integer> BITS =
                List.of(ArchiveFiles.WAIT_READ, ArchiveFiles.WAIT_WRITE, ArchiveFiles.WAIT_CHANGE_SIZE);

        private WaitOps() {}

        static List<String> names(int ops) {
            return IntStream.range(0, NAMES.size())
                    .filter(i -> (ops & BITS.get(i)) != 0)
                    .mapToObj(NAMES::get)
                    .toList();
        }

        /** The bit of one name. */
        static final class Converter implements ITypeConverter<Integer> {
            @Override
            public Integer convert(String text) {
                int at = NAMES.indexOf(PastedText.strip(text).toLowerCase(Locale.ROOT));
                if (at < 0) {
                    throw new BadValue("invalid data wait op: '" + text + "'", "read, write or change_size");
                }
                return BITS.get(at);
            }
        }
    }
}

package org.scoutfs.app.print;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.command.CommandWithHelp;
import org.scoutfs.common.command.DeviceErrors;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.progress.Progress;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.DeviceException;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.Magic;
import org.scoutfs.format.VolumeLayout;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs print}. */
@Command(
        name = "print",
        description = "Print all metadata structures of a volume, as they are on the device.",
        footer = {
            "",
            "Examples:",
            "  scoutfs print /dev/vg/meta | less",
            "  scoutfs print -S meta.img        only the parts that are small on a large volume"
        })
public final class PrintCommand extends CommandWithHelp implements Callable<Integer> {
    @Parameters(paramLabel = "META-DEVICE", description = "Name the metadata device, or a file with its contents.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private Path device;

    @Option(
            names = {"-S", "--skip-likely-huge"},
            description = "Leave out free extents, srch blocks and the fs tree.")
    private boolean skipLikelyHuge;

    @Option(
            names = "--json",
            description = "Print one JSON object for each block instead, with its title and the lines below it.")
    private boolean json;

    @Mixin
    private ProgressOption progressOption = new ProgressOption();

    @Override
    public Integer call() throws FsException, IOException {
        try (BlockDevice meta = open();
                Progress progress = progressOption.start(err(), "print", Progress.Unit.BYTES, 0, true);
                OutputStream out = progress.counting(output())) {
            checkMagic(meta);
            if (!VolumePrinter.print(meta, out, skipLikelyHuge)) {
                throw new FsException(
                        Errno.EINVAL,
                        "**** Printing from data device is not allowed ****",
                        new Advice("name the metadata device of the volume"));
            }
        }
        return 0;
    }

    private OutputStream output() {
        return json
                ? new BlockRows(Output.json(out()))
                : new BufferedOutputStream(new FileOutputStream(FileDescriptor.out), 1 << 16);
    }

    private BlockDevice open() throws FsException {
        try {
            return FileDevice.open(device, Access.READ_ONLY, Sharing.SHARED);
        } catch (DeviceException e) {
            if (e.errno() == Errno.EINVAL) {
                throw new FsException(e.errno(), String.valueOf(e.getMessage()), e);
            }
            throw DeviceErrors.notOpened("", device, e);
        }
    }

    /** Anything else may be damaged and is printed as it is. */
    private static void checkMagic(BlockDevice meta) throws FsException, IOException {
        if (meta.sizeBytes() < VolumeLayout.SUPER_OFFSET + VolumeLayout.SMALL_BLOCK_SIZE) {
            throw new FsException(
                    Errno.EINVAL,
                    "'" + meta.name() + "' has only " + meta.sizeBytes()
                            + " bytes: no scoutfs volume; name the metadata device of one");
        }
        int magic = BlockHeader.magic(new BtreePrinter.BlockReader(meta).small(VolumeLayout.SUPER_BLKNO), 0);
        if (magic != Magic.SUPER) {
            throw new FsException(
                    Errno.EINVAL,
                    "'%s' is not a scoutfs device, name the metadata device of one: super block magic is 0x%08x, expected 0x%08x"
                            .formatted(meta.name(), magic, Magic.SUPER));
        }
    }
}

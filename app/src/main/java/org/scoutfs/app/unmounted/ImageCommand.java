package org.scoutfs.app.unmounted;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.scoutfs.common.command.Advice;
import org.scoutfs.common.progress.ProgressOption;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.device.Access;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.device.PrivateImages;
import org.scoutfs.device.Sharing;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.image.MetadataImage;
import org.scoutfs.libc.NameText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code scoutfs image}. */
@Command(
        name = "image",
        description = "Copy the metadata of an unmounted volume into a sparse file, for support and tests.",
        footer = {
            "",
            "The copy has no contents of files. 'scoutfs print FILE', 'scoutfs check FILE' and 'scoutfs repair FILE'"
                    + " work on it. The copy of a secure volume gets a secret of its own.",
            "With --obscure, names of files and attributes become others of the same length and hash, and values of"
                + " attributes and targets of symbolic links are overwritten. Names of less than 10 bytes stay: their"
                + " hash tells them anyway. So do all numbers: owners, sizes, times, addresses of mounts. Search files"
                + " and damaged blocks are left out.",
            "",
            "Examples:",
            "  scoutfs image /dev/vg/meta meta.img",
            "  scoutfs image --obscure /dev/vg/meta meta.img && tar -cSzf meta.tar.gz meta.img"
        })
public final class ImageCommand extends UnmountedCommand {
    @Parameters(index = "1", paramLabel = "FILE", description = "Write the copy into this file, which must not exist.")
    @SuppressWarnings("NullAway.Init") // picocli sets it before call
    private Path file;

    @Option(names = "--obscure", description = "Do not pass on names, values of attributes and targets of links.")
    private boolean obscured;

    @Option(
            names = {"-F", "--offline"},
            description = "Confirm that the volume is mounted nowhere, although mounts that crashed make it look so.")
    private boolean offline;

    @Mixin
    private final ProgressOption progressOption = new ProgressOption();

    @Override
    public Integer call() throws FsException, IOException {
        try (BlockDevice meta = UnmountedDevices.open("meta", metaPath, Access.READ_ONLY);
                Host host = Host.system()) {
            if (!offline) {
                UnmountedDevices.requireUnused(meta, "be copied");
            }
            create(meta.sizeBytes());
            // Also if the command is killed: a part of a copy is of no use.
            Thread removal = new Thread(this::remove, "remove-image");
            Runtime.getRuntime().addShutdownHook(removal);
            boolean whole = false;
            try {
                copy(host, meta);
                whole = true;
            } finally {
                if (Runtime.getRuntime().removeShutdownHook(removal) && !whole) {
                    remove();
                }
            }
        }
        return 0;
    }

    private void create(long bytes) throws IOException, FsException {
        try {
            PrivateImages.create(file).close();
        } catch (FileAlreadyExistsException e) {
            throw new FsException(
                    Errno.EEXIST,
                    "'" + NameText.of(file) + "' exists already",
                    new Advice("name a new file, or remove this one"));
        }
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(bytes);
        }
    }

    private void copy(Host host, BlockDevice meta) throws IOException {
        try (BlockDevice copy = FileDevice.open(file, Access.READ_WRITE, Sharing.EXCLUSIVE);
                CheckCommands.ReadingProgress progress =
                        new CheckCommands.ReadingProgress(err(), progressOption, "image", "reading again")) {
            MetadataImage image = new MetadataImage(host, meta, copy, progress);
            image.copy(obscured);
            out().printf(
                            "%s: %s of metadata%s%n",
                            NameText.of(file),
                            ByteSizes.humanSpaced(image.copiedBlocks() * VolumeLayout.LARGE_BLOCK_SIZE),
                            image.leftOutBlocks() == 0 ? "" : ", " + image.leftOutBlocks() + " blocks left out");
        }
    }

    private void remove() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            err().println("scoutfs: cannot remove '" + NameText.of(file) + "': " + e.getMessage());
        }
    }
}

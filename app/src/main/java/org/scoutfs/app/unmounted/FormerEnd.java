package org.scoutfs.app.unmounted;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.FileDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.OpenFlags;

/**
 * What outlives the former contents of a device although {@link org.scoutfs.mount.FormerContents} has cleared their
 * marks: the bytes after the last whole block, where partition tables and controllers have a copy, and the partitions
 * that the kernel still shows.
 */
final class FormerEnd {
    private static final Path DEVICES = Path.of("/sys/dev/block");
    private static final CFunction IOCTL = CFunction.ofInt("ioctl");
    private static final long BLKRRPART = 0x125f;

    private FormerEnd() {}

    /** @param device which this process has for itself */
    static void clear(FileDevice device) throws IOException {
        long size = device.sizeBytes();
        int rest = (int) (size % BlockDevice.ALIGNMENT);
        if (rest > 0) {
            try (FileChannel channel = FileChannel.open(NameText.path(device.name()), StandardOpenOption.WRITE)) {
                ByteBuffer zeros = ByteBuffer.allocate(rest);
                while (zeros.hasRemaining()) {
                    channel.write(zeros, size - zeros.remaining());
                }
                channel.force(false);
            }
        }
    }

    /**
     * Has the kernel look for partitions again, if it shows any.
     *
     * @param device closed by now: the kernel wants it for itself
     * @param err is told if they stay
     */
    static void forgetPartitions(FileDevice device, PrintWriter err) {
        if (!device.isBlockSpecial()
                || !hasPartitions(DEVICES.resolve(device.deviceNumber().toString()))) {
            return;
        }
        int fd = Descriptors.open(device.name(), OpenFlags.O_RDONLY | OpenFlags.O_CLOEXEC);
        int result = fd;
        if (fd >= 0) {
            result = (int) IOCTL.call(fd, BLKRRPART, 0);
            Descriptors.close(fd);
        }
        if (result < 0) {
            err.println(device.name() + ": the kernel still shows its former partitions ("
                    + Errno.of(-result).text() + "); do not use them, and run 'blockdev --rereadpt " + device.name()
                    + "'");
        }
    }

    private static boolean hasPartitions(Path device) {
        try (Stream<Path> entries = Files.list(device)) {
            return entries.anyMatch(entry -> Files.exists(entry.resolve("partition")));
        } catch (IOException | UncheckedIOException e) {
            return false;
        }
    }
}

package org.scoutfs.tape.scsi;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.scoutfs.libc.OpenFlags.O_CLOEXEC;
import static org.scoutfs.libc.OpenFlags.O_EXCL;
import static org.scoutfs.libc.OpenFlags.O_NONBLOCK;
import static org.scoutfs.libc.OpenFlags.O_RDONLY;
import static org.scoutfs.libc.OpenFlags.O_RDWR;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.CFunction;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.libc.ShownText;

/**
 * A device of Linux's sg driver. While it is open, no other process on this host can open it.
 *
 * <p>Requests have the format of the ioctl SG_IO, but are made in two steps: write(2) sends one, and read(2) waits for
 * it. The ioctl itself is restarted after a signal, even after SIGSTOP and SIGCONT, and then sends its command a second
 * time: a block would be written twice, or a file skipped. A restarted read just continues to wait.
 */
public final class SgDevice implements ScsiDevice {
    private static final CFunction IOCTL = CFunction.ofInt("ioctl");
    private static final CFunction FCNTL = CFunction.ofInt("fcntl");
    private static final CFunction READ = CFunction.ofLong("read");
    private static final CFunction WRITE = CFunction.ofLong("write");

    private static final int SG_GET_RESERVED_SIZE = 0x2272;
    private static final int SG_SET_RESERVED_SIZE = 0x2275;
    private static final int F_SETFL = 4;
    private static final int SG_MAJOR = 21;
    private static final int S_IFMT = 0170000;
    private static final int S_IFCHR = 0020000;
    private static final int CLOSED = -1;

    /** The transfer size that is requested from the driver: the longest block that LTO allows. */
    private static final int WANTED_TRANSFER_BYTES = 8 << 20;

    private final String name;
    private final SgHeader header = new SgHeader();
    private MemorySegment copy = MemorySegment.NULL;
    private int fd;
    private int tapeFd = CLOSED;
    private int maxTransferBytes;

    private SgDevice(String name, int fd) {
        this.name = name;
        this.fd = fd;
    }

    /**
     * Opens a device exclusively. Sends no command, and does not wait for another user.
     *
     * @throws FsException with EBUSY if the device is in use
     */
    public static SgDevice open(Path path) throws FsException, IOException {
        String name = ShownText.of(NameText.of(path));
        // Checked before opening, because merely closing /dev/st0 rewinds its tape.
        requireSg(path, name);
        SgDevice device = new SgDevice(name, openNode(path, O_RDWR | O_EXCL));
        try {
            // Checked again, because a request written to any other kind of file would be stored in it.
            requireSg(ProcessFiles.descriptor(device.fd), name);
            device.prepare();
            return device;
        } catch (FsException | IOException | RuntimeException e) {
            device.close();
            throw e;
        }
    }

    /**
     * Opens a device like {@link #open}, for moving a tape. The st driver ignores that an sg device is open, but allows
     * only one user, so the drive's st device is kept open too. Opening it may consume a unit attention.
     */
    public static SgDevice openDrive(Path path) throws FsException, IOException {
        SgDevice device = open(path);
        try {
            Optional<Path> tape = SgNodes.tapeNodeOf(minor(path));
            if (tape.isPresent()) {
                device.hold(tape.get());
            }
            return device;
        } catch (FsException | IOException | RuntimeException e) {
            device.close();
            throw e;
        }
    }

    /**
     * Keeps the drive's st device open, and ignores EIO. The st driver returns that for a drive that is reserved or has
     * a bad cartridge, but the drive is still needed to unload the cartridge.
     */
    private void hold(Path tapeNode) throws FsException {
        try {
            tapeFd = openNode(tapeNode, O_RDONLY);
        } catch (FsException e) {
            if (e.errno() != Errno.EIO) {
                throw e;
            }
        }
    }

    private static void requireSg(Path path, String name) throws FsException, IOException {
        if (!Files.exists(path)) {
            throw new FsException(Errno.ENOENT, "'" + name + "' does not exist; 'scoutfs tape status' lists devices");
        }
        int type = (int) Files.getAttribute(path, "unix:mode") & S_IFMT;
        if (type != S_IFCHR || ((long) Files.getAttribute(path, "unix:rdev") >> 8 & 0xfff) != SG_MAJOR) {
            throw new FsException(
                    Errno.ENOTTY,
                    "'" + name + "' is not a SCSI generic device (/dev/sgN); 'scoutfs tape status' lists them");
        }
    }

    private static long minor(Path path) throws IOException {
        long device = (long) Files.getAttribute(path, "unix:rdev");
        return device & 0xff | device >> 12 & 0xfff00;
    }

    private static int openNode(Path path, int flags) throws FsException {
        int fd = Descriptors.open(NameText.of(path), flags | O_NONBLOCK | O_CLOEXEC);
        if (fd >= 0) {
            return fd;
        }
        Errno errno = Errno.of(-fd);
        String advice = switch (errno) {
            case EBUSY -> "; " + ScsiBus.IN_USE;
            case EACCES, EPERM -> "; run as root";
            default -> "";
        };
        throw new FsException(errno, "cannot open '" + ShownText.of(NameText.of(path)) + "': " + errno.text() + advice);
    }

    /**
     * Makes the device blocking, and finds the maximum transfer size: the driver reserves only as large a buffer as the
     * adapter can transfer at once.
     */
    private void prepare() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment size = arena.allocateFrom(JAVA_INT, WANTED_TRANSFER_BYTES);
            check(FCNTL.call(fd, F_SETFL, 0), name + ": fcntl");
            check(IOCTL.call(fd, SG_SET_RESERVED_SIZE, size.address()), name + ": reserving a buffer");
            check(IOCTL.call(fd, SG_GET_RESERVED_SIZE, size.address()), name + ": reserving a buffer");
            maxTransferBytes = size.get(JAVA_INT, 0);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public int maxTransferBytes() {
        return maxTransferBytes;
    }

    @Override
    public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout) throws IOException {
        if (fd == CLOSED) {
            throw new IOException("the device is closed");
        }
        MemorySegment memory = data.isNative() ? data : nativeCopy(data, direction);
        header.prepare(cdb, direction, memory, timeout);
        try {
            check(WRITE.transfer(fd, header.memory, SgHeader.BYTES, 0), "sending");
            awaitAnswer();
        } finally {
            Reference.reachabilityFence(memory);
        }
        Result result = header.result();
        if (!data.isNative() && direction == Direction.FROM_DEVICE) {
            MemorySegment.copy(memory, 0, data, 0, result.transferredBytes());
        }
        return result;
    }

    private void awaitAnswer() throws IOException {
        long result;
        do {
            result = READ.transfer(fd, header.memory, SgHeader.BYTES, 0);
        } while (result == -Errno.EINTR.number());
        if (result < 0) {
            // Closes the device, because this command's answer would otherwise be taken for the answer to the next one.
            close();
        }
        check(result, "waiting for the answer");
    }

    private MemorySegment nativeCopy(MemorySegment data, Direction direction) {
        if (copy.byteSize() < data.byteSize()) {
            copy = Arena.ofAuto().allocate(data.byteSize());
        }
        MemorySegment memory = copy.asSlice(0, data.byteSize());
        return direction == Direction.TO_DEVICE ? memory.copyFrom(data) : memory;
    }

    private static void check(long result, String what) throws IOException {
        if (result < 0) {
            throw new IOException(what + ": " + Errno.of((int) -result).text());
        }
    }

    @Override
    public void close() {
        for (int open : new int[] {tapeFd, fd}) {
            if (open != CLOSED) {
                Descriptors.close(open);
            }
        }
        tapeFd = CLOSED;
        fd = CLOSED;
    }
}

package org.scoutfs.catalog;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;

/**
 * A temporary file for data that does not fit into memory. It is unlinked at once, so it disappears when this process
 * ends.
 */
public final class TemporaryFile implements AutoCloseable {
    /** The environment variable that names another directory. */
    private static final String VARIABLE = "SCOUTFS_TMPDIR";
    /** The preferred directory, which has room for large files. {@code /tmp} is often in memory. */
    private static final Path LARGE = Path.of("/var/tmp");

    private final Path folder;
    private final FileChannel channel;

    public TemporaryFile() throws IOException {
        folder = folder();
        Path file = Files.createTempFile(folder, "scoutfs-catalog", null);
        channel = FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }

    private static Path folder() {
        String named = System.getenv(VARIABLE);
        if (named != null && !named.isEmpty()) {
            return NameText.path(named);
        }
        return Files.isWritable(LARGE) ? LARGE : Path.of(System.getProperty("java.io.tmpdir"));
    }

    /**
     * Checks that the directory for temporary files has room for a job, so that the job does not fail hours later.
     *
     * @param job names it in the message
     */
    public static void requireRoom(long bytes, String job) throws FsException {
        Path folder = folder();

        long free;
        try {
            free = Files.getFileStore(folder).getUsableSpace();
        } catch (IOException e) {
            if (Files.isDirectory(folder)) {
                // Its file system is not in the table of mounts, as in a chroot.
                return;
            }
            throw new FsException(
                    Errno.ENOENT,
                    "there is no directory " + NameText.of(folder)
                            + " for temporary files: make it, or name another one in " + VARIABLE,
                    e);
        }
        if (free < bytes) {
            throw new FsException(
                    Errno.ENOSPC,
                    job + " needs about " + Math.ceilDiv(bytes, 1 << 20) + " MiB for temporary files, and "
                            + NameText.of(folder) + " has " + (free >> 20)
                            + " MiB free: make room there, or name another directory in " + VARIABLE);
        }
    }

    public String name() {
        return "a temporary file in " + NameText.of(folder);
    }

    /** Appends the remaining bytes of the buffer to the file. */
    public void write(ByteBuffer bytes) throws IOException {
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        } catch (IOException e) {
            throw new IOException(
                    "cannot write to " + name() + " (" + VARIABLE + " can name another directory): " + Reason.of(e), e);
        }
    }

    /** Fills the buffer with the bytes from an offset on. */
    public void read(long position, ByteBuffer to) throws IOException {
        long at = position;
        while (to.hasRemaining()) {
            int count = channel.read(to, at);
            if (count < 0) {
                throw new EOFException(name() + " ends at " + at);
            }
            at += count;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}

package org.scoutfs.archive.catalog;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;

/**
 * A temporary file for data that does not fit into memory. It is unlinked at once, so it disappears when this process
 * ends.
 */
public final class TemporaryFile implements SegmentBytes, AutoCloseable {
    /** The preferred directory, which has room for large files. {@code /tmp} is often in memory. */
    private static final Path LARGE = Path.of("/var/tmp");

    private final Path folder;
    private final FileChannel channel;

    public TemporaryFile() throws IOException {
        folder = Files.isWritable(LARGE) ? LARGE : Path.of(System.getProperty("java.io.tmpdir"));
        Path file = Files.createTempFile(folder, "scoutfs-catalog", null);
        channel = FileChannel.open(
                file, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
    }

    FileChannel channel() {
        return channel;
    }

    @Override
    public String name() {
        return "a temporary file in " + NameText.of(folder);
    }

    @Override
    public String remedy() {
        return "its disk may be broken";
    }

    /** Appends the remaining bytes of the buffer to the file. */
    public void write(ByteBuffer bytes) throws IOException {
        try {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        } catch (IOException e) {
            throw new IOException(
                    "cannot write to " + name() + ", which needs space for a large catalog: " + Reason.of(e), e);
        }
    }

    @Override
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

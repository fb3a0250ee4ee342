package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Writes one age file from its beginning to its end. It writes nothing if it gets no bytes. Not thread-safe. */
public final class AgeWriter {
    private final AgeKey key;
    private final String subject;
    private final Sink sink;
    private final ByteBuffer plain = ByteBuffer.allocate(AgeChunks.PLAIN_BYTES);
    private final byte[] stored = new byte[AgeChunks.STORED_BYTES];
    private @Nullable AgeChunks chunks;
    private long chunk;

    /** Receives the bytes of the file in order. */
    @FunctionalInterface
    public interface Sink {
        void write(ByteBuffer bytes) throws IOException;
    }

    /** @param subject see {@link AgeKey#begin} */
    public AgeWriter(AgeKey key, String subject, Sink sink) {
        this.key = key;
        this.subject = subject;
        this.sink = sink;
    }

    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            // Only further bytes show that a full chunk is not the last.
            if (!plain.hasRemaining()) {
                writeChunk(false);
            }
            int count = Math.min(bytes.remaining(), plain.remaining());
            bytes.get(plain.array(), plain.position(), count);
            plain.position(plain.position() + count);
        }
    }

    public void finish() throws IOException {
        if (plain.position() > 0) {
            writeChunk(true);
        }
    }

    private void writeChunk(boolean last) throws IOException {
        if (chunks == null) {
            ByteBuffer header = ByteBuffer.allocate(AgeKey.HEADER_BYTES);
            chunks = key.begin(subject, header);
            sink.write(header.flip());
        }
        sink.write(ByteBuffer.wrap(stored, 0, chunks.encrypt(chunk++, last, plain.array(), plain.position(), stored)));
        plain.clear();
    }
}

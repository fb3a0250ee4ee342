package org.scoutfs.archive.backend.s3;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * The bytes that a request sends.
 *
 * @param buffers each has bytes from the start of its array up to its position
 */
record Body(List<ByteBuffer> buffers) {
    static Body of(byte[] bytes) {
        return new Body(List.of(ByteBuffer.wrap(bytes).position(bytes.length)));
    }

    int length() {
        return buffers.stream().mapToInt(ByteBuffer::position).sum();
    }

    void forEach(Consumer<ByteBuffer> reader) {
        buffers.forEach(buffer -> reader.accept(buffer.duplicate().flip()));
    }

    /** Wraps the bytes for Amazon's library, without copying them. */
    RequestBody forRequest() {
        return RequestBody.fromContentProvider(this::open, length(), "application/octet-stream");
    }

    private InputStream open() {
        return new SequenceInputStream(Collections.enumeration(buffers.stream()
                .map(buffer -> new ByteArrayInputStream(buffer.array(), buffer.arrayOffset(), buffer.position()))
                .toList()));
    }
}

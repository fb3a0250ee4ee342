package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The destination to which the bytes of one object are written. Closing it before {@link #finish} discards the object.
 * Not thread-safe.
 */
interface ObjectTarget extends AutoCloseable {
    /** Writes bytes at an offset. Offsets must ascend, and skipped ranges read as zeros. */
    void write(ByteBuffer bytes, long position) throws IOException;

    /**
     * Makes the complete object durable, and returns its location.
     *
     * @param table the table with which the object ends, which was already written
     */
    CopyLocation finish(ObjectName name, byte[] table) throws IOException;

    @Override
    void close() throws IOException;
}

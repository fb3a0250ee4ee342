package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Takes the bytes of one object. One thread. Closing it before {@link #finish} leaves nothing behind. */
interface ObjectTarget extends AutoCloseable {
    /** Positions ascend; what is left out is zero. */
    void write(ByteBuffer bytes, long position) throws IOException;

    /** The object is complete, and ends with this table: makes it durable. */
    CopyLocation finish(ObjectName name, byte[] table) throws IOException;

    @Override
    void close() throws IOException;
}

package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The bytes of one object while it is read. One thread, but those in a directory or a bucket also take reads of several
 * threads once the end has been read.
 */
public interface ObjectBytes extends AutoCloseable {
    /** For messages. */
    String where();

    long size() throws IOException;

    /** Fills the buffer. @return false if the object ends before */
    boolean read(ByteBuffer to, long position) throws IOException;

    /** @throws UnloadedException if reads of the contents would */
    default void requireLoaded() throws IOException {}

    @Override
    void close() throws IOException;
}

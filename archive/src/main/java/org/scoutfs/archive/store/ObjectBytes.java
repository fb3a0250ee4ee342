package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Read access to the bytes of one object. Not thread-safe, except that objects in a directory or a bucket allow
 * concurrent reads once their end has been read.
 */
public interface ObjectBytes extends AutoCloseable {
    /** Returns where the object is, for messages. */
    String where();

    long size() throws IOException;

    /**
     * Fills the buffer with the bytes from an offset on.
     *
     * @return false if the object ends before the buffer is full
     */
    boolean read(ByteBuffer to, long position) throws IOException;

    /** Returns whether all bytes were fetched already, so that a read costs nothing. */
    default boolean isInMemory() {
        return false;
    }

    /**
     * Checks that the contents can be read now.
     *
     * @throws UnloadedException if they are on a medium that is not in a drive
     */
    default void requireLoaded() throws IOException {}

    @Override
    void close() throws IOException;
}

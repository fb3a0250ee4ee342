package org.scoutfs.archive.store;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Wraps the bytes of an object, and passes each read failure through {@link ArchiveStore#classify}. */
record CheckedBytes(ObjectBytes bytes, ArchiveStore store) implements ObjectBytes {
    @Override
    public String where() {
        return bytes.where();
    }

    @Override
    public long size() throws IOException {
        try {
            return bytes.size();
        } catch (IOException e) {
            throw store.classify(where(), e);
        }
    }

    @Override
    public boolean read(ByteBuffer to, long position) throws IOException {
        try {
            return bytes.read(to, position);
        } catch (IOException e) {
            throw store.classify(where(), e);
        }
    }

    @Override
    public boolean isInMemory() {
        return bytes.isInMemory();
    }

    @Override
    public void requireLoaded() throws IOException {
        bytes.requireLoaded();
    }

    @Override
    public void close() throws IOException {
        bytes.close();
    }
}

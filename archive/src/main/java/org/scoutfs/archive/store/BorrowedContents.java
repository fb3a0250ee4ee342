package org.scoutfs.archive.store;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.transfer.MemoryBudget;

/**
 * The verified contents of small files, in the buffers into which they were read. They are valid until {@link #close},
 * after which other transfers use those buffers. Not thread-safe.
 */
public final class BorrowedContents implements AutoCloseable {
    private final Map<CopyLocation, MemorySegment> contents = new LinkedHashMap<>();
    private final List<byte[]> buffers = new ArrayList<>();

    /** Uses contents that are valid only during the call. */
    @FunctionalInterface
    public interface Visitor<E extends Exception> {
        void visit(BorrowedContents contents) throws E;
    }

    BorrowedContents() {}

    /** Reads a range into a further buffer. That of a failed read is not reused: a request may still write into it. */
    MemorySegment read(ObjectStorage storage, String object, long offset, int bytes) throws IOException {
        byte[] buffer = MemoryBudget.OF_PROCESS.borrow(bytes);
        storage.read(object, offset, ByteBuffer.wrap(buffer).slice(0, bytes));
        buffers.add(buffer);
        return MemorySegment.ofArray(buffer).asSlice(0, bytes);
    }

    void add(CopyLocation location, MemorySegment bytes) {
        contents.put(location, bytes);
    }

    public Map<CopyLocation, MemorySegment> byLocation() {
        return Collections.unmodifiableMap(contents);
    }

    /** Returns the contents in memory of their own. */
    public List<SmallObjects.Contents> copies() {
        List<SmallObjects.Contents> copies = new ArrayList<>();
        contents.forEach((location, bytes) ->
                copies.add(new SmallObjects.Contents(location, bytes.toArray(ValueLayout.JAVA_BYTE))));
        return copies;
    }

    @Override
    public void close() {
        contents.clear();
        buffers.forEach(MemoryBudget.OF_PROCESS::giveBack);
        buffers.clear();
    }
}

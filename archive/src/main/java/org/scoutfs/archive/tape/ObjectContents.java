package org.scoutfs.archive.tape;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.host.WallTime;
import org.scoutfs.tape.cartridge.Contents;
import org.scoutfs.tape.cartridge.SourceFile;

/**
 * Supplies the contents of an immutable object to a cartridge writer. Reads in large parts, because each read from a
 * bucket is a request.
 */
final class ObjectContents implements Contents {
    private final ObjectStorage storage;
    private final String name;
    private final long size;
    private final ByteBuffer buffer;
    private long bufferAt;

    ObjectContents(ObjectStorage storage, String name, long size) {
        this.storage = storage;
        this.name = name;
        this.size = size;
        this.buffer = ByteBuffer.allocate((int) Math.min(size, ArchiveStore.PART_BYTES))
                .limit(0);
    }

    /** Supplies contents that are already in memory. */
    ObjectContents(ObjectStorage storage, String name, byte[] contents) {
        this.storage = storage;
        this.name = name;
        this.size = contents.length;
        this.buffer = ByteBuffer.wrap(contents);
    }

    SourceFile describe(String member, WallTime time) {
        return SourceFile.ofCatalog(member, size, time);
    }

    @Override
    public int read(long offset, MemorySegment into) throws IOException {
        if (offset < bufferAt || offset >= bufferAt + buffer.limit()) {
            storage.read(name, offset, buffer.clear().limit((int) Math.min(buffer.capacity(), size - offset)));
            bufferAt = offset;
        }
        int count = (int) Math.min(into.byteSize(), bufferAt + buffer.limit() - offset);
        MemorySegment.copy(MemorySegment.ofArray(buffer.array()), offset - bufferAt, into, 0, count);
        return count;
    }

    @Override
    public void checkUnchanged() {
        // Nothing to check: an object name is never reused for other contents.
    }
}

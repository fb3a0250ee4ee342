package org.scoutfs.archive.catalog;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.catalog.TemporaryFile;

/** Read access to the bytes of a segment, in a storage or a temporary file. Thread-safe. */
public interface SegmentBytes {
    /** Returns where the segment is, for messages. */
    String name();

    /** Returns advice for the administrator, for messages that report damage to the segment. */
    String remedy();

    /** Fills the buffer with the bytes from an offset on. */
    void read(long position, ByteBuffer to) throws IOException;

    static SegmentBytes temporary(TemporaryFile file) {
        return new SegmentBytes() {
            @Override
            public String name() {
                return file.name();
            }

            @Override
            public String remedy() {
                return "its disk may be broken";
            }

            @Override
            public void read(long position, ByteBuffer to) throws IOException {
                file.read(position, to);
            }
        };
    }

    /** Returns access to a segment that is an object in a storage. */
    static SegmentBytes stored(ObjectStorage storage, String object) {
        return new SegmentBytes() {
            @Override
            public String name() {
                return object + " in " + storage.location();
            }

            @Override
            public String remedy() {
                return "'scoutfs archive verify --all --repair' replaces it if it can";
            }

            @Override
            public void read(long position, ByteBuffer to) throws IOException {
                try {
                    storage.read(object, position, to);
                } catch (NoSuchFileException e) {
                    throw new DamagedObjectException(name() + " is missing: " + remedy());
                } catch (EOFException e) {
                    throw new DamagedObjectException(name() + " is truncated: " + remedy());
                }
            }
        };
    }
}

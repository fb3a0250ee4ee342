package org.scoutfs.archive.catalog;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.DamagedObjectException;

/** The bytes of a segment, wherever they are. All threads. */
interface SegmentBytes {
    /** For messages. */
    String name();

    /** What to do if they are not as they were written. */
    String remedy();

    /** Reads as many bytes as the buffer has room for. */
    void read(long position, ByteBuffer to) throws IOException;

    /** Those of an object. */
    static SegmentBytes stored(ObjectStorage storage, String object) {
        return new SegmentBytes() {
            @Override
            public String name() {
                return object + " in " + storage.location();
            }

            @Override
            public String remedy() {
                return "replace it from a copy of the store; until then, states of the catalog that need it cannot"
                        + " be read";
            }

            @Override
            public void read(long position, ByteBuffer to) throws IOException {
                try {
                    storage.read(object, position, to);
                } catch (NoSuchFileException e) {
                    throw new DamagedObjectException(name() + " is missing: " + remedy());
                } catch (EOFException e) {
                    throw new DamagedObjectException(name() + " is cut off: " + remedy());
                }
            }
        };
    }
}

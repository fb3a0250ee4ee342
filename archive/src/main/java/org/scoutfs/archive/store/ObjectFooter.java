package org.scoutfs.archive.store;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Digests;

/**
 * The last bytes of an object, little-endian.
 *
 * <pre>magic u64 @0   part_bytes u64 @8   size u64 @16   ino u64 @24   version u64 @32</pre>
 *
 * @param form how contents and table are laid out, as the magic says
 * @param size the size of the file in bytes
 */
record ObjectFooter(Form form, long size, long ino, long version) {
    static final int BYTES = 40;

    /** How an object is laid out. */
    enum Form {
        /** The contents as the file has them, holes included. A digest for each part follows. */
        FULL("SCOUTAR1", Digests.BYTES),
        /**
         * Only the parts that are not holes, back to back. The number and digest of each of these parts follow, and
         * then their count.
         */
        SPARSE("SCOUTAR2", Long.BYTES + Digests.BYTES),

        /**
         * Like {@link #SPARSE}, but a part may be stored as {@link DataBlocks}, so each entry also says where its part
         * ends.
         */
        BLOCKS("SCOUTAR3", Long.BYTES + Digests.BYTES + Long.BYTES);

        /** The length of an entry of the table. */
        final int entryBytes;

        private final long magic;

        Form(String magic, int entryBytes) {
            this.entryBytes = entryBytes;
            this.magic = ByteBuffer.wrap(magic.getBytes(StandardCharsets.US_ASCII))
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .getLong();
        }
    }

    /** Parses a footer. Returns null if the bytes are not a footer for this inode number and data version. */
    static @Nullable ObjectFooter parse(byte[] bytes, long ino, long version) {
        ByteBuffer b = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        for (Form form : Form.values()) {
            if (b.getLong(0) == form.magic
                    && b.getLong(8) == ArchiveStore.PART_BYTES
                    && b.getLong(16) >= 0
                    && b.getLong(24) == ino
                    && b.getLong(32) == version) {
                return new ObjectFooter(form, b.getLong(16), ino, version);
            }
        }
        return null;
    }

    byte[] bytes() {
        return ByteBuffer.allocate(BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(form.magic)
                .putLong(ArchiveStore.PART_BYTES)
                .putLong(size)
                .putLong(ino)
                .putLong(version)
                .array();
    }

    /** Returns the number of parts of the file, including holes. */
    long parts() {
        return size / ArchiveStore.PART_BYTES + (size % ArchiveStore.PART_BYTES == 0 ? 0 : 1);
    }

    /** Returns the size of a part. Only the last one may be shorter than a whole part. */
    long partBytes(long part) {
        return Math.min(ArchiveStore.PART_BYTES, size - part * ArchiveStore.PART_BYTES);
    }
}

package org.scoutfs.archive.store;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.scoutfs.archive.store.ObjectFooter.Form;

/** What the table behind the contents of an object says of the parts that are no holes. Parts are counted from 0. */
sealed interface PartTable {
    /** The first such part at or after a part; the number of all parts if there is none. */
    long next(long part);

    /** Where such a part begins in the object. */
    long position(long part);

    /** Returns how many bytes such a part takes in the object, given how many it has in the file. */
    default long storedBytes(long part, long partBytes) {
        return partBytes;
    }

    /** Whether this is the digest of such a part. */
    boolean matches(long part, byte[] digest);

    /** One digest for each part. Whole parts of zeros are known by it and count as holes. */
    record Full(byte[] table, long parts) implements PartTable {
        @Override
        public long next(long part) {
            long next = part;
            while (next < parts && Digests.isOfZeros(table, at(next))) {
                next++;
            }
            return next;
        }

        private static int at(long part) {
            return Math.toIntExact(part * Digests.BYTES);
        }

        @Override
        public long position(long part) {
            return part * ArchiveStore.PART_BYTES;
        }

        @Override
        public boolean matches(long part, byte[] digest) {
            return Arrays.equals(table, at(part), at(part) + Digests.BYTES, digest, 0, Digests.BYTES);
        }
    }

    /**
     * Sorted entries of those parts alone.
     *
     * <pre>entry, little-endian: part u64 @0   digest @8   only in the form BLOCKS: end in the object u64 @40</pre>
     */
    record Sparse(Form form, byte[] table, int count, long parts) implements PartTable {
        private long number(int at) {
            return ByteBuffer.wrap(table).order(ByteOrder.LITTLE_ENDIAN).getLong(at);
        }

        private long part(int entry) {
            return number(entry * form.entryBytes);
        }

        private long start(int entry) {
            if (form == Form.SPARSE) {
                return (long) entry * ArchiveStore.PART_BYTES;
            }
            return entry == 0 ? 0 : number(entry * form.entryBytes - Long.BYTES);
        }

        /** The entry of the first such part at or after a part. */
        private int entry(long part) {
            int from = 0;
            int to = count;
            while (from < to) {
                int middle = (from + to) >>> 1;
                if (part(middle) < part) {
                    from = middle + 1;
                } else {
                    to = middle;
                }
            }
            return from;
        }

        @Override
        public long next(long part) {
            int entry = entry(part);
            return entry < count ? part(entry) : parts;
        }

        @Override
        public long position(long part) {
            return start(entry(part));
        }

        @Override
        public long storedBytes(long part, long partBytes) {
            return form == Form.SPARSE ? partBytes : start(entry(part) + 1) - position(part);
        }

        @Override
        public boolean matches(long part, byte[] digest) {
            int at = entry(part) * form.entryBytes + Long.BYTES;
            return Arrays.equals(table, at, at + Digests.BYTES, digest, 0, Digests.BYTES);
        }
    }
}

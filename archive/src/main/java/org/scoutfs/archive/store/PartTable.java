package org.scoutfs.archive.store;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.scoutfs.archive.Digests;
import org.scoutfs.archive.store.ObjectFooter.Form;

/**
 * The parsed table at the end of an object. It describes the stored parts, which are those that are not holes. Parts
 * are counted from 0.
 */
sealed interface PartTable {
    /** Returns the first stored part at or after {@code part}, or the number of all parts if there is none. */
    long next(long part);

    /** Returns the offset in the object at which a stored part begins. */
    long position(long part);

    /** Returns how many bytes a stored part takes in the object, given how many it has in the file. */
    default long storedBytes(long part, long partBytes) {
        return partBytes;
    }

    /** Whether the table has this digest for a stored part. */
    boolean matches(long part, byte[] digest);

    /**
     * A table with one digest for each part. A whole part of zeros is recognised by its digest and counts as a hole.
     */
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
     * A table with entries only for the stored parts, sorted by part number.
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

        /** Returns the index of the entry for the first stored part at or after {@code part}. */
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

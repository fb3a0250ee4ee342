package org.scoutfs.archive.catalog;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import org.scoutfs.archive.Digests;
import org.scoutfs.catalog.CatalogRecord;

/**
 * Remembers a digest of each recently read record, to detect unchanged ones. The table has a million slots in 16 MiB,
 * and a new record may evict another. So it may forget a record, but never reports a changed one as the same. Not
 * thread-safe.
 */
final class RunDigests {
    private static final int SLOTS = 1 << 20;

    private final long[] digests = new long[2 * SLOTS];

    /** Whether a record is unchanged since the last call for its key. Remembers the record for the next call. */
    boolean isSame(CatalogRecord record) {
        MessageDigest sha256 = Digests.sha256();
        sha256.update(ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(record.ino())
                .putLong(record.kind().name().hashCode())
                .putLong(record.part())
                .flip());
        ByteBuffer digest = ByteBuffer.wrap(sha256.digest(record.value()));
        long first = digest.getLong();
        long second = digest.getLong();
        int place = 2 * slotOf(record);
        boolean same = digests[place] == first && digests[place + 1] == second;
        digests[place] = first;
        digests[place + 1] = second;
        return same;
    }

    private static int slotOf(CatalogRecord record) {
        long mixed = (record.ino() * 31 + record.part()) * 0x9e3779b97f4a7c15L;
        return (int) (mixed >>> 44) & SLOTS - 1;
    }

    void clear() {
        Arrays.fill(digests, 0);
    }
}

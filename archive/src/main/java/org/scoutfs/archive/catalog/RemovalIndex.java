package org.scoutfs.archive.catalog;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.Digests;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.catalog.CatalogRecord.Kind;

/**
 * Says from one state where earlier states may have names that it lacks, so that a search of the past can skip all
 * else. It may name too much, but never too little. {@link RemovalIndexer} writes its records, which the package page
 * describes. Not thread-safe.
 */
public final class RemovalIndex {
    /** Stands for all names of a directory. */
    static final byte[] ANY_NAME = new byte[0];

    private static final long COVERAGE = 2;
    private static final long TREE = 1L << 61;
    private static final long NAME = 1L << 62;

    private final CatalogLookup state;

    /** The seq of the first state whose removed names are all in the index; null if the state has no valid index. */
    private final @Nullable Long firstSeq;

    public RemovalIndex(CatalogLookup state) throws IOException {
        this.state = state;
        CatalogRecord coverage = state.record(0, Kind.VOLUME, COVERAGE);
        CatalogRecord superBlock = state.record(0, Kind.VOLUME, 0);
        // A state may have the records of the index from the state before it, without its own removals.
        this.firstSeq = coverage != null
                        && superBlock != null
                        && Arrays.equals(
                                coverage.value(),
                                coverage(seq(coverage), superBlock).value())
                ? Long.valueOf(seq(coverage))
                : null;
    }

    @Nullable
    Long firstSeq() {
        return firstSeq;
    }

    /** Whether a directory may have lost a name in the states from {@code since} on. */
    boolean mayHaveLost(long directory, byte[] name, CatalogState since) throws IOException {
        return isNoted(namePart(directory, name), since) || isNoted(namePart(directory, ANY_NAME), since);
    }

    /**
     * Whether a directory, or any that has been below it all the time, may have lost a name in the states from
     * {@code since} on.
     */
    public boolean mayHaveLostBelow(long directory, CatalogState since) throws IOException {
        return isNoted(treePart(directory), since);
    }

    private boolean isNoted(long part, CatalogState since) throws IOException {
        if (firstSeq == null || Long.compareUnsigned(since.seq(), firstSeq) < 0) {
            return true;
        }
        CatalogRecord record = state.record(0, Kind.VOLUME, part);
        return record != null && Long.compareUnsigned(seq(record), since.seq()) >= 0;
    }

    /** Returns what stands for any name of a subdirectory. No real name has a slash. */
    public static byte[] nameOf(long subdirectory) {
        return ("/" + Long.toUnsignedString(subdirectory)).getBytes(US_ASCII);
    }

    static CatalogRecord lostName(long directory, byte[] name, long lastSeq) {
        return record(namePart(directory, name), lastSeq);
    }

    static CatalogRecord lostBelow(long directory, long lastSeq) {
        return record(treePart(directory), lastSeq);
    }

    static CatalogRecord coverage(long firstSeq, CatalogRecord superBlock) {
        byte[] value = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(firstSeq)
                .put(Digests.sha256().digest(superBlock.value()), 0, Long.BYTES)
                .array();
        return new CatalogRecord(0, Kind.VOLUME, COVERAGE, value);
    }

    /** Whether a record says that the index covers states before the one with this seq. */
    public static boolean coversBefore(CatalogRecord record, long seq) {
        return record.kind() == Kind.VOLUME && record.part() == COVERAGE && Long.compareUnsigned(seq(record), seq) < 0;
    }

    /** Whether a record is part of the index, and concerns only states before the one with this seq. */
    static boolean isObsolete(CatalogRecord record, long oldestSeq) {
        return record.kind() == Kind.VOLUME
                && record.part() >= TREE
                && Long.compareUnsigned(seq(record), oldestSeq) < 0;
    }

    private static long treePart(long directory) {
        return TREE | directory & TREE - 1;
    }

    private static long namePart(long directory, byte[] name) {
        MessageDigest digest = Digests.sha256();
        digest.update(ByteBuffer.allocate(Long.BYTES).putLong(directory).flip());
        return NAME | ByteBuffer.wrap(digest.digest(name)).getLong() & NAME - 1;
    }

    private static CatalogRecord record(long part, long seq) {
        return new CatalogRecord(
                0,
                Kind.VOLUME,
                part,
                ByteBuffer.allocate(Long.BYTES).putLong(seq).array());
    }

    private static long seq(CatalogRecord record) {
        return ByteBuffer.wrap(record.value()).getLong();
    }
}

package org.scoutfs.fuse.restart;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.scoutfs.fs.LongTable;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.Records;

/**
 * How many lookups the kernel has of each node id, in the ledger. Safe for all threads.
 *
 * <p>A record is about 16 node ids whose inode numbers follow one another. Its key is the first of them with the halves
 * exchanged, plus 1. Then come 16 words: a count, and the two marks below.
 */
final class LookupRecords {
    /** A predecessor has counted, and may have died before its reply or amid a FORGET: the count may be too high. */
    private static final long INHERITED = 1L << 62;

    /** The kernel has not had the inode, and the count has not changed since. */
    private static final long MISSING = 1L << 61;

    private static final long COUNT = MISSING - 1;
    private static final int RUN = 16;
    private static final int STRIPES = 64;

    /** Lookups of one node id. */
    record Count(long node, long lookups) {}

    private final Records records;

    /** Records by key; each table guards itself and its records. */
    private final List<LongTable<MemorySegment>> stripes =
            Stream.generate(LongTable<MemorySegment>::new).limit(STRIPES).toList();

    LookupRecords(Ledger ledger) {
        this.records = ledger.records(Ledger.Area.LOOKUPS, (1 + RUN) * Long.BYTES);
    }

    /** Before all other calls. */
    void inherit(Consumer<Count> action) {
        for (MemorySegment record : records.takeInherited()) {
            long key = Records.key(record);
            stripe(key).put(key, record);
            for (int i = 0; i < RUN; i++) {
                long node = Long.rotateLeft(key - 1 + i, Integer.SIZE);
                long lookups = record.get(JAVA_LONG, place(node)) & COUNT;
                if (lookups != 0) {
                    record.set(JAVA_LONG, place(node), lookups | INHERITED);
                    action.accept(new Count(node, lookups));
                }
            }
        }
    }

    /** The current reply gives one more. */
    void give(long node) {
        long key = key(node);
        LongTable<MemorySegment> stripe = stripe(key);
        synchronized (stripe) {
            MemorySegment record = stripe.get(key);
            if (record == null) {
                record = records.take().fill((byte) 0);
                Records.publish(record, key);
                stripe.put(key, record);
            }
            record.set(JAVA_LONG, place(node), (record.get(JAVA_LONG, place(node)) & ~MISSING) + 1);
        }
    }

    /** What is left of a count. */
    enum Left {
        NOTHING,
        SOME,
        /** Some, unless a predecessor has counted too many. */
        DOUBTFUL
    }

    Left forget(long node, long lookups) {
        long key = key(node);
        LongTable<MemorySegment> stripe = stripe(key);
        synchronized (stripe) {
            MemorySegment record = stripe.get(key);
            if (record == null) {
                return Left.NOTHING;
            }
            long word = record.get(JAVA_LONG, place(node)) & ~MISSING;
            if (Long.compareUnsigned(word & COUNT, lookups) > 0) {
                record.set(JAVA_LONG, place(node), word - lookups);
                return (word & INHERITED) != 0 ? Left.DOUBTFUL : Left.SOME;
            }
            record.set(JAVA_LONG, place(node), 0);
            if (isEmpty(record)) {
                stripe.remove(key);
                records.free(record);
            }
            return Left.NOTHING;
        }
    }

    /**
     * The kernel does not have this inode now.
     *
     * @return its lookups if it did not have it the last time either, and none was given or forgotten since: they are
     *     forgotten here. 0 if it has to be asked again, -1 if there are none
     */
    long miss(long node) {
        long key = key(node);
        LongTable<MemorySegment> stripe = stripe(key);
        synchronized (stripe) {
            MemorySegment record = stripe.get(key);
            long word = record == null ? 0 : record.get(JAVA_LONG, place(node));
            if (record == null || (word & INHERITED) == 0) {
                return -1;
            }
            if ((word & MISSING) == 0) {
                record.set(JAVA_LONG, place(node), word | MISSING);
                return 0;
            }
            forget(node, word & COUNT);
            return word & COUNT;
        }
    }

    private static boolean isEmpty(MemorySegment record) {
        long any = 0;
        for (int i = 1; i <= RUN; i++) {
            any |= record.getAtIndex(JAVA_LONG, i);
        }
        return any == 0;
    }

    private static long key(long node) {
        return (Long.rotateLeft(node, Integer.SIZE) & -RUN) + 1;
    }

    private static long place(long node) {
        return (1 + (Long.rotateLeft(node, Integer.SIZE) & RUN - 1)) * Long.BYTES;
    }

    private LongTable<MemorySegment> stripe(long key) {
        // Other bits of the hash than a table goes by.
        return stripes.get((int) (key * 0x9e3779b97f4a7c15L >>> 20) & STRIPES - 1);
    }
}

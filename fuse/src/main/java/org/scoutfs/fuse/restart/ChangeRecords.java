package org.scoutfs.fuse.restart;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.fs.LongTable;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.Records;

/**
 * The records of {@link LostChanges} in the ledger. An inode can have one of each kind. Safe for all threads.
 *
 * <pre>
 * off len field
 *   0   8 inode number
 *   8   8 seq of the transaction that has its changes; -3: it has deferred writes; else negative: changes are lost, and
 *         no sync has reported that
 *  16   8 a number that grows with each write; 2^63 - 1 after a change that only a commit makes durable
 * </pre>
 */
final class ChangeRecords {
    private static final int SEQ = 8;
    private static final int STAMP = 16;
    private static final int RECORD_BYTES = 24;
    private static final long LOST = -1;
    private static final long DEFERRED = -3;
    private static final long NEEDS_COMMIT = Long.MAX_VALUE;
    private static final int STRIPES = 16;

    /** Inodes whose numbers follow one another are mostly changed together, so they share an entry of the table. */
    private static final int RUN = 32;

    /** Losses of earlier crashes are kept while there are no more than these in all: most files are never synced. */
    static final int MAX_UNREPORTED = 100_000;

    private final Records records;
    private final List<Stripe> stripes =
            Stream.generate(Stripe::new).limit(STRIPES).toList();
    private final Map<Long, MemorySegment> deferred = new ConcurrentHashMap<>();
    private final Map<Long, MemorySegment> unreported = new ConcurrentHashMap<>();

    /** Guards itself and its records, which are all of one transaction. */
    private static final class Stripe {
        LongTable<@Nullable MemorySegment[]> runs = new LongTable<>();
        long seq;
        long stamp;

        @Nullable
        MemorySegment[] run(long ino) {
            @Nullable MemorySegment[] run = runs.get(ino / RUN);
            if (run == null) {
                run = new @Nullable MemorySegment[RUN];
                runs.put(ino / RUN, run);
            }
            return run;
        }
    }

    ChangeRecords(Ledger ledger) {
        this.records = ledger.records(Ledger.Area.CHANGES, RECORD_BYTES);
    }

    /**
     * Sorts out what predecessors have left.
     *
     * @param openSeq the transaction that this daemon has begun with: what is noted of it was not committed
     * @param lost is given the inodes that have lost changes by that, before their records are changed
     */
    void inherit(long openSeq, Consumer<Set<Long>> lost) {
        List<MemorySegment> all = records.takeInherited();
        Set<Long> inos = all.stream()
                .filter(record -> record.get(JAVA_LONG, SEQ) == openSeq || record.get(JAVA_LONG, SEQ) == DEFERRED)
                .map(Records::key)
                .collect(Collectors.toSet());
        lost.accept(inos);
        int room = MAX_UNREPORTED - inos.size();
        for (MemorySegment record : all) {
            long ino = Records.key(record);
            boolean kept = inos.contains(ino) || (record.get(JAVA_LONG, SEQ) < 0 && room-- > 0);
            if (kept && unreported.putIfAbsent(ino, record) == null) {
                record.set(JAVA_LONG, SEQ, LOST);
            } else {
                records.free(record);
            }
        }
    }

    /**
     * Contents were written. A sync can make them durable without a commit.
     *
     * @param seq the open transaction after the write
     */
    void wrote(long ino, long seq) {
        note(ino, seq, false);
    }

    /** As {@link #wrote} for any other change. */
    void changed(long ino, long seq) {
        note(ino, seq, true);
    }

    private void note(long ino, long seq, boolean needsCommit) {
        Stripe stripe = stripe(ino);
        synchronized (stripe) {
            if (seq > stripe.seq) {
                clear(stripe);
                stripe.seq = seq;
            }
            @Nullable MemorySegment[] run = stripe.run(ino);
            MemorySegment record = run[place(ino)];
            if (record == null) {
                record = add(ino, stripe.seq);
                run[place(ino)] = record;
            }
            long stamp = needsCommit ? NEEDS_COMMIT : ++stripe.stamp;
            record.set(JAVA_LONG, STAMP, Math.max(stamp, record.get(JAVA_LONG, STAMP)));
        }
    }

    private MemorySegment add(long ino, long seq) {
        MemorySegment record = records.take();
        record.set(JAVA_LONG, SEQ, seq);
        record.set(JAVA_LONG, STAMP, 0);
        Records.publish(record, ino);
        return record;
    }

    private void clear(Stripe stripe) {
        for (long key : stripe.runs.keys()) {
            for (MemorySegment record : Objects.requireNonNull(stripe.runs.get(key))) {
                if (record != null) {
                    records.free(record);
                }
            }
        }
        stripe.runs = new LongTable<>();
    }

    /** For {@link #synced}, before the sync. */
    long stamp(long ino) {
        Stripe stripe = stripe(ino);
        synchronized (stripe) {
            return stripe.stamp;
        }
    }

    /** The writes of an inode up to a {@link #stamp} are safe, perhaps without a commit. */
    void synced(long ino, long stamp) {
        Stripe stripe = stripe(ino);
        synchronized (stripe) {
            @Nullable MemorySegment[] run = stripe.runs.get(ino / RUN);
            MemorySegment record = run == null ? null : run[place(ino)];
            if (run != null && record != null && record.get(JAVA_LONG, STAMP) <= stamp) {
                run[place(ino)] = null;
                records.free(record);
            }
        }
    }

    /** All changes are committed, and none is under way. */
    void committed() {
        for (Stripe stripe : stripes) {
            synchronized (stripe) {
                clear(stripe);
            }
        }
    }

    /** Writes of the inode wait in the memory of this process. */
    void deferred(long ino) {
        deferred.computeIfAbsent(ino, _ -> add(ino, DEFERRED));
    }

    /** They do not any more. */
    void undeferred(long ino) {
        remove(deferred, ino);
    }

    /** Changes of the inode are lost, and a sync is to report that. */
    void lost(long ino) {
        unreported.computeIfAbsent(ino, _ -> add(ino, LOST));
    }

    /** Whether changes of the inode were lost, and no sync has reported that; true once. */
    boolean takeLoss(long ino) {
        return !unreported.isEmpty() && remove(unreported, ino);
    }

    private boolean remove(Map<Long, MemorySegment> from, long ino) {
        MemorySegment record = from.remove(ino);
        if (record != null) {
            records.free(record);
        }
        return record != null;
    }

    private Stripe stripe(long ino) {
        return stripes.get(LongTable.hash(ino / RUN) >>> 16 & STRIPES - 1);
    }

    private static int place(long ino) {
        return (int) ino & RUN - 1;
    }
}

package org.scoutfs.fuse.restart;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.fs.LongTable;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.Records;

/**
 * The inodes that have changes in the open transaction, and those whose changes were lost without a program being told
 * yet; in the ledger. Safe for all threads.
 *
 * <pre>
 * off len field
 *   0   8 inode number
 *   8   8 seq of the transaction; -1: the changes are lost; -2: and a write has told so
 *  16   8 a number that grows with each change
 * </pre>
 */
final class ChangeNotes {
    private static final int SEQ = 8;
    private static final int STAMP = 16;
    private static final int RECORD_BYTES = 24;
    private static final long LOST = -1;
    private static final long TOLD_AT_WRITE = -2;
    private static final int STRIPES = 16;

    /** Inodes whose numbers follow one another are mostly changed together, so they share an entry of the table. */
    private static final int RUN = 32;

    /** Losses of earlier crashes are kept while there are no more than these in all: most files are never synced. */
    static final int MOST_UNTOLD = 100_000;

    private final Records records;
    private final List<Stripe> stripes =
            Stream.generate(Stripe::new).limit(STRIPES).toList();
    private final Map<Long, MemorySegment> untold = new ConcurrentHashMap<>();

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

    ChangeNotes(Ledger ledger) {
        this.records = ledger.records(Ledger.Area.CHANGES, RECORD_BYTES);
    }

    /**
     * Before all other calls.
     *
     * @param openSeq the transaction that this daemon has begun with: what is noted of it was not committed
     * @param lost hears of all inodes that have lost changes by that, before the ledger says so
     * @return how many they are
     */
    int inherit(long openSeq, Consumer<LongPredicate> lost) {
        List<MemorySegment> all = records.takeInherited();
        Set<Long> inos = all.stream()
                .filter(record -> record.get(JAVA_LONG, SEQ) == openSeq)
                .map(Records::key)
                .collect(Collectors.toSet());
        lost.accept(inos::contains);
        int room = MOST_UNTOLD - inos.size();
        for (MemorySegment record : all) {
            long seq = record.get(JAVA_LONG, SEQ);
            boolean now = inos.contains(Records.key(record));
            if ((now || (seq < 0 && room-- > 0)) && untold.putIfAbsent(Records.key(record), record) == null) {
                record.set(JAVA_LONG, SEQ, now ? LOST : seq);
            } else {
                records.free(record);
            }
        }
        return inos.size();
    }

    /** @param seq the open transaction after the change */
    void changed(long ino, long seq) {
        Stripe stripe = stripe(ino);
        synchronized (stripe) {
            if (seq > stripe.seq) {
                clear(stripe);
                stripe.seq = seq;
            }
            @Nullable MemorySegment[] run = stripe.run(ino);
            MemorySegment record = run[place(ino)];
            if (record == null) {
                record = records.take();
                record.set(JAVA_LONG, SEQ, stripe.seq);
                Records.publish(record, ino);
                run[place(ino)] = record;
            }
            record.set(JAVA_LONG, STAMP, ++stripe.stamp);
        }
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

    /** The changes of an inode up to a {@link #stamp} are safe, perhaps without a commit. */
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

    /** Whether changes of the inode were lost, and no sync has told so; true once. */
    boolean tell(long ino) {
        MemorySegment record = untold.isEmpty() ? null : untold.remove(ino);
        if (record != null) {
            records.free(record);
        }
        return record != null;
    }

    /** The same for a write, after which a sync still tells. */
    boolean tellAtWrite(long ino) {
        if (untold.isEmpty()) {
            return false;
        }
        AtomicBoolean first = new AtomicBoolean();
        untold.computeIfPresent(ino, (_, record) -> {
            first.set(record.get(JAVA_LONG, SEQ) == LOST);
            record.set(JAVA_LONG, SEQ, TOLD_AT_WRITE);
            return record;
        });
        return first.get();
    }

    private Stripe stripe(long ino) {
        return stripes.get(LongTable.hash(ino / RUN) >>> 16 & STRIPES - 1);
    }

    private static int place(long ino) {
        return (int) ino & RUN - 1;
    }
}

package org.scoutfs.ledger;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Records of one size in an area of the {@link Ledger}. The first word of a record is its key; with the key 0 it does
 * not count. Safe for all threads; each record has one owner.
 *
 * <p>The area begins with the number of records that were ever used. They follow from 64 KiB on, in chunks: as many
 * whole records as fit into 64 KiB, at least one, and then padding up to a multiple of 64 KiB.
 */
public final class Records {
    private final LedgerMemory memory;
    private final long offset;
    private final int recordBytes;
    private final int perChunk;
    private final long chunkBytes;
    private final MemorySegment head;
    private final List<MemorySegment> inherited = new ArrayList<>();

    @GuardedBy("this")
    private final ArrayDeque<MemorySegment> free = new ArrayDeque<>();

    /** The last chunk. */
    @GuardedBy("this")
    private MemorySegment chunk = MemorySegment.NULL;

    @GuardedBy("this")
    private long used;

    Records(LedgerMemory memory, long offset, int recordBytes) {
        this.memory = memory;
        this.offset = offset;
        this.recordBytes = recordBytes;
        this.perChunk = Math.max(1, Ledger.ALIGNMENT / recordBytes);
        this.chunkBytes = Math.ceilDiv(recordBytes, Ledger.ALIGNMENT) * (long) Ledger.ALIGNMENT;
        this.head = memory.map(offset, Ledger.ALIGNMENT, 0);
        read();
    }

    private synchronized void read() {
        for (long count = head.get(JAVA_LONG, 0); used < count; ) {
            MemorySegment record = next();
            if (key(record) != 0) {
                inherited.add(record);
            } else {
                free.addLast(record);
            }
        }
    }

    /** Those that predecessors have left. They are the caller's; a second call returns none. */
    public synchronized List<MemorySegment> takeInherited() {
        List<MemorySegment> taken = List.copyOf(inherited);
        inherited.clear();
        return taken;
    }

    /** A record without key, with whatever it had before behind that. */
    public synchronized MemorySegment take() {
        MemorySegment record = free.pollFirst();
        if (record == null) {
            record = next();
            head.set(JAVA_LONG, 0, used);
        }
        return record;
    }

    @GuardedBy("this")
    private MemorySegment next() {
        long place = used % perChunk;
        if (place == 0) {
            chunk = memory.map(offset + Ledger.ALIGNMENT + used / perChunk * chunkBytes, chunkBytes, 0);
        }
        used++;
        return perChunk == 1 ? chunk : chunk.asSlice(place * recordBytes, recordBytes);
    }

    public static long key(MemorySegment record) {
        return record.get(JAVA_LONG, 0);
    }

    /** The record counts from now on, with all that was stored in it before. */
    public static void publish(MemorySegment record, long key) {
        store(record, 0, key);
    }

    /** Stores a word after all stores before this call, and before all that follow. */
    public static void store(MemorySegment record, long at, long word) {
        VarHandle.storeStoreFence();
        record.set(JAVA_LONG, at, word);
        VarHandle.storeStoreFence();
    }

    /** The record does not count any more. One that fills its chunk also gives its memory back. */
    public void free(MemorySegment record) {
        store(record, 0, 0);
        if (perChunk == 1) {
            memory.discard(record);
        }
        synchronized (this) {
            free.addFirst(record);
        }
    }
}

package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.Records;

/**
 * The banks of entries that the queues of a mount have added in its ledger. They follow the first banks in
 * {@link Ledger.Area#RINGS}, in the order in which they were added. Safe for all threads.
 *
 * <p>{@link Ledger.Area#RING_BANKS} has a row for each:
 *
 * <pre>
 * off len field
 *   0   8 number of the queue + 1; 0 in the row behind the last
 *   8   8 the address at which the kernel expects the bank
 * </pre>
 */
final class FurtherBanks implements RingMemory.Banks {
    private static final int ROW_BYTES = 16;
    private static final int ADDRESS = 8;

    private final Ledger ledger;
    private final MemorySegment firstBanks;
    private final long bankBytes;
    private final MemorySegment rows;

    FurtherBanks(Ledger ledger, MemorySegment firstBanks, long bankBytes) {
        this.ledger = ledger;
        this.firstBanks = firstBanks;
        this.bankBytes = bankBytes;
        long most = (Ledger.AREA_BYTES - firstBanks.byteSize()) / bankBytes;
        this.rows = ledger.map(Ledger.Area.RING_BANKS, 0, (most + 1) * ROW_BYTES, 0);
    }

    @Override
    public synchronized MemorySegment add(int queue) {
        long number = 0;
        while (Records.key(row(number)) != 0) {
            number++;
        }
        if (offset(number + 1) > Ledger.AREA_BYTES) {
            throw new OutOfMemoryError("the ledger has no room for more than " + number + " further banks");
        }
        MemorySegment bank = map(number, firstBanks.address() + offset(number));
        // A daemon that refuses this number would never answer the requests in this bank.
        ledger.set(Ledger.Word.VERSION, Ledger.VERSION);
        row(number).set(JAVA_LONG, ADDRESS, bank.address());
        Records.publish(row(number), queue + 1L);
        return bank;
    }

    @Override
    public synchronized List<MemorySegment> inherited(int queue) {
        List<MemorySegment> banks = new ArrayList<>();
        for (long number = 0; Records.key(row(number)) != 0; number++) {
            if (Records.key(row(number)) == queue + 1L) {
                long address = row(number).get(JAVA_LONG, ADDRESS);
                banks.add(map(number, address));
                RingMemory.requireAt(banks.getLast(), address);
            }
        }
        return banks;
    }

    private MemorySegment row(long number) {
        return rows.asSlice(number * ROW_BYTES, ROW_BYTES);
    }

    private long offset(long number) {
        return firstBanks.byteSize() + number * bankBytes;
    }

    private MemorySegment map(long number, long address) {
        return ledger.map(Ledger.Area.RINGS, offset(number), bankBytes, address);
    }
}

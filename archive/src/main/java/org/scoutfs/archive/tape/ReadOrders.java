package org.scoutfs.archive.tape;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListSet;

/** The cartridges of a store that releases of this process want to have read back. Thread-safe. */
public final class ReadOrders {
    private final ConcurrentSkipListSet<String> barcodes = new ConcurrentSkipListSet<>();
    private volatile boolean served;

    /** Orders cartridges, and returns whether a thread of this process will read them. */
    public boolean add(Collection<String> more) {
        barcodes.addAll(more);
        return served;
    }

    /**
     * Removes and returns the orders.
     *
     * @param serves whether the caller reads cartridges at present; if not, the orders are dropped
     */
    public List<String> take(boolean serves) {
        served = serves;
        List<String> taken = new ArrayList<>();
        for (String barcode = barcodes.pollFirst(); barcode != null; barcode = barcodes.pollFirst()) {
            taken.add(barcode);
        }
        return serves ? taken : List.of();
    }
}

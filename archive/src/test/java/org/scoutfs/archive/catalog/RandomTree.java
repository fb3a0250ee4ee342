package org.scoutfs.archive.catalog;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;

/** A {@link ModelVolume} for the tests of other packages. */
public final class RandomTree {
    private final ModelVolume volume;
    private long readSeq;

    public RandomTree(Random random) {
        this.volume = new ModelVolume(random);
    }

    public void change(int count) {
        volume.change(count);
    }

    /** Returns the records that have changed since the last call. */
    public List<CatalogRecord> changes() throws FsException, IOException {
        Map<CatalogRecord, CatalogRecord> last = new TreeMap<>(CatalogRecord.ORDER);
        readSeq = volume.read(readSeq, record -> last.put(record, record)).seq();
        return List.copyOf(last.values());
    }
}

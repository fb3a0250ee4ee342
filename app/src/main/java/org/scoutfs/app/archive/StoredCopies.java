package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;

/** Asks the stores of a volume for the copies that a file's records name. It does not read their contents. */
public final class StoredCopies {
    private StoredCopies() {}

    /**
     * Makes one of the copies durable.
     *
     * @param path any path on the volume
     * @return null if that has worked; else what each store has said
     */
    public static @Nullable String whyNone(String path, ArchiveSettings settings, List<ArchiveRecord> copies)
            throws FsException {
        List<String> reasons = new ArrayList<>();
        try (Host host = Host.system();
                StoreSet stores = VolumeStores.open(path, host, settings, VolumeStores.OPEN_NANOS)) {
            for (ArchiveRecord copy : copies) {
                try {
                    confirm(stores, copy);
                    return null;
                } catch (IOException e) {
                    reasons.add(stores.shown(copy.store()) + ": " + Reason.of(e));
                }
            }
        } catch (IOException e) {
            reasons.add(Reason.of(e));
        }
        return String.join("; ", reasons);
    }

    private static void confirm(StoreSet stores, ArchiveRecord copy) throws IOException {
        ArchiveStore store = stores.store(copy.store());
        if (store == null) {
            IOException why = stores.whyMissing(copy.store());
            throw why != null ? why : new IOException("the volume does not use it");
        }
        stores.run(store, () -> {
            store.requireTrusted(copy.location());
            store.makeDurable(store.inspect(copy.location()));
        });
    }
}

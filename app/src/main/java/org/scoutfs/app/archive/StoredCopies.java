package org.scoutfs.app.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.space.LastingCopies;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.host.Host;

/** Asks the stores of a volume for the copies that a file's records name. It does not read their contents. */
public final class StoredCopies {
    private StoredCopies() {}

    /**
     * Makes the copies of a file durable, and checks that they are enough {@link LastingCopies}.
     *
     * @param path any path on the volume
     * @return null if that has worked; else why not, with what each store has said
     */
    public static @Nullable String whyTooFew(String path, ArchiveSettings settings, FileStatus file)
            throws FsException {
        List<String> reasons = new ArrayList<>();
        try (Host host = Host.system();
                StoreSet stores = VolumeStores.open(path, host, settings, VolumeStores.OPEN_NANOS)) {
            Set<Long> confirmed = new TreeSet<>();
            for (ArchiveRecord copy : file.copies()) {
                try {
                    confirm(stores, copy);
                    confirmed.add(copy.store());
                } catch (IOException e) {
                    reasons.add(stores.shown(copy.store()) + ": " + Reason.of(e));
                }
            }
            Set<Long> active = settings.ids(KnownStore.State.ACTIVE::equals);
            if (!Collections.disjoint(confirmed, active)) {
                confirmed.retainAll(active);
            }
            LastingCopies.Shortage shortage = new LastingCopies(stores, confirmed).shortage(file.withWanted(confirmed));
            if (shortage == null) {
                return null;
            }
            if (!confirmed.isEmpty()) {
                reasons.add(shortage.text());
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

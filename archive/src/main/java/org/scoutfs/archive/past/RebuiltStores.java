package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreHistory;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * Orders stores for a restore when some were rebuilt from their cartridges. A rebuilt store has only the last state
 * that was written to the cartridges it was rebuilt from.
 */
public final class RebuiltStores {
    private RebuiltStores() {}

    /**
     * Sorts stores by their latest states, newest first.
     *
     * @throws FsException EINVAL if a store was rebuilt and the stores belong to different volumes, as can happen in a
     *     shared library
     */
    public static List<ArchiveStore> newestFirst(List<ArchiveStore> stores) throws FsException {
        if (stores.size() == 1) {
            return stores;
        }
        boolean rebuilt = stores.stream().anyMatch(RebuiltStores::isRebuilt);
        Map<ArchiveStore, CatalogState> latest = new HashMap<>();
        for (ArchiveStore store : stores) {
            if (rebuilt) {
                requireOneVolume(stores.getFirst(), store);
            }
            latest.put(store, latest(store));
        }
        return stores.stream()
                .sorted(Comparator.comparing(latest::get, CatalogState.NEWEST_FIRST))
                .toList();
    }

    private static void requireOneVolume(ArchiveStore one, ArchiveStore other) throws FsException {
        if (one.fsid() != other.fsid() && !one.allowsReader(other.fsid()) && !other.allowsReader(one.fsid())) {
            throw new FsException(
                    Errno.EINVAL,
                    one.location() + " and " + other.location()
                            + " are stores of different volumes: restore each by itself");
        }
    }

    private static boolean isRebuilt(ArchiveStore store) {
        try {
            return StoreHistory.isRebuilt(store.storage());
        } catch (IOException e) {
            // The restore itself reports a store that does not answer.
            return false;
        }
    }

    private static CatalogState latest(ArchiveStore store) {
        CatalogState none = new CatalogState(new HistoryId(0, 0), -1, 0, 0, 0);
        try {
            return Objects.requireNonNullElse(new Catalog(store.catalogStorage()).latest(), none);
        } catch (IOException e) {
            return none;
        }
    }
}

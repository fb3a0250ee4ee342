package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Ownership;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.FsException;

/** Tells an administrator which archived versions only a lost store had, and gives up the states that only it had. */
public final class LostVersions {
    private LostVersions() {}

    /** Reads the catalog in the remaining stores, gives up the states that none has, and returns a sentence. */
    public static String settle(long lost, ArchiveContext remaining) throws FsException, IOException {
        StoreSet stores = remaining.stores();
        ArchiveSettings settings = stores.settings();
        Set<Long> gone = settings.ids(KnownStore.State.LOST::equals);
        Past past = new Past(remaining.volume(), stores.all(), stores.host(), remaining.nowSeconds());
        long[] found = {0, 0};
        try (Wants wants = Wants.of(remaining, _ -> true)) {
            past.read(0, wants);
            wants.forEach(version -> {
                // The copies of a retired store are in its heir.
                List<Long> holders = version.stream()
                        .map(want -> settings.store(want.record().store()))
                        .map(known -> known == null
                                ? 0
                                : known.state() == KnownStore.State.RETIRED ? known.heir() : known.id())
                        .toList();
                if (holders.contains(lost)
                        && gone.containsAll(holders)
                        && version.stream().anyMatch(want -> want.kind() != Want.Kind.INTERIM)) {
                    found[0]++;
                    found[1] += version.getFirst().record().size();
                }
            });
        }
        String gap = !stores.missing().isEmpty()
                ? stores.whyAway(stores.all())
                : past.latest() == null ? "they have no state of this volume" : past.lost(0);
        // The store may have died with states that were not copied yet. They would stop prune for all of keep-past.
        boolean givesUp = stores.missing().isEmpty()
                && stores.all().stream().allMatch(store -> Ownership.isOwner(remaining.volume(), store))
                && past.dropMissing();
        for (ArchiveStore store : givesUp ? stores.all() : List.<ArchiveStore>of()) {
            past.saveNote(store, 0);
        }
        return "the states of the other stores name " + Counted.of(found[0], "archived version")
                + " that only this store had" + (found[0] == 0 ? "" : ", with " + ByteSizes.humanSpaced(found[1]))
                + (gap.isEmpty() ? "" : "; there may be more, since " + gap)
                + (givesUp ? ". The missing states are given up with the store" : "");
    }
}

package org.scoutfs.archive.restore;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.stores.ArchiveSettings;
import org.scoutfs.archive.stores.KnownStore;
import org.scoutfs.archive.stores.StoreOpener;
import org.scoutfs.archive.stores.StoreSet;
import org.scoutfs.error.FsException;

/** Finds the stores for a restore. Naming one store is enough, since each store knows the others. */
public final class RestoreStores {
    private RestoreStores() {}

    /**
     * Opens the other stores that the named ones know.
     *
     * @param named holds the stores that the user has named, already open
     * @param ofVolume the settings of a mounted volume; {@link ArchiveSettings#NONE} if there is none
     * @param only whether to leave out the other stores, as if they were gone
     * @return the stores, with the settings that a restored volume gets
     */
    public static StoreSet open(StoreOpener named, ArchiveSettings ofVolume, boolean only, long nowSeconds)
            throws FsException, IOException {
        ArchiveSettings settings = ofVolume;
        for (ArchiveStore store : named.opened()) {
            ArchiveSettings copy = ArchiveSettings.read(store);
            settings = copy.changedSeconds() > settings.changedSeconds() ? copy : settings;
        }
        named.identifyMissing(settings);
        Map<Long, String> places = named.places();
        for (KnownStore known : settings.stores()) {
            boolean isNamed = places.containsKey(known.id())
                    || named.missing().stream().anyMatch(store -> store.id() == known.id());
            if (only && !isNamed && known.state().isUsable()) {
                settings = settings.with(known.withState(KnownStore.State.OMITTED, nowSeconds));
            }
        }
        for (Map.Entry<Long, String> store : places.entrySet()) {
            settings = settings.learn(store.getKey(), store.getValue(), nowSeconds);
            KnownStore known =
                    Objects.requireNonNull(settings.store(store.getKey())).withPlace(store.getValue());
            // Files may get their contents from a retired or lost store that was named, so it has to stay readable.
            settings = settings.with(
                    known.state().isUsable() ? known : known.withState(KnownStore.State.RETIRING, nowSeconds));
        }
        return named.openKnown(settings).toSet(settings);
    }
}

package org.scoutfs.archive.past;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/** Finds the stores for a restore. Naming one store is enough, since each store knows the others. */
public final class RestoreStores {
    private RestoreStores() {}

    /**
     * Opens the other stores that the named ones know. The newest settings of all these stores count, because a named
     * store may have been away when they were changed.
     *
     * @param named holds the stores that the user has named, already open
     * @param ofVolume the settings of a mounted volume; {@link ArchiveSettings#NONE} if there is none
     * @param only whether to leave out the other stores, as if they were gone
     * @param remarks receives what the user has to know about these settings
     * @return the stores, with the settings that a restored volume gets
     */
    public static StoreSet open(
            StoreOpener named, ArchiveSettings ofVolume, boolean only, long nowSeconds, Consumer<String> remarks)
            throws FsException, IOException {
        Map<Long, String> places = named.places();
        List<String> missing =
                named.missing().stream().map(StoreSet.Missing::place).toList();
        ArchiveSettings newest = ofVolume;
        for (ArchiveStore store : named.opened()) {
            ArchiveSettings copy = ArchiveSettings.read(store);
            newest = copy.changedSeconds() > newest.changedSeconds() ? copy : newest;
        }
        while (true) {
            named.identifyMissing(newest);
            ArchiveSettings settings = withNamed(newest, places, missing, only, nowSeconds);
            named.dropOutdated(settings, missing).openKnown(settings);
            ArchiveSettings found = newestOfOthers(named.opened(), places.keySet(), newest, remarks);
            if (found.equals(newest)) {
                newest.stores().stream()
                        .filter(store ->
                                places.containsKey(store.id()) && !store.state().isUsable())
                        .forEach(store -> remarks.accept("the store " + store.shown() + " was "
                                + store.state().word()
                                + "; it is read because you have named it, but it gets no new copies"
                                + " until 'scoutfs archive store add' takes it back"));
                for (ArchiveStore store : named.opened()) {
                    settings.requireKeyOf(store);
                    settings = settings.with(Objects.requireNonNull(settings.store(store.id()))
                            .withKey(settings.key(store.id()).orThatOf(store)));
                }
                return named.toSet(settings);
            }
            newest = found;
        }
    }

    /**
     * Returns the newest settings among the known ones and those of the stores that were not named. Settings that list
     * none of the named stores belong to another volume, such as the one from which a drill has borrowed a store.
     */
    private static ArchiveSettings newestOfOthers(
            List<ArchiveStore> stores, Set<Long> named, ArchiveSettings known, Consumer<String> remarks) {
        ArchiveSettings newest = known;
        for (ArchiveStore store : stores) {
            try {
                ArchiveSettings copy =
                        named.isEmpty() || named.contains(store.id()) ? known : ArchiveSettings.read(store);
                if (copy.changedSeconds() > newest.changedSeconds()
                        && named.stream().anyMatch(id -> copy.store(id) != null)) {
                    newest = copy;
                }
            } catch (IOException e) {
                remarks.accept(
                        "cannot read the settings in " + store.location() + ", which may be newer: " + Reason.of(e));
            }
        }
        return newest;
    }

    /** Returns the settings with the named stores usable, and in the places that the user has given. */
    private static ArchiveSettings withNamed(
            ArchiveSettings found, Map<Long, String> places, List<String> missing, boolean only, long nowSeconds) {
        ArchiveSettings settings = found;
        for (KnownStore known : found.stores()) {
            boolean isNamed = places.containsKey(known.id()) || missing.stream().anyMatch(known::isCalled);
            if (only && !isNamed && known.state().isUsable()) {
                settings = settings.with(known.withState(KnownStore.State.LOST, nowSeconds));
            }
        }
        for (Map.Entry<Long, String> store : places.entrySet()) {
            settings = settings.withKnown(store.getKey(), store.getValue(), nowSeconds);
            KnownStore known =
                    Objects.requireNonNull(settings.store(store.getKey())).withPlace(store.getValue());
            // Files may get their contents from a retired or lost store that was named, so it has to stay readable.
            settings = settings.with(
                    known.state().isUsable() ? known : known.withState(KnownStore.State.RETIRING, nowSeconds));
        }
        return settings;
    }
}

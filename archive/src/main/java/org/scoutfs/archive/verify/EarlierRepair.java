package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.inventory.Need;
import org.scoutfs.archive.prune.PruneLock;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.store.UnloadedException;
import org.scoutfs.archive.verify.ObjectSearch.Lost;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;

/**
 * Replaces damaged copies that only earlier states need with the contents of their twins, the other copies of the same
 * data version. The records in states cannot change, so the old location must lead to the contents again. Not
 * thread-safe.
 */
final class EarlierRepair {
    private static final String NO_TWIN = "none of the given stores has an intact copy that can replace it";

    private final ArchiveStore store;
    private final List<ArchiveStore> stores;
    private final HostClock clock;
    private final Outcomes outcomes;

    /** Receives the result of the repair for each copy. */
    interface Outcomes {
        void replaced(Lost<Need> damaged) throws IOException;

        /**
         * Called if the repair must wait, because the other copy that it would read is in cold storage. Its restore was
         * ordered.
         */
        void waits(Need copy) throws IOException;

        void lost(Lost<Need> damaged, String why) throws IOException;

        /** Called if a sound copy was found, but could not be written. */
        void postponed(Lost<Need> damaged, String why) throws IOException;
    }

    /** Uses another copy of the same data version to repair a damaged copy. */
    @FunctionalInterface
    private interface Use {
        /**
         * Uses another copy for the repair. Returns false if its contents differ from those that the damaged copy
         * should have.
         */
        boolean succeeds(StoredObject twin) throws IOException;
    }

    EarlierRepair(ArchiveStore store, List<ArchiveStore> stores, HostClock clock, Outcomes outcomes) {
        this.store = store;
        this.stores = stores;
        this.clock = clock;
        this.outcomes = outcomes;
    }

    void replace(List<Lost<Need>> damaged) throws IOException {
        Map<String, List<Lost<Need>>> byPack = new LinkedHashMap<>();
        for (Lost<Need> one : damaged) {
            CopyLocation location = one.copy().location();
            if (location.isInPack()) {
                byPack.computeIfAbsent(location.object(), _ -> new ArrayList<>())
                        .add(one);
            } else if (useTwin(one, twin -> store.rewrite(location, twin))) {
                outcomes.replaced(one);
            }
        }
        for (List<Lost<Need>> together : byPack.values()) {
            replaceInPack(together);
        }
    }

    /** Replaces all damaged copies of one pack with a single write. */
    private void replaceInPack(List<Lost<Need>> damaged) throws IOException {
        Map<CopyLocation, PackWriter.Encoded> sound = new HashMap<>();
        List<Lost<Need>> read = new ArrayList<>();
        for (Lost<Need> one : damaged) {
            if (useTwin(one, twin -> readSmall(one.copy(), twin, sound))) {
                read.add(one);
            }
        }
        if (read.isEmpty()) {
            return;
        }
        String failure = "";
        try (ObjectStorage.Held lock = store.storage().tryLock(PruneLock.NAME)) {
            if (lock == null) {
                failure = "a prune, a retire or another repair works on the store; repeat this command afterwards";
            } else {
                store.rewrite(sound, clock.wallTime().seconds());
            }
        } catch (IOException e) {
            store.checkPresent();
            failure = Reason.of(e);
        }
        for (Lost<Need> one : read) {
            if (failure.isEmpty()) {
                outcomes.replaced(one);
            } else {
                outcomes.postponed(one, failure);
            }
        }
    }

    private static boolean readSmall(Need copy, StoredObject twin, Map<CopyLocation, PackWriter.Encoded> sound)
            throws IOException {
        if (twin.size() > PackWriter.FILE_BYTES) {
            return false;
        }
        PackWriter.Encoded object = SmallObjects.readOne(copy.location().name(), twin);
        boolean same = object.name().equals(copy.location().name()) && object.bytes().length == copy.bytes();
        if (same) {
            sound.put(copy.location(), object);
        }
        return same;
    }

    /**
     * Tries to repair a copy from each other copy of its data version in turn. If none can be used, reports the outcome
     * and returns false.
     */
    private boolean useTwin(Lost<Need> damaged, Use use) throws IOException {
        String why = NO_TWIN;
        Map<ArchiveStore, String> cold = new LinkedHashMap<>();
        List<ArchiveRecord> twins = new ArrayList<>(damaged.copy().twins());
        store.layout()
                .spares(damaged.copy().location())
                .forEach(spare -> twins.add(damaged.copy().record().at(spare)));
        for (ArchiveRecord twin : twins) {
            ArchiveStore from = stores.stream()
                    .filter(one -> one.id() == twin.store())
                    .findFirst()
                    .orElse(null);
            if (from == null) {
                continue;
            }
            try (StoredObject object = from.open(twin.location())) {
                if (object.size() == damaged.copy().size() && use.succeeds(object)) {
                    return true;
                }
            } catch (UnloadedException e) {
                why = "its other copy is on tape, which is read only for files of the volume";
            } catch (ColdObjectException e) {
                cold.put(from, e.name());
            } catch (IOException e) {
                store.checkPresent();
                why = Reason.of(e);
            }
        }
        for (Map.Entry<ArchiveStore, String> twin : cold.entrySet()) {
            try {
                twin.getKey().storage().orderRestore(twin.getValue());
                outcomes.waits(damaged.copy());
                return false;
            } catch (IOException e) {
                why = Reason.of(e);
            }
        }
        outcomes.lost(damaged, why);
        return false;
    }
}

package org.scoutfs.archive.agent;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.scoutfs.archive.copy.BusyNames;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;

/**
 * Gets copies into all stores for the files of the next state, as far as this agent can write them. It has the
 * {@link UnsavedFiles} of each store. Not thread-safe.
 */
final class UnsavedCopies {
    private final StoreWork own;
    private final List<StoreTasks> all;
    private final StoreSteps steps;
    private final BooleanSupplier stop;
    private final Map<StoreWork, BusyNames> busyNames = new HashMap<>();
    private final Map<StoreWork, UnsavedFiles> files = new LinkedHashMap<>();

    /** @param own the work for the store that gets the state */
    UnsavedCopies(StoreWork own, List<StoreTasks> all, StoreSteps steps, BooleanSupplier stop) {
        this.own = own;
        this.all = all;
        this.steps = steps;
        this.stop = stop;
    }

    /** Forgets the files of the last state. */
    void begin() {
        files.clear();
        Stream.concat(
                        Stream.of(own),
                        all.stream()
                                .filter(other -> other.isWorking() || other.isStandingBy())
                                .map(StoreTasks::work))
                .distinct()
                .filter(work -> !work.isRetiring())
                .forEach(work -> files.put(
                        work,
                        new UnsavedFiles(
                                work.store(),
                                busyNames.computeIfAbsent(
                                        work, _ -> work.archiver().busyNames(stop)))));
    }

    /** Returns the files of each store, to which the reader adds the records. */
    Collection<UnsavedFiles> files() {
        return files.values();
    }

    /** Tells this agent's archivers about the changed files that were read. Returns whether there are any. */
    boolean hintArchivers() {
        boolean any = false;
        for (Map.Entry<StoreWork, UnsavedFiles> store : files.entrySet()) {
            List<Long> changed = store.getValue().changed();
            if (store.getKey().isHeld() && !changed.isEmpty()) {
                store.getKey().archiver().hint(changed);
                any = true;
            }
        }
        return any;
    }

    /**
     * Saves interim copies of busy names, and returns the inodes with their new records. Another store must not hold up
     * the state, so its failures are left to its archiver.
     */
    Map<Long, CatalogInode> saveBusyNames() throws FsException, IOException, InterruptedException {
        Map<Long, CatalogInode> saved = new ConcurrentSkipListMap<>();
        for (Map.Entry<StoreWork, UnsavedFiles> store : files.entrySet()) {
            UnsavedFiles some = store.getValue();
            StoreSteps.Step<ArchiveStore> save = _ -> {
                saved.putAll(some.saveBusyNames(saved));
                return true;
            };
            StoreWork work = store.getKey();
            if (work.equals(own) || !some.lacksCopies()) {
                save.run(work.store());
            } else if (steps.runOne(work.store(), stop, save) != null) {
                // The step may still hang in the former instance.
                busyNames.remove(work);
            }
        }
        return saved;
    }
}

package org.scoutfs.archive.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.StorageKinds;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** Opens the stores of a command or an agent in parallel, so that a store that hangs does not block the others. */
public final class StoreOpener {
    private final Places places;
    private final Host host;
    private final long timeoutNanos;
    private final List<ArchiveStore> opened = new ArrayList<>();
    private final Map<Long, String> placesById = new LinkedHashMap<>();
    private final List<StoreSet.Missing> missing = new ArrayList<>();

    /** Opens the store in a place. */
    @FunctionalInterface
    public interface Places {
        ArchiveStore open(String place) throws IOException;
    }

    /**
     * A store to open.
     *
     * @param id the id that the store must have; 0 if it is not known
     */
    private record Wanted(String place, long id) {}

    /**
     * Creates an opener.
     *
     * @param timeoutNanos how long to wait for the other stores once one store is open
     */
    public StoreOpener(Places places, Host host, long timeoutNanos) {
        this.places = places;
        this.host = host;
        this.timeoutNanos = timeoutNanos;
    }

    /**
     * Opens the stores that the user has named.
     *
     * @param settings used to identify the store of a place that cannot be opened
     */
    public StoreOpener openNamed(List<String> named, ArchiveSettings settings) throws FsException, IOException {
        open(named.stream().map(place -> new Wanted(place, 0)).toList(), settings);
        identifyMissing(settings);
        return this;
    }

    /** Looks up in the settings which stores belong to the places that could not be opened. */
    public void identifyMissing(ArchiveSettings settings) {
        missing.replaceAll(store -> {
            KnownStore known = settings.findStore(store.place());
            return known == null ? store : new StoreSet.Missing(store.place(), known.id(), store.why());
        });
    }

    /** Opens the usable stores that the volume's settings list, except those that the user has already named. */
    public StoreOpener openKnown(ArchiveSettings settings) throws FsException, IOException {
        open(
                settings.stores().stream()
                        .filter(store -> store.state().isUsable() && !placesById.containsKey(store.id()))
                        .filter(store -> missing.stream().noneMatch(other -> other.id() == store.id()))
                        .map(store -> new Wanted(store.place(), store.id()))
                        .toList(),
                settings);
        return this;
    }

    /**
     * Closes and drops the stores that newer settings no longer use, or have in another place.
     *
     * @param named the places that stay among the missing ones, because the user has named them
     */
    public StoreOpener dropOutdated(ArchiveSettings settings, List<String> named) {
        BiPredicate<Long, String> outdated = (id, place) -> {
            KnownStore known = settings.store(id);
            return known == null || !known.state().isUsable() || !known.place().equals(place);
        };
        placesById.entrySet().removeIf(store -> outdated.test(store.getKey(), store.getValue()));
        opened.stream().filter(store -> !placesById.containsKey(store.id())).forEach(ArchiveStore::close);
        opened.removeIf(store -> !placesById.containsKey(store.id()));
        missing.removeIf(store -> !named.contains(store.place()) && outdated.test(store.id(), store.place()));
        return this;
    }

    /** Returns the places of the stores that are open, by their ids. */
    public Map<Long, String> places() {
        return new LinkedHashMap<>(placesById);
    }

    public List<ArchiveStore> opened() {
        return List.copyOf(opened);
    }

    public List<StoreSet.Missing> missing() {
        return List.copyOf(missing);
    }

    /** Returns a set of the opened stores. The set owns them from now on, and closes them. */
    public StoreSet toSet(ArchiveSettings settings) {
        return new StoreSet(opened, placesById, missing, settings, host);
    }

    private void open(List<Wanted> all, ArchiveSettings settings) throws FsException, IOException {
        Executor thread = all.size() + opened.size() == 1
                ? Runnable::run
                : call -> host.threads().platform("archive-open", call);
        List<CompletableFuture<ArchiveStore>> calls = all.stream()
                .map(store -> StoreHealth.run(() -> open(places, store.place, store.id, settings), thread))
                .toList();
        List<CompletableFuture<ArchiveStore>> running = new ArrayList<>(calls);
        long start = host.clock().nanoTime();
        long limit = opened.isEmpty() ? StoreSet.TIMEOUT_NANOS : timeoutNanos;
        while (!running.isEmpty()
                && StoreHealth.awaitAny(
                        host.clock(), running, start + limit - host.clock().nanoTime())) {
            running.removeIf(CompletableFuture::isDone);
            if (calls.stream().anyMatch(call -> call.state() == Future.State.SUCCESS)) {
                limit = Math.min(limit, host.clock().nanoTime() - start + timeoutNanos);
            }
        }
        List<Boolean> inTime = calls.stream().map(CompletableFuture::isDone).toList();
        for (int i = 0; i < all.size(); i++) {
            if (!inTime.get(i)) {
                CompletableFuture<Void> _ = calls.get(i).thenAccept(ArchiveStore::close);
            }
        }
        for (int i = 0; i < all.size(); i++) {
            add(all.get(i), inTime.get(i) ? calls.get(i) : null);
        }
    }

    /**
     * Opens the store in a place, and checks its id and its key.
     *
     * @param id the id that the store must have; 0 accepts any store
     */
    static ArchiveStore open(Places places, String place, long id, ArchiveSettings settings) throws IOException {
        ArchiveStore store = places.open(place);
        if (id != 0 && store.id() != id) {
            store.close();
            throw new IOException(
                    store.location() + " is another store now, and not the one that the volume expects there");
        }
        try {
            settings.requireKeyOf(store);
        } catch (IOException e) {
            store.close();
            throw e;
        }
        return store;
    }

    private void add(Wanted wanted, @Nullable CompletableFuture<ArchiveStore> result) throws FsException {
        try {
            if (result == null) {
                throw new IOException(StorageKinds.withoutOptions(wanted.place) + " does not answer in time");
            }
            ArchiveStore store = StoreHealth.result(result);
            requireDistinctRecordName(store);
            opened.add(store);
            placesById.put(store.id(), wanted.place);
        } catch (IOException e) {
            missing.add(new StoreSet.Missing(wanted.place, wanted.id, e));
        }
    }

    /**
     * Refuses a store that keeps its records in the same file attribute as an open store, because the two would
     * overwrite each other's records.
     */
    private void requireDistinctRecordName(ArchiveStore store) throws FsException {
        for (ArchiveStore other : opened) {
            if (other.recordName().equals(store.recordName())) {
                throw new FsException(
                        Errno.EINVAL,
                        other.id() == store.id()
                                ? other.location() + " and " + store.location() + " are the same store"
                                : "only one of a volume's stores can have store version 1 or 2: make a new store in"
                                        + " the place of " + store.location() + " with 'scoutfs archive store add'");
            }
        }
    }
}

package org.scoutfs.archive.verify;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.scoutfs.archive.storage.ObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ListedCopies;
import org.scoutfs.archive.store.MovedObjects.Located;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.archive.store.UnreadableObjectException;

/**
 * Finds the copies whose objects are missing, truncated, or cold with a wrong checksum. It reads no contents, and makes
 * one request for an intact pack, however many files that holds. Not thread-safe.
 */
final class ObjectSearch {
    private static final int MAX_KNOWN_OBJECTS = 10_000;

    private final ArchiveStore store;
    private final LinkedHashMap<String, ObjectStorage.Info> sound = new LinkedHashMap<>();
    private final ListedCopies listed;

    /** A copy that failed the check, with the reason. */
    record Lost<T>(T copy, ObjectException why) {}

    /** The result of a search. Each copy that was checked is in exactly one list. */
    record Found<T>(List<T> warm, List<T> cold, List<Lost<T>> rewritten, List<Lost<T>> lost) {
        private void fail(T copy, ObjectException why) {
            (why instanceof RewrittenObjectException ? rewritten : lost).add(new Lost<>(copy, why));
        }

        /** Returns the copies that cannot be read without a restore from cold storage. */
        Stream<T> unread() {
            return Stream.concat(cold.stream(), rewritten.stream().map(Lost::copy));
        }
    }

    ObjectSearch(ArchiveStore store) {
        this.store = store;
        this.listed = new ListedCopies(store);
    }

    /**
     * Checks copies like {@link #find}, but asks the store only about those that its listings lack. The checksums of
     * cold objects are not compared.
     */
    <T> Found<T> findInListings(Collection<T> copies, Function<T, CopyLocation> placeOf) throws IOException {
        Map<ListedCopies.Found, List<T>> sorted = new EnumMap<>(ListedCopies.Found.class);
        for (T copy : copies) {
            sorted.computeIfAbsent(listed.find(placeOf.apply(copy)), _ -> new ArrayList<>())
                    .add(copy);
        }
        Found<T> found = find(sorted.getOrDefault(ListedCopies.Found.UNKNOWN, List.of()), placeOf);
        found.warm.addAll(sorted.getOrDefault(ListedCopies.Found.WARM, List.of()));
        found.cold.addAll(sorted.getOrDefault(ListedCopies.Found.COLD, List.of()));
        return found;
    }

    /**
     * Checks the objects of some copies, and sorts the copies by the result.
     *
     * @throws IOException if the store does not answer
     */
    <T> Found<T> find(Collection<T> copies, Function<T, CopyLocation> placeOf) throws IOException {
        Found<T> found = new Found<>(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        Map<CopyLocation, T> byPlace = new LinkedHashMap<>();
        List<T> alone = new ArrayList<>();
        for (T copy : copies) {
            CopyLocation location = placeOf.apply(copy);
            if (location.isInPack()) {
                byPlace.put(location, copy);
            } else {
                alone.add(copy);
            }
        }
        checkUnpacked(alone, placeOf, found);
        Function<Located, T> copyOf = one -> Objects.requireNonNull(byPlace.get(one.named()));
        Map<String, ObjectException> missing = new HashMap<>();
        for (Located one : store.moved().follow(byPlace.keySet(), together -> checkPack(together, copyOf, found))) {
            if (!missing.containsKey(one.now().object())
                    && store.storage().info(one.now().object()) != null) {
                // The pack was cut short, and a repair has replaced only some of its copies.
                checkUnpacked(List.of(copyOf.apply(one)), placeOf, found);
                continue;
            }
            ObjectException why = missing.get(one.now().object());
            if (why == null) {
                store.checkPresent();
                why = store.givenUp().whyMissing(one.now());
                missing.put(one.now().object(), why);
            }
            found.fail(copyOf.apply(one), why);
        }
        return found;
    }

    /**
     * Checks copies that are not in a pack. Copies that share an index on tape are checked together, so that the index
     * is read only once.
     */
    private <T> void checkUnpacked(Collection<T> copies, Function<T, CopyLocation> placeOf, Found<T> found)
            throws IOException {

        for (T copy : copies.stream()
                .sorted(Comparator.comparing(one -> placeOf.apply(one).object()))
                .toList()) {
            CopyLocation location = placeOf.apply(copy);

            try {
                (store.inspect(location).cold() ? found.cold : found.warm).add(copy);
            } catch (ObjectException e) {
                found.fail(copy, e);
            }
        }
    }

    private static long end(Located copy) {
        CopyLocation.Part part = copy.now().in();
        return part == null ? 0 : part.offset() + part.bytes();
    }

    /** Checks copies that are in the same pack. Returns false if the pack is missing. */
    private <T> boolean checkPack(List<Located> copies, Function<Located, T> copyOf, Found<T> found)
            throws IOException {
        Located last = Collections.max(copies, Comparator.comparingLong(ObjectSearch::end));
        String name = last.now().object();
        ObjectStorage.Info info = sound.get(name);
        try {
            if (info == null || info.name().equals(name) && info.bytes() < end(last)) {

                info = store.inspect(last.now());
            }
        } catch (ObjectException e) {
            return checkDamagedPack(copies, e, copyOf, found);
        }
        sound.put(name, info);
        if (sound.size() > MAX_KNOWN_OBJECTS) {
            sound.pollFirstEntry();
        }
        if (!info.name().equals(name)) {
            return false;
        }
        copies.stream().map(copyOf).forEach((info.cold() ? found.cold : found.warm)::add);
        return true;
    }

    /**
     * Adds each copy of a pack that failed its check to the result, as failed or readable: in a truncated warm pack,
     * the copies before the cut can still be read. Returns false if the pack is missing.
     */
    private <T> boolean checkDamagedPack(
            List<Located> copies, ObjectException why, Function<Located, T> copyOf, Found<T> found) throws IOException {
        CopyLocation location = copies.getFirst().now();
        long readableBytes = -1;
        if (!(why instanceof UnreadableObjectException)) {
            ObjectStorage.Info pack = store.storage().info(location.object());
            if (pack == null) {
                return false;
            }
            readableBytes = pack.cold() ? -1 : pack.bytes();
        }
        for (Located one : copies) {
            if (end(one) > readableBytes
                    && (readableBytes < 0
                            || store.moved()
                                            .replacement(Objects.requireNonNull(
                                                    one.now().in()))
                                    == null)) {
                found.fail(copyOf.apply(one), why);
            } else {
                found.warm.add(copyOf.apply(one));
            }
        }
        return true;
    }
}

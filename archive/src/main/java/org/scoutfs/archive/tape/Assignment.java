package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.PlaceInUseException;
import org.scoutfs.error.Counted;

/** Decides which of the stores in a library is rebuilt into which place. */
public final class Assignment {

    private Assignment() {}

    /**
     * Returns a warm place for each storage, and reserves each empty one for a store. Reads labels only if a place is
     * empty and no ids are given.
     *
     * @param ids empty, or one store id for each place
     */
    public static List<WarmPlace> of(List<ObjectStorage> storages, List<String> ids, Rebuild rebuild)
            throws IOException {
        List<@Nullable WarmPlace> found = new ArrayList<>();
        Deque<String> free = new ArrayDeque<>();
        Set<String> taken = new HashSet<>();
        for (int i = 0; i < storages.size(); i++) {
            WarmPlace place = WarmPlace.find(storages.get(i));
            String id = place != null ? place.id() : ids.isEmpty() ? null : ids.get(i);
            if (!ids.isEmpty() && !ids.get(i).equals(id)) {
                throw new PlaceInUseException(storages.get(i).location() + " is of the store " + id + ", not of "
                        + ids.get(i) + ": take an empty place");
            }
            if (id != null && !taken.add(id)) {
                throw new PlaceInUseException(
                        "two places were given for the store " + id + ": name one for each store");
            }
            if (place == null && id != null) {
                free.add(id);
            }
            found.add(place);
        }
        if (taken.size() < storages.size()) {
            SortedMap<String, SortedSet<String>> others = rebuild.readLabels();
            others.keySet().removeAll(taken);
            if (others.size() != storages.size() - taken.size()) {
                throw new IOException(mismatch(others, storages.size() - taken.size()));
            }
            free.addAll(others.keySet());
        }
        List<WarmPlace> places = new ArrayList<>();
        for (int i = 0; i < storages.size(); i++) {
            WarmPlace place = found.get(i);
            places.add(place != null ? place : WarmPlace.reserve(storages.get(i), free.remove()));
        }
        return places;
    }

    private static String mismatch(SortedMap<String, SortedSet<String>> stores, int places) {
        if (stores.isEmpty()) {
            return "the library has no cartridge of a store that lacks a place: insert one";
        }
        String list = stores.entrySet().stream()
                .map(store -> store.getKey() + " " + Rebuild.someOf(store.getValue()))
                .collect(Collectors.joining(", "));
        return "the library has cartridges of " + Counted.of(stores.size(), "store") + ", for "
                + Counted.of(places, "empty place") + ": " + list
                + ". Name one --store for each, or choose with one --id for each --store";
    }
}

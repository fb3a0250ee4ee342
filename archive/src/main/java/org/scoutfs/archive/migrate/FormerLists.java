package org.scoutfs.archive.migrate;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.scoutfs.archive.backend.Fields;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.OrderedRequests;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.StateWalk;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.Table;
import org.scoutfs.common.command.Failures;
import org.scoutfs.error.FsException;

/**
 * The lists of a former store that say where copies have gone. A list that is damaged gives no rows. Not thread-safe.
 */
final class FormerLists {
    private static final String MOVED = "moved/";
    private static final String GIVEN_UP = "catalog/given-up.";

    private final FormerStore view;
    private final ObjectStorage storage;
    private final List<String> places = new ArrayList<>();

    /** The packs that have a list. */
    private final NavigableSet<String> moved = new TreeSet<>();

    /** The notes of an inherited catalog name contents, and the store's own name objects. */
    private final Set<String> givenUp = new HashSet<>();

    private long changedSeconds = -1;

    /** Finds the lists, and reads none. */
    FormerLists(FormerStore view, ObjectStorage storage) throws IOException {
        this.view = view;
        this.storage = storage;
        find(MOVED, moved::add);
        for (FormerCatalog catalog : view.catalogs()) {
            String folder = catalog.folder() + "places/";
            find(folder, group -> places.add(folder + group));
            find(catalog.folder() + GIVEN_UP, name -> givenUp.add(name.replace('=', '/')));
        }
    }

    /** Passes on the rest of each name that has a prefix. */
    private void find(String prefix, Consumer<String> found) throws IOException {
        storage.forEach(prefix.substring(0, prefix.lastIndexOf('/') + 1), object -> {
            if (object.name().startsWith(prefix)) {
                found.accept(object.name().substring(prefix.length()));
                changedSeconds = Math.max(changedSeconds, object.modifiedSeconds());
            }
            return object.name().startsWith(prefix) || object.name().compareTo(prefix) < 0;
        });
    }

    /** Returns when the latest list was written, by the clock of the store; -1 if there is none. */
    long changedSeconds() {
        return changedSeconds;
    }

    /** Adds the rows. A later one replaces an earlier one, since an inherited copy may have been moved afterwards. */
    void addTo(Table.Rows rows) throws IOException {
        SortedMap<String, Set<String>> sources = readMoves();
        addPlaces(rows);
        addGivenUp(sources, rows);
        addPacks(sources.keySet(), rows);
    }

    private void addPlaces(Table.Rows rows) throws IOException {
        try (OrderedRequests<String, Optional<Fields>> lists = new OrderedRequests<>(
                storage.requestLink(), places, name -> Optional.ofNullable(Fields.read(storage, name)))) {
            for (int i = 0; i < places.size(); i++) {
                for (String line : lists.get(i).orElseGet(Fields::new).list("copy")) {
                    String[] words = line.split(" ", 2);
                    ObjectName name = ObjectName.parse(words[0]);
                    ArchiveRecord copy = ArchiveRecord.parse(words[words.length - 1]);
                    if (name != null && copy != null) {
                        rows.add(name, copy.location());
                    }
                }
            }
        }
    }

    /** Returns each pack that the lists lead to, with the packs that its copies have come from. */
    private SortedMap<String, Set<String>> readMoves() throws IOException {
        SortedMap<String, Set<String>> sources = new TreeMap<>();
        List<String> packs = List.copyOf(moved);
        try (OrderedRequests<String, byte[]> texts =
                new OrderedRequests<>(storage.requestLink(), packs, pack -> storage.get(MOVED + pack))) {
            for (int i = 0; i < packs.size(); i++) {
                for (String word : new String(texts.get(i), US_ASCII).split("\\s", -1)) {
                    CopyLocation.Part to = CopyLocation.Part.parse(word);
                    if (to != null && to.isInPack()) {
                        sources.computeIfAbsent(to.object(), _ -> new HashSet<>())
                                .add(packs.get(i));
                    }
                }
            }
        }
        return sources;
    }

    /** The lists of moves have no names, so those come from the indexes of the packs, the latest pack last. */
    private void addPacks(Set<String> targets, Table.Rows rows) throws IOException {
        // The copies that a later list leads away from are damaged, or about to be deleted.
        List<String> packs = targets.stream()
                .sorted(Comparator.comparing(pack -> !moved.contains(pack)))
                .toList();
        try (OrderedRequests<String, List<CopyLocation>> indexes =
                new OrderedRequests<>(storage.requestLink(), packs, this::copiesIn)) {
            for (int i = 0; i < packs.size(); i++) {
                for (CopyLocation copy : indexes.get(i)) {
                    rows.add(copy.name(), copy);
                }
            }
        }
    }

    private List<CopyLocation> copiesIn(String name) throws IOException {
        ObjectStorage.Info pack = storage.info(name);
        try {
            return pack == null ? List.of() : PackIndex.read(storage, pack);
        } catch (ObjectException e) {
            // Verification reports the copies in this pack.
            return List.of();
        }
    }

    /** Only the states know the names of the contents in an object that is gone. */
    private void addGivenUp(Map<String, Set<String>> sources, Table.Rows rows) throws IOException {
        Set<String> gone = new HashSet<>();
        // A record names the pack that its copy was first in.
        for (Deque<String> left = new ArrayDeque<>(givenUp); !left.isEmpty(); ) {
            String name = left.remove();
            // A prune may have been killed between the note and the deletion.
            if ((!ObjectStorage.isContents(name) || storage.info(name) == null) && gone.add(name)) {
                left.addAll(sources.getOrDefault(name, Set.of()));
            }
        }
        if (gone.isEmpty()) {
            return;
        }
        Catalog catalog = new Catalog(view);
        try {
            new StateWalk(List.of(catalog), (_, ino, inode, _) -> {
                        for (ArchiveRecord record :
                                ArchiveRecord.all(ino, inode).keySet()) {
                            if (gone.contains(record.location().object())
                                    || gone.contains(record.object().toString())) {
                                rows.add(record.object(), new CopyLocation(record.object(), Table.GIVEN_UP));
                            }
                        }
                    })
                    .run(new TreeSet<>(catalog.allStates()));
        } catch (FsException e) {
            throw new IOException(Failures.reason(e), e);
        }
    }
}

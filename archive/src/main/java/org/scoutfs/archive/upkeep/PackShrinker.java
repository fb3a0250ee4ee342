package org.scoutfs.archive.upkeep;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import org.scoutfs.archive.backend.ColdObjectException;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Read;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Copies what is wanted of mostly dead packs, and of many small packs, into fuller ones. The old packs are then spare,
 * and go like any other object. Not thread-safe.
 */
final class PackShrinker {
    /**
     * The number of small packs with similar counts of copies that are merged into one. A pack is not merged with much
     * smaller ones, so a copy moves only a few times.
     */
    static final int SMALL_PACKS = 16;

    private static final int MAX_COPIES = 16_000;

    private final ArchiveContext context;
    private final ArchiveStore store;
    private final Sweep sweep;

    /** Small packs that wait to be merged, by the number of hexadecimal digits in their count of copies. */
    private final Map<Integer, List<Pack>> small = new HashMap<>();

    /** The packs whose copies go into the next new pack. */
    private final List<Pack> group = new ArrayList<>();

    private long groupBytes;
    private int groupCopies;
    private Scope scope;

    /** Which packs are copied. None are if the store takes no new pack, or another prune may run. */
    enum Scope {
        NO_PACKS,
        MOSTLY_DEAD,
        ALSO_SMALL
    }

    /**
     * @param staying the copies that stay, by the names under which they are wanted
     * @param dead the number of the other copies, with their size
     */
    record Pack(ObjectStorage.Info object, Map<ObjectName, CopyLocation> staying, long dead, long deadBytes) {
        long stayingBytes() {
            return staying.values().stream()
                    .mapToLong(copy -> Objects.requireNonNull(copy.in()).bytes())
                    .sum();
        }
    }

    PackShrinker(ArchiveContext context, ArchiveStore store, Sweep sweep, Scope scope) {
        this.context = context;
        this.store = store;
        this.sweep = sweep;
        this.scope = scope;
    }

    /** @param replaced whether the table has other copies for some in this pack, as after a repair or a killed prune */
    void offer(Pack pack, boolean replaced) throws FsException, IOException {
        if (replaced || pack.stayingBytes() < pack.deadBytes) {
            add(pack);
        } else if (scope == Scope.ALSO_SMALL
                && pack.object.bytes() < PackWriter.FULL_BYTES / 2
                && pack.staying.size() + pack.dead < MAX_COPIES / 2) {
            List<Pack> similar = small.computeIfAbsent(
                    Integer.toHexString(pack.staying.size()).length(), _ -> new ArrayList<>());
            similar.add(pack);
            if (similar.size() == SMALL_PACKS) {
                for (Pack one : similar) {
                    add(one);
                }
                similar.clear();
            }
        }
    }

    private void add(Pack pack) throws FsException, IOException {
        if (groupBytes + pack.stayingBytes() > PackWriter.FULL_BYTES
                || groupCopies + pack.staying.size() > MAX_COPIES) {
            flush();
        }
        group.add(pack);
        groupBytes += pack.stayingBytes();
        groupCopies += pack.staying.size();
    }

    /** Moves the copies of the queued packs into one new pack. */
    void flush() throws FsException, IOException {
        List<Pack> packs = new ArrayList<>(scope == Scope.NO_PACKS ? List.of() : group);
        group.clear();
        groupBytes = 0;
        groupCopies = 0;
        if (packs.isEmpty()) {
            return;
        }
        // Deletions come first, because they free space without needing any.
        sweep.flush();
        Map<CopyLocation, CopyLocation> moved = Map.of();
        try {
            moved = sweep.isDryRun() ? moved : copy(packs);
        } catch (IOException e) {
            store.check(Need.READ);
            scope = Scope.NO_PACKS;
            sweep.problem("packs are not shrunk, since a new pack could not be written and read back: " + Reason.of(e));
            return;
        }
        sweep.moved(packs, moved);
    }

    /** Returns the new location of each copy. It takes the packs that cannot be read out of the list. */
    private Map<CopyLocation, CopyLocation> copy(List<Pack> packs) throws IOException {
        SequencedMap<CopyLocation, BatchReader.Item> items = new LinkedHashMap<>();
        packs.forEach(pack -> pack.staying
                .values()
                .forEach(at -> items.put(
                        at,
                        new BatchReader.Item(
                                List.of(new Copy(store, at)),
                                Objects.requireNonNull(at.in()).bytes()))));
        try (NewPack<CopyLocation> fuller = new NewPack<>(context, store, true);
                BatchReader<CopyLocation, Read> reader = BatchReader.of(context.stores(), CopyAccess.EXACT, items)) {
            for (Pack pack : List.copyOf(packs)) {
                Map<CopyLocation, PackWriter.Encoded> copies = new LinkedHashMap<>();
                try {
                    for (CopyLocation at : new LinkedHashSet<>(pack.staying.values())) {
                        try (Read read = reader.take(at)) {
                            copies.put(
                                    at,
                                    PackWriter.encode(
                                            at.name(),
                                            MemorySegment.ofArray(Objects.requireNonNull(
                                                    read.orThrow().whole()))));
                        }
                    }
                } catch (ObjectException e) {
                    packs.remove(pack);
                    // A listing does not show for all storage classes that a pack is cold.
                    if (!(e instanceof ColdObjectException)) {
                        sweep.problem(Storages.where(store.location(), pack.object.name())
                                + " is not shrunk, since it cannot be read: " + Reason.of(e)
                                + "; 'scoutfs archive verify' finds the files");
                    }
                    continue;
                }
                for (Map.Entry<CopyLocation, PackWriter.Encoded> copy : copies.entrySet()) {
                    fuller.add(copy.getKey(), copy.getValue());
                }
            }
            return fuller.finish();
        }
    }
}

package org.scoutfs.archive.prune;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.scoutfs.archive.storage.ColdObjectException;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.RejectedObjectException;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.transfer.OrderedRequests;
import org.scoutfs.archive.transfer.StoreLink;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Frees the unused space in packs. It copies the objects that are still needed from mostly obsolete packs, and from
 * many small packs, into fuller packs, and then deletes the old ones. Not thread-safe.
 */
final class PackShrinker {
    /**
     * The number of small packs with similar object counts that are merged into one. A pack is not merged with much
     * smaller ones, because each move costs a reader another request.
     */
    static final int SMALL_PACKS = 16;

    private static final int MAX_OBJECTS = 16_000;

    private final ArchiveStore store;
    private final Deletions deletions;
    private final Report report;
    private final long now;
    private final boolean dryRun;

    /**
     * Small packs that wait to be merged, grouped by the number of hexadecimal digits in their count of needed objects.
     */
    private final Map<Integer, List<Pack>> small = new HashMap<>();

    /** The packs whose needed objects go into the next new pack. */
    private final List<Pack> group = new ArrayList<>();

    private long groupBytes;
    private int groupObjects;
    private boolean enabled;

    /** The new locations of the copies in a pack, by their old offsets. */
    private record MoveList(String pack, SortedMap<Long, CopyLocation.Part> locations) {}

    /**
     * A pack that holds at least one needed object.
     *
     * @param objects the total number of objects in it
     * @param bytes the total size of these objects
     */
    record Pack(ObjectStorage.Info info, List<CopyLocation> needed, int objects, long bytes) {
        Deletions.Entry deletion() {
            return new Deletions.Entry(
                    info, objects - needed.size(), bytes - PackShrinker.bytes(needed), needed.size());
        }
    }

    /** @param allowed whether packs may be shrunk; true only if no other prune can run */
    PackShrinker(ArchiveStore store, Deletions deletions, Report report, long now, boolean dryRun, boolean allowed) {
        this.store = store;
        this.deletions = deletions;
        this.report = report;
        this.now = now;
        this.dryRun = dryRun;
        this.enabled = allowed;
    }

    private static CopyLocation.Part part(CopyLocation location) {
        return Objects.requireNonNull(location.in());
    }

    static long bytes(List<CopyLocation> locations) {
        return locations.stream().mapToLong(location -> part(location).bytes()).sum();
    }

    /**
     * Queues a pack for shrinking if it is mostly obsolete, or for merging if it is small.
     *
     * @param hasMoved whether new locations are listed for copies in the pack, by a repair or by a prune that was
     *     killed
     */
    void offer(Pack pack, boolean hasMoved) throws FsException, IOException {
        if (hasMoved && enabled && isCopied(pack)) {
            deletions.add(pack.deletion());
            // An earlier prune has already copied this pack's needed objects. Delete it now, before they can be moved
            // again.
            deletions.flush();
        } else if (hasMoved || bytes(pack.needed) < pack.bytes / 2) {
            add(pack);
        } else if (pack.bytes < PackWriter.FULL_BYTES / 2 && pack.objects < MAX_OBJECTS / 2) {
            List<Pack> similar = small.computeIfAbsent(
                    Integer.toHexString(pack.needed.size()).length(), _ -> new ArrayList<>());
            similar.add(pack);
            if (similar.size() == SMALL_PACKS) {
                for (Pack one : similar) {
                    add(one);
                }
                similar.clear();
            }
        }
    }

    private boolean isCopied(Pack pack) throws IOException {
        try {
            SortedMap<Long, CopyLocation.Part> moved = store.moved().read(pack.info.name());
            List<CopyLocation> copies = new ArrayList<>();
            for (CopyLocation location : pack.needed) {
                CopyLocation.Part to = moved.get(part(location).offset());
                if (to == null || to.object().equals(pack.info.name())) {
                    return false;
                }
                copies.add(new CopyLocation(location.name(), to));
            }
            SmallObjects.readExactly(store.storage(), copies);
            return dryRun || store.moved().confirm(pack.info.name(), moved);
        } catch (IOException e) {
            store.checkPresent();
            return false;
        }
    }

    private void add(Pack pack) throws FsException, IOException {
        long bytes = bytes(pack.needed);
        if (groupBytes + bytes > PackWriter.FULL_BYTES || groupObjects + pack.needed.size() > MAX_OBJECTS) {
            shrinkQueued();
        }
        group.add(pack);
        groupBytes += bytes;
        groupObjects += pack.needed.size();
    }

    /** Moves the needed objects of the queued packs into one new pack, and deletes the old packs. */
    void shrinkQueued() throws FsException, IOException {
        List<Pack> packs = List.copyOf(group);
        group.clear();
        groupBytes = 0;
        groupObjects = 0;
        if (packs.isEmpty() || !enabled) {
            return;
        }
        // Pending deletions come first, because they free space without needing any.
        deletions.flush();
        for (Pack pack : dryRun ? packs : move(packs)) {
            deletions.add(pack.deletion());
        }
        deletions.flush();
    }

    /**
     * Copies the needed objects of packs into a new pack, verifies it, and stores a list of the new locations for each
     * old pack.
     *
     * @return the old packs that can be deleted
     */
    private List<Pack> move(List<Pack> packs) throws FsException, IOException {
        List<Pack> copied = new ArrayList<>();
        List<CopyLocation> locations = new ArrayList<>();
        try {
            write(packs, copied, locations);
            if (!locations.isEmpty()) {
                verify(locations);
            }
        } catch (IOException e) {
            store.checkPresent();
            enabled = false;
            report.problem(
                    "packs are not shrunk, since a new pack could not be written and read back: " + Reason.of(e));
            ObjectStorage.Info written = locations.isEmpty()
                    ? null
                    : store.storage().info(locations.getFirst().object());
            if (written != null) {
                deletions.addUncounted(written);
            }
            return List.of();
        }
        return copied.isEmpty() ? copied : writeLists(copied, locations);
    }

    /**
     * Stores for each copied pack the list of its objects' new locations, and reads the list back.
     *
     * @return the old packs that can be deleted
     */
    private List<Pack> writeLists(List<Pack> copied, List<CopyLocation> locations) throws FsException, IOException {
        // Stop if another prune has taken over the store: it may have listed other locations for these packs, and
        // removed the new pack.
        deletions.check();
        Iterator<CopyLocation> to = locations.iterator();
        List<MoveList> lists = new ArrayList<>();
        for (Pack pack : copied) {
            SortedMap<Long, CopyLocation.Part> moved = new TreeMap<>();
            pack.needed.forEach(from -> moved.put(part(from).offset(), part(to.next())));
            lists.add(new MoveList(pack.info.name(), moved));
        }
        StoreLink link = store.storage().requestLink();
        List<MoveList> written = OrderedRequests.all(link, lists, list -> {
            store.moved().write(list.pack, list.locations);
            return list;
        });
        try {
            Iterator<Boolean> confirmed = OrderedRequests.all(
                            link, written, list -> store.moved().confirm(list.pack, list.locations))
                    .iterator();
            List<Pack> listed = new ArrayList<>();
            for (Pack pack : copied) {
                String name = pack.info.name();
                if (confirmed.next()) {
                    listed.add(pack);
                } else {
                    report.problem(
                            report.fullName(name) + " stays, since " + report.fullName(MovedObjects.PREFIX + name)
                                    + " did not read back as it was written; check the store, and prune again");
                }
            }
            return listed;
        } catch (RejectedObjectException e) {
            enabled = false;
            report.problem("packs are not shrunk: " + e.getMessage());
            return List.of();
        }
    }

    /** Writes the needed objects of packs into a new pack. Skips the packs that cannot be read. */
    private void write(List<Pack> packs, List<Pack> copied, List<CopyLocation> locations) throws IOException {
        try (PackWriter writer = store.newFullerPack(now);
                OrderedRequests<Pack, List<PackWriter.Encoded>> reads = new OrderedRequests<>(
                        store.storage().requestLink(), packs, pack -> readOrReplacements(pack.needed))) {
            for (int i = 0; i < packs.size(); i++) {
                Pack pack = packs.get(i);
                List<PackWriter.Encoded> copies = take(reads, i, pack);
                for (PackWriter.Encoded copy : copies) {
                    locations.add(writer.add(copy));
                }
                if (!copies.isEmpty()) {
                    copied.add(pack);
                }
            }
            if (!locations.isEmpty()) {
                writer.finish();
            }
        }
    }

    /** Returns the needed objects of a pack; an empty list if any of them cannot be read. */
    private List<PackWriter.Encoded> take(OrderedRequests<Pack, List<PackWriter.Encoded>> reads, int index, Pack pack)
            throws IOException {
        try {
            return reads.get(index);
        } catch (ColdObjectException e) {
            // A cold pack is skipped without an error. It gets this far if its class also has objects that can be read.
            return List.of();
        } catch (IOException e) {
            store.checkPresent();
            report.problem(report.fullName(pack.info.name()) + " is not shrunk, since it cannot be read: "
                    + Reason.of(e) + "; 'scoutfs archive verify' finds the files");
            return List.of();
        }
    }

    /** A repair leaves a damaged copy in its pack, and lists the replacement. */
    private List<PackWriter.Encoded> readOrReplacements(List<CopyLocation> needed) throws IOException {
        try {
            return SmallObjects.readExactly(store.storage(), needed);
        } catch (DamagedObjectException | EOFException e) {
            SortedMap<Long, CopyLocation.Part> moved =
                    store.moved().read(needed.getFirst().object());
            Iterator<PackWriter.Encoded> others = SmallObjects.readExactly(
                            store.storage(),
                            needed.stream()
                                    .filter(one -> !moved.containsKey(part(one).offset()))
                                    .toList())
                    .iterator();
            List<PackWriter.Encoded> all = new ArrayList<>();
            for (CopyLocation location : needed) {
                try (StoredObject replaced = moved.containsKey(part(location).offset()) ? store.open(location) : null) {
                    all.add(replaced == null ? others.next() : SmallObjects.readOne(location.name(), replaced));
                }
            }
            return all;
        }
    }

    private void verify(List<CopyLocation> locations) throws IOException {
        store.storage().makeDurable(locations.getFirst().object());
        SmallObjects.readExactly(store.storage(), locations);
    }
}

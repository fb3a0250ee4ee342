package org.scoutfs.archive.prune;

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
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.MovedObjects;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.SmallObjects;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;

/**
 * Copies what is needed of packs that are mostly dead, and of many small ones, into fuller packs. Then the old ones are
 * deleted. One thread.
 */
final class PackShrinker {
    /**
     * So many small packs with about as many objects become one. A pack is not merged with much smaller ones: each move
     * costs a reader another request.
     */
    static final int SMALL_PACKS = 16;

    private static final int MAX_OBJECTS = 16_000;

    private final ArchiveStore store;
    private final Deletions deletions;
    private final Report report;
    private final long now;
    private final boolean dryRun;

    /** Small packs, by the number of hexadecimal digits of their count of objects. */
    private final Map<Integer, List<Pack>> small = new HashMap<>();

    /** The packs that become the next new one. */
    private final List<Pack> group = new ArrayList<>();

    private long groupBytes;
    private int groupObjects;
    private Mode mode;
    private boolean announced;

    private enum Mode {
        UNCHECKED,
        ON,
        OFF
    }

    /**
     * A pack of which something is needed.
     *
     * @param objects how many it has in all
     * @param bytes of all of them
     */
    record Pack(ObjectStorage.Info info, List<CopyLocation> needed, int objects, long bytes) {
        Deletions.Entry deletion() {
            return new Deletions.Entry(
                    info, objects - needed.size(), bytes - PackShrinker.bytes(needed), needed.size());
        }
    }

    /** @param allowed whether no other prune can run */
    PackShrinker(ArchiveStore store, Deletions deletions, Report report, long now, boolean dryRun, boolean allowed) {
        this.store = store;
        this.deletions = deletions;
        this.report = report;
        this.now = now;
        this.dryRun = dryRun;
        this.mode = allowed ? Mode.UNCHECKED : Mode.OFF;
    }

    private static CopyLocation.Part part(CopyLocation place) {
        return Objects.requireNonNull(place.in());
    }

    static long bytes(List<CopyLocation> places) {
        return places.stream().mapToLong(place -> part(place).bytes()).sum();
    }

    /** @param hasMoved whether a prune was killed after it had written the pack's list of moves */
    void offer(Pack pack, boolean hasMoved) throws FsException, IOException {
        if (hasMoved && isOn() && isCopied(pack)) {
            deletions.add(pack.deletion());
            // before the copy can move on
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

    private boolean isOn() throws IOException {
        if (mode == Mode.UNCHECKED) {
            mode = Mode.ON;
            for (AgentStatuses.Status status : store.statuses().list()) {
                if (status.mayStillRun(now) && !status.knows(ArchiveStore.MOVES_VERSION)) {
                    report.line("packs are not repacked: the agent " + status.agent() + " is of an earlier release and"
                            + " would not find their contents; upgrade it, and prune again an hour later");
                    mode = Mode.OFF;
                    break;
                }
            }
        }
        return mode == Mode.ON;
    }

    private boolean isCopied(Pack pack) throws IOException {
        try {
            SortedMap<Long, CopyLocation.Part> moved = store.moved().read(pack.info.name());
            List<CopyLocation> copies = new ArrayList<>();
            for (CopyLocation place : pack.needed) {
                CopyLocation.Part to = moved.get(part(place).offset());
                if (to == null || to.object().equals(pack.info.name())) {
                    return false;
                }
                copies.add(new CopyLocation(place.name(), to));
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
            finish();
        }
        group.add(pack);
        groupBytes += bytes;
        groupObjects += pack.needed.size();
    }

    /** Repacks what is due. */
    void finish() throws FsException, IOException {
        List<Pack> packs = List.copyOf(group);
        group.clear();
        groupBytes = 0;
        groupObjects = 0;
        if (packs.isEmpty() || !isOn()) {
            return;
        }
        // first what frees space without needing any
        deletions.flush();
        for (Pack pack : dryRun ? announce(packs) : move(packs)) {
            deletions.add(pack.deletion());
        }
        deletions.flush();
    }

    private List<Pack> announce(List<Pack> packs) {
        if (store.version() < ArchiveStore.MOVES_VERSION && !announced) {
            report.line("would raise" + raising());
        }
        announced = true;
        return packs;
    }

    private String raising() {
        return " the store " + store.location() + " to version " + ArchiveStore.MOVES_VERSION
                + " for repacking: earlier releases refuse it then";
    }

    /** @return the packs that can be deleted */
    private List<Pack> move(List<Pack> packs) throws FsException, IOException {
        List<Pack> copied = new ArrayList<>();
        List<CopyLocation> places = new ArrayList<>();
        try {
            write(packs, copied, places);
            if (!places.isEmpty()) {
                verify(places);
            }
        } catch (IOException e) {
            store.checkPresent();
            mode = Mode.OFF;
            report.problem(
                    "packs are not repacked, since a new one could not be written and read back: " + Reason.of(e));
            if (!places.isEmpty()) {
                store.storage().delete(List.of(places.getFirst().object()));
            }
            return List.of();
        }
        return copied.isEmpty() ? copied : writeLists(copied, places);
    }

    /** @return the packs that can be deleted */
    private List<Pack> writeLists(List<Pack> copied, List<CopyLocation> places) throws FsException, IOException {
        // another prune that has taken over may have written these lists, and removed the new pack
        deletions.check();
        if (store.version() < ArchiveStore.MOVES_VERSION) {
            store.raiseVersion(ArchiveStore.MOVES_VERSION);
            report.line("raised" + raising());
        }
        Iterator<CopyLocation> to = places.iterator();
        Map<String, SortedMap<Long, CopyLocation.Part>> lists = new HashMap<>();
        for (Pack pack : copied) {
            SortedMap<Long, CopyLocation.Part> moved = new TreeMap<>();
            pack.needed.forEach(from -> moved.put(part(from).offset(), part(to.next())));
            store.moved().write(pack.info.name(), moved);
            lists.put(pack.info.name(), moved);
        }
        try {
            List<Pack> listed = new ArrayList<>();
            for (Pack pack : copied) {
                String name = pack.info.name();
                if (store.moved().confirm(name, Objects.requireNonNull(lists.get(name)))) {
                    listed.add(pack);
                } else {
                    report.problem(report.where(name) + " stays, since " + report.where(MovedObjects.PREFIX + name)
                            + " did not read back as it was written; check the store, and prune again");
                }
            }
            return listed;
        } catch (RejectedObjectException e) {
            mode = Mode.OFF;
            report.problem("packs are not repacked: " + e.getMessage());
            return List.of();
        }
    }

    /** Leaves out the packs that cannot be read. */
    private void write(List<Pack> packs, List<Pack> copied, List<CopyLocation> places) throws IOException {
        try (PackWriter writer = store.newFullerPack(now)) {
            for (Pack pack : packs) {
                List<PackWriter.Encoded> copies = read(pack);
                for (PackWriter.Encoded copy : copies) {
                    places.add(writer.add(copy));
                }
                if (!copies.isEmpty()) {
                    copied.add(pack);
                }
            }
            if (!places.isEmpty()) {
                writer.finish();
            }
        }
    }

    /** None if one of them cannot be read. */
    private List<PackWriter.Encoded> read(Pack pack) throws IOException {
        try {
            return SmallObjects.readExactly(store.storage(), pack.needed);
        } catch (ColdObjectException e) {
            // some classes do not show in a listing
            return List.of();
        } catch (IOException e) {
            store.checkPresent();
            report.problem(report.where(pack.info.name()) + " is not repacked: " + Reason.of(e)
                    + "; 'scoutfs archive verify' finds the files");
            return List.of();
        }
    }

    private void verify(List<CopyLocation> places) throws IOException {
        store.storage().makeDurable(places.getFirst().object());
        SmallObjects.readExactly(store.storage(), places);
    }
}

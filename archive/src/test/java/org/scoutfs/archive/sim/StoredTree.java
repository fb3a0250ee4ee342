package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.archive.past.Outcome;
import org.scoutfs.archive.past.RestorePlan;
import org.scoutfs.archive.sim.KnownTree.Contents;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;

/**
 * A state of a catalog with the contents that stores have for it. Making one checks it: its tree existed, and each file
 * has a sound copy of contents that it had, no older than those that status called archived.
 */
final class StoredTree {
    /** The moments that had its names, attributes, sizes and times. */
    final TreeHistory.Span moments;

    private final World world;
    private final SimulatedStore source;
    private final CatalogState state;
    private final String name;
    private final KnownTree then;

    /** The latest copies of each regular file that is not empty, by its id. */
    private final Map<Integer, List<Copy>> copies = new HashMap<>();

    /** Inodes whose only copies another store had, and has pruned. */
    private final Set<Long> pruned = new HashSet<>();

    /** The names of all contents that its inodes have records of. */
    private final Set<ObjectName> names = new HashSet<>();

    private record Copy(SimulatedStore store, ArchiveRecord record, boolean interim) {}

    /** @param stores that have contents for it */
    StoredTree(World world, SimulatedStore store, CatalogState state, List<SimulatedStore> stores)
            throws FsException, IOException {
        this.world = world;
        this.source = store;
        this.state = state;
        this.name = state + " of " + store;
        SeenTree seen = SeenTree.of(store.catalog().lookup(state));
        moments = world.found.computeIfAbsent(
                state, _ -> world.history.find(seen, new TreeHistory.Span(0, firstPublished(state)), name));
        then = world.history.at(moments.last());
        for (Map.Entry<String, Node> path : then.paths().entrySet()) {
            Node node = path.getValue();
            if (node.isRegular() && node.contents.bytes.size > 0) {
                copies.put(node.id, latest(seen.paths.get(path.getKey()), state, store, stores));
                check(node, stores);
            }
        }
        world.count(Event.STATE_CHECKED);
    }

    /** A state that a restore has published again is no later than its original. */
    private int firstPublished(CatalogState state) {
        return world.published.entrySet().stream()
                .filter(one -> one.getKey().equals(state)
                        || state.seq() == 0 && one.getKey().id() == state.id())
                .mapToInt(Map.Entry::getValue)
                .min()
                .orElseThrow();
    }

    /** Checks all states that a store has. */
    static void checkAll(World world, SimulatedStore store) throws FsException, IOException {
        List<CatalogState> states = store.catalog().states();
        for (SimulatedStore retired : world.retired) {
            if (retired.heir == store) {
                KeptPast.requireInherited(world, retired);
            }
        }
        world.require(store.promisedMoment == 0 || !states.isEmpty(), "%s has lost all states", store);
        for (CatalogState state : states) {
            if (!store.wasDamaged(state) && !store.hasGivenUp(state)) {
                StoredTree stored = new StoredTree(world, store, state, List.of(store));
                stored.checkPlan(
                        store, RestorePlan.ofVolume(store.alone(ArchiveSettings.NONE), store.catalog(), state));
                world.require(
                        !state.equals(states.getLast()) || stored.moments.last() >= store.promisedMoment,
                        "the latest state, %s, is of %s, but one of change %d was there",
                        stored.name,
                        stored.moments,
                        store.promisedMoment);
            }
        }
    }

    /** Null if there is none that can be read. */
    static @Nullable StoredTree latest(World world, SimulatedStore store) throws FsException, IOException {
        CatalogState state = store.catalog().latest();
        return state == null || store.wasDamaged(state) ? null : new StoredTree(world, store, state, List.of(store));
    }

    private List<Copy> latest(SeenTree.Inode inode, CatalogState state, SimulatedStore own, List<SimulatedStore> stores)
            throws IOException {
        List<Copy> all = new ArrayList<>();
        for (SimulatedStore store : stores) {
            all.add(new Copy(store, ArchiveRecord.of(inode.ino(), inode.stored(), store.direct()), false));
            all.add(new Copy(store, ArchiveRecord.interim(inode.ino(), inode.stored(), store.direct()), true));
        }
        all.removeIf(copy -> copy.record == null);
        for (SimulatedStore retired : world.retired) {
            if (stores.contains(retired.heir)) {
                addInherited(retired, inode, all);
            }
        }
        all.forEach(copy -> names.add(copy.record.object()));
        ArchiveRecord.all(inode.ino(), inode.stored()).keySet().forEach(record -> names.add(record.object()));
        int gone = 0;
        for (Copy copy : all) {
            // A store may have pruned a state that another one still has, or have given up its past alone.
            if ((copy.store != own && world.prunedStates.contains(state) || copy.store.hasGivenUp(state))
                    && !copy.store.wasDamaged(copy.record)
                    && copy.store.read(copy.record) == null) {
                copy.store.countAsDamaged(copy.record);
                gone++;
            }
        }
        if (gone > 0 && gone == all.size()) {
            pruned.add(inode.ino());
        }
        long latest =
                all.stream().mapToLong(copy -> copy.record.version()).max().orElse(0);
        return all.stream().filter(copy -> copy.record.version() == latest).toList();
    }

    private static void addInherited(SimulatedStore retired, SeenTree.Inode inode, List<Copy> all) throws IOException {
        for (Map.Entry<ArchiveRecord, Boolean> record :
                ArchiveRecord.all(inode.ino(), inode.stored()).entrySet()) {
            ArchiveRecord found =
                    record.getKey().store() == retired.direct().id() ? retired.heir.inherited(record.getKey()) : null;
            if (found != null) {
                all.add(new Copy(retired.heir, found, record.getValue()));
            }
        }
    }

    private void check(Node node, List<SimulatedStore> stores) throws IOException {
        Contents promised = node.contents
                .andEarlier()
                .filter(one -> stores.stream()
                        .anyMatch(
                                store -> store.promisedContents.getOrDefault(one, Integer.MAX_VALUE) < moments.first()))
                .findFirst()
                .orElse(null);
        // An online file loses the record of a copy that the simulation has destroyed.
        boolean dropped = stores.stream().anyMatch(store -> store.hasLostObjectOf(node.ino));
        world.require(
                promised == null || !copies.get(node.id).isEmpty() || dropped,
                "%s has nothing for %s, although %s was archived",
                name,
                node,
                promised);
        for (Copy copy : copies.get(node.id)) {
            Contents stored = contents(node, moments.first(), copy);
            world.require(
                    stored != null,
                    "%s has %s with %s for %s, which had %s",
                    name,
                    copy,
                    copy.store.read(copy.record),
                    node,
                    node.contents.andEarlier().toList());
            world.require(
                    promised == null || stored == null || copy.interim || stored.isAtLeast(promised),
                    "%s has %s for %s, although %s was archived",
                    name,
                    stored,
                    node,
                    promised);
            if (copy.interim) {
                world.count(Event.INTERIM_COPY_CHECKED);
            }
        }
    }

    /** What a copy has; null if the file, as it was at a moment, cannot have got that. */
    private @Nullable Contents contents(Node node, int moment, Copy copy) throws IOException {
        ArchiveRecord record = copy.record;
        SparseBytes bytes = copy.store.read(record);
        if (bytes == null && !copy.store.wasDamaged(record)) {
            throw new AssertionError(name + " needs " + copy + " for " + node + ", which is gone");
        }
        Contents same = node.contents
                .andEarlier()
                .filter(one -> bytes == null ? one.bytes.size == record.size() : one.bytes.equals(bytes))
                .filter(one -> one.mtime == null || one.mtime.equals(record.mtime()))
                .findFirst()
                .orElse(null);
        if (same != null) {
            return same.mtime == null ? new Contents(same.bytes, same).at(record.mtime()) : same;
        }
        if (!copy.interim) {
            return null;
        }
        // It was read from a file that changed meanwhile, or from a later file of the same name.
        Stream<Contents> later = world.history.at(moment).paths().entrySet().stream()
                .filter(path -> path.getValue().id == node.id)
                .flatMap(path -> world.history.contents(path.getKey(), moment).stream());
        List<SparseBytes> had = Stream.concat(node.contents.andEarlier(), later)
                .map(one -> one.bytes)
                .toList();
        SparseBytes read = bytes == null ? SparseBytes.EMPTY.withSize(record.size()) : bytes;
        return bytes == null || read.isMixOf(had) ? new Contents(read, null).at(record.mtime()) : null;
    }

    /** What a restore would choose; far cheaper than making the volume. */
    private void checkPlan(SimulatedStore store, RestorePlan plan) throws FsException, IOException {
        for (Node node : then.files()) {
            ContentsChoice.Choice choice = plan.file(node.ino);
            for (ContentsChoice.Copy chosen :
                    choice.outcome() == Outcome.EARLIER_FILE ? List.<ContentsChoice.Copy>of() : choice.copies()) {
                Copy copy = new Copy(store, chosen.record(), chosen.interim());
                world.require(
                        names.contains(copy.record.object()) || isNamedLater(node, copy),
                        "a restore of %s guesses %s for %s",
                        name,
                        copy,
                        node);
                world.require(
                        contents(node, moments.first(), copy) != null,
                        "a restore of %s gives %s contents that it never had: %s",
                        name,
                        node,
                        copy);
            }
        }
    }

    /** Whether a later state of the same history has a record of a copy, which has the very contents of the file. */
    private boolean isNamedLater(Node node, Copy copy) throws FsException, IOException {
        if (copy.interim || copy.record.size() != node.contents.bytes.size) {
            return false;
        }
        for (CatalogState later : source.catalog().allStates()) {
            CatalogInode inode =
                    later.history().equals(state.history()) && later.compareTo(state) > 0 && !source.wasDamaged(later)
                            ? source.catalog().lookup(later).inode(node.ino)
                            : null;
            if (inode != null
                    && ArchiveRecord.all(node.ino, inode).keySet().stream()
                            .anyMatch(record -> record.object().equals(copy.record.object()))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the state has a file with the very contents that it had then. */
    boolean isExact(Node node) {
        return copies.getOrDefault(node.id, List.of()).stream()
                .anyMatch(copy -> !copy.interim
                        && copy.record.mtime().equals(node.contents.mtime)
                        && copy.record.size() == node.contents.bytes.size);
    }

    /** Whether the state has contents for a path that were written after a time. */
    boolean hasContentsSince(String path, long seconds) {
        Node node = then.paths().get(path);
        return node != null
                && copies.getOrDefault(node.id, List.of()).stream()
                        .anyMatch(copy -> copy.record.mtime().seconds() >= seconds);
    }

    /**
     * Checks a volume that was made of this state.
     *
     * @param listed the paths that the restore has named
     * @return its tree, with the contents that reads have to give
     */
    KnownTree restored(Volume volume, SeenTree seen, Map<String, Outcome> listed) throws FsException, IOException {
        KnownTree tree = then.copy();
        world.require(
                seen.paths.keySet().equals(then.paths().keySet()),
                "a restore of %s has the names %s",
                name,
                seen.paths.keySet());
        world.throwFinding();
        for (Map.Entry<String, Node> path : then.paths().entrySet()) {
            Node node = path.getValue();
            if (copies.containsKey(node.id)) {
                Node restored =
                        restored(volume, path.getKey(), node, seen.paths.get(path.getKey()), listed.get(path.getKey()));
                tree.put(restored);
                if (restored.id != node.id) {
                    int slash = path.getKey().lastIndexOf('/');
                    tree.name(
                            then.paths().get(path.getKey().substring(0, Math.max(1, slash))).id,
                            path.getKey().substring(slash + 1),
                            restored.id);
                }
            }
        }
        String difference = TreeHistory.difference(tree, seen);
        world.require(difference == null, "in a restore of %s, %s", name, difference);
        return tree;
    }

    private Node restored(Volume volume, String path, Node node, SeenTree.Inode inode, @Nullable Outcome outcome)
            throws FsException, IOException {
        List<Copy> latest = copies.get(node.id);
        boolean sound = false;
        for (Copy copy : latest) {
            sound |= !copy.store.seemsDamaged(copy.record);
        }
        String what = "a restore of %s, which has %s for %s, lists it as %s".formatted(name, latest, path, outcome);
        world.require(outcome != null || !pruned.contains(node.ino), "%s, although it is gone", what);
        if (inode.size() == 0) {
            world.require(!sound && outcome == Outcome.UNFILLED, "%s and leaves it empty", what);
            world.count(Event.UNFILLED_FILE_LISTED);
            return node.withContents(new Contents(SparseBytes.EMPTY, null));
        }
        Copy copy = null;
        try (VolumeFile file = volume.open(inode.ino(), Volume.Access.READ)) {
            for (SimulatedStore store : world.stores) {
                ArchiveRecord record = ArchiveRecord.of(inode.ino(), file, store.direct());
                if (record != null && record.covers(file.state())) {
                    copy = new Copy(store, record, outcome == Outcome.INTERIM || outcome == Outcome.EARLIER_FILE);
                }
            }
        }
        if (copy == null) {
            throw new AssertionError(what + " and gives it no record");
        }
        world.require(
                !sound
                        || inode.ino() == node.ino
                                && (copy.record.version()
                                                == latest.getFirst().record.version()
                                        || outcome == null && isNamedLater(node, copy)),
                "%s and gives it %s",
                what,
                copy);
        for (int moment = moments.last(); moment >= (outcome == Outcome.EARLIER_FILE ? 0 : moments.first()); moment--) {
            Node had = world.history.at(moment).paths().get(path);
            boolean same = had != null
                    && had.isRegular()
                    && had.ino == inode.ino()
                    && had.mode == inode.mode()
                    && had.xattrs.equals(inode.xattrs());
            // A write that waited for its recall had no time yet when the state's moments were found.
            boolean isLater = same
                    && outcome == null
                    && moment > moments.first()
                    && had.contents.mtime != null
                    && !had.contents.mtime.equals(copy.record.mtime());
            Contents contents = same && !isLater ? contents(had, moment, copy) : null;
            if (contents != null) {
                world.require(
                        outcome != null || contents.bytes.equals(had.contents.bytes) || had.contents.mtime == null,
                        "%s and gives it earlier contents",
                        what);
                return had.withContents(contents);
            }
        }
        throw new AssertionError(what + " and gives it " + copy + ", which that name never had");
    }
}

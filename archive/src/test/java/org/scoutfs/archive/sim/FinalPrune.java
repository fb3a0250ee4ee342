package org.scoutfs.archive.sim;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.sim.KnownTree.Name;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.LargeName;
import org.scoutfs.archive.store.PackIndex;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.format.InodeItem;

/** Prunes stores that nothing else uses: the dry run is exact, and little more stays than is needed. */
final class FinalPrune {
    /** What a small object has beside its contents, with its share of a pack's index. */
    private static final long OBJECT_BYTES = 256;

    private static final long DAY_SECONDS = TimeUnit.DAYS.toSeconds(1);

    private FinalPrune() {}

    static void run(World world, VolumeLife life) throws Exception {
        // States from a clock that was a little ahead hold those after them back until that time has come.
        life.skipDays(1);
        removeFiles(world, life);
        life.skipDays(3);
        if (world.oneIn(4)) {
            leaveToAgents(world, life);
        } else if (world.oneIn(2)) {
            compareWithDryRun(world, life, true);
        } else {
            compareWithDryRun(world, life, false);
            life.skipDays(3);
            compareWithDryRun(world, life, false);
        }
        for (SimulatedStore store : world.stores) {
            requireSmall(world, life, store);
        }
    }

    private static void compareWithDryRun(World world, VolumeLife life, boolean now) throws Exception {
        Map<SimulatedStore, Prune.Result> announced = new HashMap<>();
        Map<SimulatedStore, Prune.Result> done = new HashMap<>();
        Map<SimulatedStore, Long> bytes = new HashMap<>();
        Map<SimulatedStore, Integer> states = new HashMap<>();
        for (SimulatedStore store : world.stores) {
            bytes.put(store, bytes(contents(store)));
            states.put(store, store.catalog().allStates().size());
        }
        life.await(life.commands.prune(
                world.stores, new Pruning(DAY_SECONDS, DAY_SECONDS, true, now, false), announced::putAll));
        life.await(life.commands.prune(
                world.stores, new Pruning(DAY_SECONDS, DAY_SECONDS, false, now, false), done::putAll));
        for (SimulatedStore store : world.stores) {
            Prune.Result would = announced.get(store);
            Prune.Result result = done.get(store);
            // a dry run reads no contents, so it cannot know that a pack is too damaged to be written anew
            boolean foundDamage = world.damaged && result.problems() > would.problems();
            world.require(
                    amounts(would).equals(amounts(result)) || foundDamage,
                    "the dry run has announced %s, prune has done %s",
                    would,
                    result);
            world.require(
                    states.get(store) - store.catalog().allStates().size() == result.states(),
                    "%s of %d states leaves %s",
                    result,
                    states.get(store),
                    store.catalog().states());
            world.require(
                    bytes(contents(store)) <= bytes.get(store) || !now && result.moved() > 0,
                    "prune has made %s larger",
                    store);
        }
        world.count(Event.DRY_RUN_COMPARED);
    }

    /** The time at which the condemned objects are due depends on the second of the run. */
    private static List<Long> amounts(Prune.Result result) {
        return List.of(
                result.objects(),
                result.bytes(),
                result.states(),
                result.kept(),
                result.moved(),
                result.problems(),
                result.condemned().states(),
                result.condemned().copies(),
                result.condemned().bytes());
    }

    /** The agents prune each week without any command. */
    private static void leaveToAgents(World world, VolumeLife life) throws Exception {
        Calm calm = new Calm(world, life);
        life.change(Pruning.keep(DAY_SECONDS, world.seconds()));
        life.setPolicy(ReleasePolicy.NEVER);
        life.agents.startAll(false);
        for (int week = 0; week < 3; week++) {
            life.skipDays(8);
            long start = world.seconds();
            for (SimulatedStore store : world.stores) {
                calm.poll("an agent has verified " + store, 2 * VolumeLife.PROGRESS_NANOS, () -> {
                    VerifyState state = VerifyState.read(store.plain());
                    return state != null && isSince(world, start, state.activeSeconds());
                });
                if (week > 0) {
                    calm.poll(
                            "an agent has pruned " + store,
                            VolumeLife.PROGRESS_NANOS,
                            () -> isSince(
                                    world, start, PruneState.read(store.plain()).triedSeconds()));
                }
            }
            // A week must not pass amid a prune, or between a change of marks and its state.
            life.advance(TimeUnit.MINUTES.toNanos(1));
        }
        calm.stopAgents();
        life.change(Pruning.keep(Pruning.LONG_SECONDS, world.seconds()));
        world.count(Event.PRUNED_BY_AGENT);
    }

    /** A time in the future is that of an earlier run with a wrong clock. */
    private static boolean isSince(World world, long start, long seconds) {
        return seconds >= start && seconds <= world.seconds() + 1;
    }

    /** So that packs are mostly dead, and removed files are still in segments of the latest state. */
    private static void removeFiles(World world, VolumeLife life) throws Exception {
        Machine machine = life.machines.getFirst();
        for (Name name : world.history.now().allNames()) {
            if (world.history.now().node(name.id()).isRegular() && world.oneIn(2)) {
                life.cluster.run(() -> life.user.remove(machine.node.vfs(), name));
            }
        }
        life.cluster.run(() -> life.user.addFile(machine.node.vfs()));
        life.cluster.run(life.programs::sync);
        ProcessLife once = life.commands.runOnce(false);
        life.await(once);
    }

    private static void requireSmall(World world, VolumeLife life, SimulatedStore store) throws Exception {
        world.require(
                store.catalog().states().size() == 1,
                "%s keeps the states %s",
                store,
                store.catalog().states());
        Set<ArchiveRecord> needed = new HashSet<>();
        SeenTree latest = SeenTree.of(store.catalog().lookup(store.catalog().latest()));
        for (SeenTree.Inode inode : latest.paths.values()) {
            needed.add(ArchiveRecord.of(inode.ino(), inode.stored(), store.direct()));
            needed.add(ArchiveRecord.interim(inode.ino(), inode.stored(), store.direct()));
            // A file keeps the copy from a retired store if it is truncated to nothing, or has only grown while
            // offline.
            InodeItem item = inode.stored().item();
            for (ArchiveRecord last :
                    ArchiveRecord.all(inode.ino(), inode.stored()).keySet()) {
                boolean grew = item.offlineBlocks() > 0
                        && last.size() < item.size()
                        && last.mtime().equals(item.mtime());
                if (item.size() == 0 || grew) {
                    needed.add(store.inherited(last));
                }
            }
        }
        needed.remove(null);
        Map<String, Long> living = new HashMap<>();
        for (ArchiveRecord record : needed) {
            CopyLocation.Part part = store.part(record);
            living.merge(
                    part == null ? record.location().object() : part.object(),
                    store.objectBytes(record) + OBJECT_BYTES,
                    Long::sum);
        }
        addSpareCopies(store, needed, living);
        SortedMap<String, Long> left = contents(store);
        left.keySet().removeAll(withCopiesOfUnarchivedFiles(world, life, store));
        // A writer may end between a pack and its table. If that pack is cold, a restored volume cannot rule out that a
        // file without a name needs it.
        Set<String> tables = store.list(ObjectStorage.TABLES).keySet();
        left.keySet()
                .removeIf(name -> world.restored
                        && name.startsWith(PackWriter.PREFIX)
                        && store.hasColdClass(name)
                        && !tables.contains(ObjectStorage.TABLES + name));
        left.forEach((name, bytes) -> {
            // Neither a cold pack nor one with damage can be written anew.
            boolean mayStay = !name.startsWith(PackWriter.PREFIX) || store.hasColdClass(name) || world.damaged;
            world.require(
                    living.containsKey(name) && (mayStay || bytes <= 2 * living.get(name) + 16 * OBJECT_BYTES),
                    "after prune %s has %s with %d bytes, of which %s are needed",
                    store,
                    name,
                    bytes,
                    living.get(name));
        });
    }

    /** A killed agent may have left a second copy. If the recorded one is damaged, that is the last sound one. */
    private static void addSpareCopies(SimulatedStore store, Set<ArchiveRecord> needed, Map<String, Long> living)
            throws Exception {
        Set<Long> damaged = store.direct().damage().inos();
        for (ArchiveRecord record : needed) {
            if (!damaged.contains(record.object().ino())) {
                continue;
            }
            for (String name : contents(store).keySet()) {
                if (ArchiveStore.holdsCopies(name)
                        && !living.containsKey(name)
                        && store.direct().copiesIn(store.plain().info(name)).stream()
                                .anyMatch(copy ->
                                        copy.name().ino() == record.object().ino()
                                                && copy.name().version() == record.version())) {
                    living.put(name, store.objectBytes(record) + OBJECT_BYTES);
                }
            }
        }
    }

    /**
     * A file that cannot be archived keeps the copies with its number and version: one may be all that is left of it.
     */
    private static Set<String> withCopiesOfUnarchivedFiles(World world, VolumeLife life, SimulatedStore store)
            throws Exception {
        Set<Long> inos = new HashSet<>();
        for (Node file : world.history.now().files()) {
            if (!life.cluster.call(() -> life.isArchived(life.machines.getFirst(), file, store))) {
                inos.add(file.ino);
            }
        }
        Set<String> objects = new HashSet<>();
        for (String name : inos.isEmpty() ? Set.<String>of() : contents(store).keySet()) {
            LargeName large = LargeName.parse(name);
            if (large != null
                    ? inos.contains(large.ino())
                    : PackIndex.read(store.plain(), store.plain().info(name)).stream()
                            .anyMatch(location -> inos.contains(location.name().ino()))) {
                objects.add(name);
            }
        }
        return objects;
    }

    private static SortedMap<String, Long> contents(SimulatedStore store) throws IOException {
        SortedMap<String, Long> all = store.list("");
        all.keySet()
                .removeIf(name ->
                        !SimulatedStore.isContents(name) || name.matches(LargeName.PREFIX + "(store-|stamps/).*"));
        return all;
    }

    private static long bytes(Map<String, Long> objects) {
        return objects.values().stream().mapToLong(Long::longValue).sum();
    }
}

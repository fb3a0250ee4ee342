package org.scoutfs.archive.sim;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.sim.KnownTree.Node;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.Neighbours;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.host.DriftingClock;

/** The end of a seed: faults are over, so everything has to get done, and at known costs. */
final class Calm {
    private static final long POLL_NANOS = SECONDS.toNanos(2);

    /** What a small object has beside its contents, with its share of a pack's index. */
    private static final long OBJECT_BYTES = 256;

    private static final long MAX_IDLE_REQUESTS_A_DAY = 1100;

    private final World world;
    private final VolumeLife life;
    private final Agents agents;
    private final Machine first;

    Calm(World world, VolumeLife life) {
        this.world = world;
        this.life = life;
        this.agents = life.agents;
        this.first = life.machines.getFirst();
    }

    void run() throws Exception {
        endFaults();
        if (world.has(Feature.WISHES)) {
            new SettledWishes(world, life, this).run();
        }
        if (world.damaged) {
            repair();
        }
        Outage outage = Outage.prepare(world, life, this);
        awaitArchived();
        if (outage != null) {
            outage.run();
        }
        if (world.has(Feature.VIEWS)) {
            new HostViews(world, life).requireProgress(this);
            awaitArchived();
        }
        stopAgents();
        world.transferNanos = 0;
        archiveKnownChanges();
        if (world.has(Feature.IDLE_HOURS) && !world.has(Feature.DIRECTORY)) {
            idle();
        }
        for (SimulatedStore store : world.stores) {
            StoredTree.checkAll(world, store);
            requirePrivate(store);
        }
        if (world.has(Feature.PURGE)) {
            // The states then have trees that never existed, which the later steps would not know.
            new FinalPurge(world, life).run();
            readAll();
            return;
        }
        if (world.has(Feature.PRUNE)) {
            FinalPrune.run(world, life);
        }
        if (world.has(Feature.DAMAGE)) {
            damageLastCopies();
        }
        readAll();
        if (!world.damaged && !world.has(Feature.COLD) && !refusesObjects()) {
            if (world.has(Feature.FULL_DISK)) {
                clear();
                new SpaceCalm(world, life).run();
            } else if (world.has(Feature.MOVERS) && !world.has(Feature.DIRECTORY)) {
                clear();
                new MoverCalm(world, new MoverSite(world, life)).run();
            }
        }
    }

    /** Removes all files and their copies, so that the costs of what follows are known. */
    private void clear() throws Exception {
        stopAgents();
        for (KnownTree.Name name : world.history.now().allNames()) {
            if (world.history.now().node(name.id()).isRegular()) {
                life.cluster.run(() -> life.user.remove(first.node.vfs(), name));
            }
        }
        life.cluster.run(life.programs::sync);
        life.await(life.commands.runOnce(false));
        life.await(life.commands.prune(world.stores, Pruning.atOnce(0, 0), _ -> {}));
        world.stores.forEach(store -> store.storedBytes = 0);
    }

    /** Damages all copies of an online file, which a release then has to keep, and of an offline one, which is lost. */
    private void damageLastCopies() throws Exception {
        List<Node> two = List.of(addFile(), addFile());
        ReleasePolicy policy = agents.policy;
        life.setPolicy(ReleasePolicy.NEVER);
        life.await(life.commands.runOnce(false));
        life.setPolicy(policy);
        life.await(life.commands.release(List.of(two.getLast()), false));
        for (Node file : two) {
            for (SimulatedStore store : world.stores) {
                ArchiveRecord record = life.cluster.call(() -> life.record(file, store));
                if (store.read(record) != null) {
                    store.damage(record);
                }
            }
        }
        life.await(life.commands.release(List.of(two.getFirst()), false));
    }

    /** Adds a small file, durably. */
    Node addFile() throws Exception {
        Set<Integer> before = Set.copyOf(world.history.now().nodes.keySet());
        life.cluster.run(() -> life.user.addFile(first.node.vfs()));
        life.cluster.run(life.programs::sync);
        return files().stream()
                .filter(file -> !before.contains(file.id))
                .findFirst()
                .orElseThrow();
    }

    List<Node> files() {
        return world.history.now().files();
    }

    void endFaults() {
        world.note("faults end");
        life.programs.stop();
        life.machines.forEach(machine -> machine.setClock(0));
        world.endStoreFaults();
        life.await("all commands have ended and all programs are served", () -> {
            // one that was stopped may end only now
            agents.startAll(false);
            return life.programs.areOver()
                    && life.machines.stream()
                            .allMatch(machine -> machine.processes.stream()
                                    .allMatch(process -> process.isEnded() || agents.goesOn(process)));
        });
    }

    void stopAgents() {
        life.machines.forEach(agents::stop);
        life.await("the agents have stopped", agents::areOver);
    }

    /** Verify finds what is damaged, and repairs what can be. */
    private void repair() throws Exception {
        awaitRecords();
        stopAgents();
        // A prune that was killed has left its short keep-past, and expired states are not verified.
        life.change(Pruning.keep(Pruning.LONG_SECONDS, world.seconds()));
        life.cluster.run(life.programs::sync);
        for (SimulatedStore store : world.stores) {
            long damaged = damagedStates(store) + damagedCopies(store, false);
            life.await(life.commands.verify(
                    store,
                    false,
                    found -> world.require(
                            found >= damaged,
                            "verify finds %d of %d damaged copies and states in %s",
                            found,
                            damaged,
                            store)));
            if (damaged > 0) {
                life.await(life.commands.verify(store, true, _ -> {}));
                world.require(damagedCopies(store, true) == 0, "%s has damaged copies after a repair", store);
            }
        }
        agents.startAll(false);
    }

    private long damagedStates(SimulatedStore store) throws IOException {
        long damaged = 0;
        for (CatalogState state : store.catalog().states()) {
            boolean givenUp =
                    world.prunedStates.contains(state) || world.stores.stream().allMatch(one -> one.hasGivenUp(state));
            damaged += store.wasDamaged(state) && !givenUp ? 1 : 0;
        }
        return damaged;
    }

    private long damagedCopies(SimulatedStore store, boolean repairable) throws Exception {
        return life.cluster.call(() -> {
            long damaged = 0;
            for (Node file : files()) {
                if (life.isArchived(first, file, store) && store.read(life.record(file, store)) == null) {
                    damaged += repairable && isBad(file, store) ? 0 : 1;
                }
            }
            return damaged;
        });
    }

    /** Whether a file cannot be archived. In the simulation. */
    boolean isBad(Node file, SimulatedStore store) throws FsException {
        SparseBytes bytes = file.contents.bytes;
        long objectBytes = OBJECT_BYTES + (bytes.size < RandomUser.HUGE_BYTES ? bytes.size : bytes.storedBytes());
        return objectBytes > store.maxObjectBytes
                || RandomUser.isOffline(first.node.vfs(), file) && Reader.isLost(world, first, file);
    }

    void poll(String what, long nanos, Callable<Boolean> done) throws Exception {
        long start = world.nanos.getAsLong();
        while (!done.call()) {
            if (world.nanos.getAsLong() - start > nanos) {
                throw new AssertionError(
                        TimeUnit.NANOSECONDS.toSeconds(nanos) + " s without faults are not enough until " + what);
            }
            life.advance(POLL_NANOS);
        }
    }

    /** The files that a store lacks. */
    private List<Node> missing(SimulatedStore store, boolean alsoBad) throws Exception {
        return life.cluster.call(() -> {
            List<Node> missing = new ArrayList<>();
            for (Node file : files()) {
                if (!life.isArchived(first, file, store) && (alsoBad || !isBad(file, store))) {
                    missing.add(file);
                }
            }
            return missing;
        });
    }

    private void awaitRecords() throws Exception {
        for (SimulatedStore store : world.stores) {
            poll("all files are in " + store, VolumeLife.PROGRESS_NANOS, () -> {
                List<Node> missing = missing(store, false);
                world.say(store + " lacks " + missing);
                return missing.isEmpty();
            });
        }
    }

    /** Until the stores have everything, their catalogs have that, and status says so. */
    void awaitArchived() throws Exception {
        awaitRecords();
        for (SimulatedStore store : world.stores) {
            List<Node> bad = missing(store, true);
            poll("the catalog of " + store + " is current", VolumeLife.PROGRESS_NANOS, () -> {
                StoredTree latest = StoredTree.latest(world, store);
                return latest != null
                        && latest.moments.last() >= lastChange()
                        && files().stream().allMatch(file -> bad.contains(file) || latest.isExact(file));
            });
            store.promisedMoment = Math.max(store.promisedMoment, lastChange());
            boolean[] empty = {false};
            poll("status says that " + store + " has everything", VolumeLife.PROGRESS_NANOS, () -> {
                life.await(life.commands.status(store, nothing -> empty[0] = nothing));
                return empty[0] || !bad.isEmpty();
            });
            if (!bad.isEmpty() && bad.size() < files().size()) {
                world.count(Event.OTHERS_ARCHIVED_BESIDE_BAD_FILE);
            }
        }
    }

    /** A state that is the same after a power failure or a restore is not written again. */
    private int lastChange() {
        return world.history.last() == world.history.resumed() ? 0 : world.history.last();
    }

    /** New agents store what is new and nothing else, and fetch only what they release. */
    private void archiveKnownChanges() throws Exception {
        Map<SimulatedStore, SimulatedStore.Costs> before = new HashMap<>();
        world.stores.forEach(store -> before.put(store, store.costs()));
        world.stores.forEach(store -> store.packReads.clear());
        Map<SimulatedStore, Long> lacked = new HashMap<>();
        for (SimulatedStore store : world.stores) {
            // A store with a limit may still take a large file if most of it is holes.
            lacked.put(
                    store,
                    missing(store, true).stream()
                            .mapToLong(file -> OBJECT_BYTES + file.contents.bytes.storedBytes())
                            .sum());
        }
        int releases = world.events.getOrDefault(Event.RELEASE, 0);
        long startSeconds = world.seconds();
        long allowed = OBJECT_BYTES + life.cluster.call(() -> life.user.addFile(first.node.vfs()));
        life.cluster.run(life.programs::sync);
        agents.startAll(false);
        if (world.has(Feature.BUSY_FILES)) {
            allowed += saveBusyFiles();
        }
        awaitArchived();
        long lastBatchNanos = world.nanos.getAsLong() - TimeUnit.MILLISECONDS.toNanos(250);
        stopAgents();
        for (SimulatedStore store : world.stores) {
            SimulatedStore.Costs costs = store.costs().since(before.get(store));
            world.require(
                    costs.stored() <= allowed + lacked.get(store),
                    "%s has got %d bytes for changes that justify %d",
                    store,
                    costs.stored(),
                    allowed);
            // The stop may cut off the check of one batch. A check that finds damage or a change releases nothing.
            long largest = files().stream()
                    .mapToLong(file -> file.contents.bytes.storedBytes())
                    .max()
                    .orElse(0);
            boolean keeps = agents.policy.highPercent() > 100
                    && (!agents.policy.byAge() || agents.policy.afterSeconds() == Agents.MONTH_SECONDS);
            long mayFetch = costs.released()
                    + (keeps && costs.released() == 0
                            ? 0
                            : Math.max(largest + OBJECT_BYTES, store.fetchedSince(lastBatchNanos)))
                    + costs.released() / 32
                    + gaps(List.of(store), world.events.getOrDefault(Event.RELEASE, 0) - releases);
            world.require(
                    costs.fetched() <= mayFetch || world.damaged || world.has(Feature.BUSY_FILES) || refusesObjects(),
                    "%d bytes were fetched from %s to release %d",
                    costs.fetched(),
                    store,
                    costs.released());
            long stateSeconds = store.catalog().latest().unixSeconds();
            world.require(
                    stateSeconds >= startSeconds && stateSeconds <= world.seconds(),
                    "the latest state of %s has the time %d",
                    store,
                    stateSeconds);
        }
    }

    private boolean refusesObjects() {
        return world.stores.stream().anyMatch(store -> store.maxObjectBytes != Long.MAX_VALUE);
    }

    /**
     * Files that never settle are in a state of each store in time.
     *
     * @return how many bytes that may store
     */
    private long saveBusyFiles() throws Exception {
        long startSeconds = world.seconds();
        int firstMoment = world.history.last();
        int saves = world.events.getOrDefault(Event.SAVE_BY_RENAME, 0);
        // in a slow store no copy is recorded before its file has changed
        long uploadNanos = world.oneIn(2) ? 0 : Programs.BUSY_NANOS + SECONDS.toNanos(1) / 2;
        world.stores.forEach(store -> store.uploadNanos = uploadNanos);
        life.programs.changeBusyFiles();
        // a commit and a state until it is noticed, a minute until it is overdue, its pack, a commit and a state
        long limitMs = 10_000 + 60_000 + 30_000 + 10_000 + 2 * agents.catalogMs + 3 * agents.intervalMs;
        poll("the busy files are saved", MILLISECONDS.toNanos(limitMs) + 4 * world.stores.size() * uploadNanos, () -> {
            for (SimulatedStore store : world.stores) {
                StoredTree latest = StoredTree.latest(world, store);
                if (!latest.hasContentsSince("/" + RandomUser.LOG, startSeconds)
                        || !latest.hasContentsSince("/" + RandomUser.DOCUMENT, startSeconds)) {
                    return false;
                }
            }
            return true;
        });
        life.programs.stop();
        life.await("the program has ended", life.programs::areOver);
        world.stores.forEach(store -> store.uploadNanos = 0);
        world.count(Event.BUSY_FILES_SAVED);
        long logBytes = world.history.contents("/" + RandomUser.LOG, firstMoment).stream()
                .mapToLong(one -> one.bytes.size)
                .max()
                .orElseThrow();
        long logCopies = 3 + (world.seconds() - startSeconds) / 60;
        return logCopies * (logBytes + OBJECT_BYTES)
                + 2L * (world.events.get(Event.SAVE_BY_RENAME) - saves) * (200 + OBJECT_BYTES);
    }

    /** Two hours by the agent's clock, which runs faster than that of the cluster. */
    private void idle() throws Exception {
        int rate = 200;
        DriftingClock clock = new DriftingClock(life.cluster.simulation.clock(), first.node.host.threads());
        clock.drift(rate, SECONDS.toNanos(world.skippedSeconds));
        boolean allArchived = true;
        for (SimulatedStore store : world.stores) {
            allArchived &= missing(store, true).isEmpty();
        }
        if (!allArchived) {
            return;
        }
        ReleasePolicy policy = new ReleasePolicy(100 * Agents.MONTH_SECONDS, 90, 80, 600);
        life.change(TestContexts.policy(policy, 10));
        world.clockRate = rate;
        agents.start(
                new ProcessLife(world, first, ProcessLife.Role.AGENT, clock),
                new AgentOptions("/volume", false, false, false, 1, 1, 5000, 10_000, 60_000, true));
        life.advance(TimeUnit.HOURS.toNanos(1) / rate);
        List<SimulatedStore.Costs> before =
                world.stores.stream().map(SimulatedStore::costs).toList();
        life.advance(TimeUnit.HOURS.toNanos(2) / rate);
        for (int i = 0; i < before.size(); i++) {
            SimulatedStore.Costs costs = world.stores.get(i).costs().since(before.get(i));
            // each note of damage is read every ten minutes
            long forNotes = 12L * world.stores.get(i).list("damaged/").size();
            world.require(
                    12 * (costs.requests() - forNotes) <= MAX_IDLE_REQUESTS_A_DAY
                            && costs.stored() + costs.fetched() == 0,
                    "two idle hours cost %s",
                    costs);
        }
        world.count(Event.IDLE_HOURS);
        stopAgents();
        world.clockRate = 1;
    }

    private void requirePrivate(SimulatedStore store) throws IOException {
        Path directory = store.objects.directory();
        if (directory != null) {
            String modes = PosixFilePermissions.toString(Files.getPosixFilePermissions(directory));
            world.require(modes.endsWith("------"), "%s has the permissions %s", store, modes);
        }
    }

    /** Each file has its contents, and a recall fetches them once. */
    private void readAll() throws Exception {
        long needed = 0;
        int packed = 0;
        for (Node file : files()) {
            long largest = 0;
            boolean inPack = false;
            for (SimulatedStore store : world.stores) {
                ArchiveRecord record = life.cluster.call(() -> life.record(file, store));
                largest = Math.max(largest, record == null ? 0 : store.objectBytes(record));
                inPack |= record != null && Neighbours.isPacked(record.location());
            }
            packed += inPack && isOffline(file) ? 1 : 0;
            // the table of a large object is read with the 64 KiB before it
            needed += largest + largest / 32;
        }
        long before = fetched();
        world.stores.forEach(store -> store.packReads.clear());
        agents.startAll(true);
        Machine machine = world.any(life.machines);
        files().forEach(file -> life.programs.readUnchanged(machine, file));
        life.await("all files are read", life.programs::areOver);
        long allowed = (world.damaged ? 3 * needed : needed) + gaps(world.stores, packed);
        world.require(
                fetched() - before <= allowed, "recalls have fetched %d bytes, not %d", fetched() - before, allowed);
    }

    private boolean isOffline(Node file) throws Exception {
        return life.cluster.call(() -> {
            try (VolumeFile open = first.volume().open(file.ino, Volume.Access.READ)) {
                return open.state().offline() > 0;
            }
        });
    }

    /** A read of neighbours includes what lies between them. Only each request that this saves may cost one gap. */
    static long gaps(List<SimulatedStore> stores, int packedFiles) {
        // A copy that was read twice says nothing about how many were read together.
        List<Integer> reads = stores.stream()
                .flatMap(store -> store.packReads.stream())
                .distinct()
                .toList();
        return reads.stream()
                .sorted(Comparator.reverseOrder())
                .limit(Math.max(0, packedFiles - reads.size()))
                .mapToLong(bytes -> Math.min(bytes, Neighbours.MAX_GAP_BYTES))
                .sum();
    }

    private long fetched() {
        return world.stores.stream().mapToLong(store -> store.costs().fetched()).sum();
    }
}

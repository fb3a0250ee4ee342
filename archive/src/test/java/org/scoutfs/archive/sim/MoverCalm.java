package org.scoutfs.archive.sim;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.sim.SimulatedStore.Fault;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.format.IndexMark;

/** The end of a seed with movers: they share a backlog, in a known time (docs/dev/simulation.md#with-movers). */
final class MoverCalm {
    /** One fault may cost so much time, beyond what one host needs alone. */
    private static final long FAULT_NANOS = SECONDS.toNanos(150);

    private static final long LARGE_HOLE_BYTES = 260L << 20;

    /** What an object and its entry in the index of a pack have beyond the contents. */
    private static final int OVERHEAD_BYTES = 250;

    private final World world;
    private final MoverSite site;
    private final VolumeLife life;
    private final int copies;
    private final boolean large;

    MoverCalm(World world, MoverSite site) {
        this.world = world;
        this.site = site;
        this.life = site.life;
        // Each large file takes a quarter of a second to hash.
        this.large = world.oneIn(25);
        this.copies = large ? 2 : world.any(List.of(1, 2, 32, 32));
    }

    void run() throws Exception {
        site.startAgents(copies);
        life.advance(SECONDS.toNanos(world.random.nextInt(5)));
        life.cluster.run(() -> {
            for (int i = large ? 3 : 0; i > 0; i--) {
                site.write(LARGE_HOLE_BYTES, 100_000);
            }
            for (int i = large ? 0 : 20 + world.random.nextInt(30); i > 0; i--) {
                site.write(0, 1 + world.random.nextInt(world.oneIn(20) ? 150_000 : 20_000));
            }
        });
        archive();
        if (!large) {
            verify();
            site.request(BulkOrder.REQUEST_RELEASE);
            survive("release", "released", MoverSite::isReleased);
            site.request(BulkOrder.REQUEST_STAGE);
            long before = fetchedBytes();
            world.stores.forEach(store -> store.packReads.clear());
            boolean faulty = survive("stage", "staged", MoverSite::isStaged);
            world.require(
                    faulty || fetchedBytes() - before <= 2 * site.bytes() + Calm.gaps(world.stores, site.all.size()),
                    "%d bytes were fetched to stage %d",
                    fetchedBytes() - before,
                    site.bytes());
        }
        site.readAll();
        if (world.oneIn(10)) {
            requireNoMarks();
        }
    }

    private void archive() throws Exception {
        boolean changes = !large && world.oneIn(2);
        for (int i = 0; changes && i < 3; i++) {
            SeenBatches.Open batch = awaitBatch("copy");
            if (batch != null) {
                life.advance(world.random.nextLong(SECONDS.toNanos(3)));
                SpaceFiles.File file = file(world.any(batch.inos()));
                life.cluster.run(() -> site.files.grow(site.first, file, 1 + world.random.nextInt(1000), 0));
                world.count(Event.CHANGED_AT_MOVER);
            }
        }
        boolean faulty = survive("copy", "archived", site::isArchived);
        if (large && !world.batches.given.isEmpty()) {
            world.count(Event.LARGE_FILE_AT_MOVER);
        }
        for (SimulatedStore store : world.stores) {
            long needed = site.bytes() + (long) site.all.size() * (large ? 3 * VolumeFile.BLOCK : OVERHEAD_BYTES);
            world.require(
                    changes || faulty || store.storedBytes <= needed,
                    "%s has got %d bytes for %d",
                    store,
                    store.storedBytes,
                    needed);
        }
    }

    private long fetchedBytes() {
        return world.stores.stream().mapToLong(store -> store.costs().fetched()).sum();
    }

    private SpaceFiles.File file(long ino) {
        return site.all.stream().filter(file -> file.ino == ino).findAny().orElseThrow();
    }

    private SeenBatches.@Nullable Open awaitBatch(String job) {
        life.advanceUntil(SECONDS.toNanos(20), () -> world.batches.latest(job) != null);
        return world.batches.latest(job);
    }

    private long deadline() {
        return world.nanos.getAsLong()
                + FAULT_NANOS
                + SECONDS.toNanos(site.bytes() * world.stores.size()) / MoverSite.LINK_BYTES_PER_SECOND;
    }

    /** Waits for the end of a job. Returns whether it has had a fault. */
    private boolean survive(String job, String done, Predicate<FileFacts> holds) throws Exception {
        long deadline = deadline();
        boolean faulty = failAmid(job);
        site.await(done, deadline, holds);
        recover();
        return faulty;
    }

    /**
     * Returns whether there was a fault. A killed mover stays away, and a slow one stays slow, until the job is done.
     */
    private boolean failAmid(String job) throws Exception {
        if (world.oneIn(5) || awaitBatch(job) == null) {
            return false;
        }
        life.advance(world.random.nextLong(SECONDS.toNanos(4)));
        SeenBatches.Open batch = world.batches.latest(job);
        Machine mover = batch == null
                ? null
                : life.machines.stream().filter(batch::isAt).findAny().orElse(null);
        ProcessLife agent = mover == null ? null : life.agents.on(mover);
        if (agent == null) {
            return false;
        }
        switch (world.random.nextInt(7)) {
            case 0, 1 -> kill(agent, Event.MOVER_KILLED);
            case 2 -> kill(batch.giver(), Event.GIVER_KILLED);
            case 3 -> {
                life.agents.stop(mover);
                world.count(Event.MOVER_STOPPED);
            }
            case 4 -> slowDown(agent);
            case 5 -> crash(mover, batch.giver());
            default -> {
                SimulatedStore store = world.any(world.stores);
                store.fault = world.any(List.of(Fault.HUNG, Fault.DOWN, Fault.FULL, Fault.FLAKY));
                world.note(store + " is " + store.fault);
                life.advance(world.random.nextLong(SECONDS.toNanos(10)));
                store.fault = Fault.NONE;
                if (job.equals("release")) {
                    // A request fails if a copy cannot be read, and its user repeats it then.
                    site.await(
                            "answered",
                            deadline(),
                            file -> file.marks(IndexMark.Kind.RELEASE).isEmpty());
                    site.request(BulkOrder.REQUEST_RELEASE);
                }
            }
        }
        return true;
    }

    private void kill(ProcessLife process, Event event) {
        process.killAfter(world.random.nextInt(40));
        life.advanceUntil(SECONDS.toNanos(2), process::isEnded);
        process.kill();
        world.count(event);
        if (world.oneIn(2)) {
            life.advance(world.random.nextLong(SECONDS.toNanos(5)));
            site.startAgents(copies);
        }
    }

    /** Nobody takes files from an agent that has a lock. */
    private void slowDown(ProcessLife agent) {
        if (world.stores.stream().noneMatch(store -> store.archiver() == agent)) {
            agent.machine.linkBytesPerSecond = 20;
            world.count(Event.MOVER_SLOW);
        }
    }

    private void crash(Machine mover, ProcessLife giver) throws Exception {
        if (mover != site.first && mover != giver.machine && life.machines.size() > 2) {
            mover.processes.forEach(ProcessLife::kill);
            mover.node.crash();
            life.machines.remove(mover);
            world.count(Event.MOVER_CRASHED);
        }
    }

    private void recover() {
        life.machines.forEach(machine -> machine.linkBytesPerSecond = MoverSite.LINK_BYTES_PER_SECOND);
        life.await(
                "stopped agents have ended",
                () -> life.machines.stream()
                        .map(life.agents::on)
                        .allMatch(agent -> agent == null || life.agents.goesOn(agent)));
        site.startAgents(copies);
    }

    /** A verification finds exactly the copies that are damaged, whichever host reads them. */
    private void verify() throws Exception {
        SimulatedStore store = world.any(world.stores);
        List<FileFacts> facts = new ArrayList<>(site.facts());
        Collections.shuffle(facts, world.random);
        List<FileFacts> damaged = new ArrayList<>(facts.subList(0, world.random.nextInt(4)));
        for (FileFacts file : damaged) {
            store.damage(ArchiveRecord.of(file, store.direct()));
        }
        // The index has to show all files.
        life.advance(SECONDS.toNanos(11));
        world.batches.given.clear();
        Set<ArchiveRecord> inStates = new HashSet<>();
        for (CatalogState state : store.catalog().states()) {
            for (FileFacts file : damaged) {
                CatalogInode inode = store.catalog().lookup(state).inode(file.ino());
                if (inode != null) {
                    inStates.addAll(ArchiveRecord.all(file.ino(), inode).keySet());
                }
            }
        }
        long[] found = {-1};
        long deadline = deadline();
        ProcessLife command = life.commands.verify(store, false, count -> found[0] = count);
        boolean faulty = failAmid("verify");
        world.require(
                life.advanceUntil(deadline - world.nanos.getAsLong(), command::isEnded), "verify does not end in time");
        boolean storeFailed = !command.faultyStores.isEmpty();
        // An agent that takes over drops the record of a missing copy. That copy then counts for the earlier states,
        // too.
        Set<ArchiveRecord> recorded = new HashSet<>();
        site.facts().forEach(file -> recorded.addAll(ArchiveRecord.copies(file)));
        long dropped = damaged.stream()
                .filter(file -> !recorded.containsAll(ArchiveRecord.copies(file)))
                .count();
        // If no state names it, nothing needs it any more, and a verification that comes later rightly passes it by.
        long needed = damaged.stream()
                .filter(file -> !store.hasLostObjectOf(file.ino())
                        || recorded.contains(ArchiveRecord.of(file, store.direct()))
                        || inStates.contains(ArchiveRecord.of(file, store.direct())))
                .count();
        world.require(
                found[0] >= needed && (storeFailed || found[0] <= damaged.size() + dropped) || faulty && found[0] < 0,
                "verify finds %d of %d damaged copies",
                found[0],
                damaged.size());
        if (found[0] > 0 && damaged.stream().anyMatch(file -> world.batches.given.contains(file.ino()))) {
            world.count(Event.DAMAGE_AT_MOVER);
        }
        recover();
        if (!damaged.isEmpty()) {
            life.await(life.commands.verify(store, true, _ -> {}));
        }
    }

    /** Whatever killed processes have left goes within some minutes. */
    private void requireNoMarks() throws Exception {
        life.advance(MINUTES.toNanos(6));
        List<String> left = site.facts().stream()
                .flatMap(file -> file.attributes().keySet().stream())
                .filter(name -> name.matches(".*mark\\.(batch|order|reply)\\..*"))
                .toList();
        world.require(left.isEmpty(), "marks of batches are left: %s", left);
        world.count(Event.BATCH_MARKS_GONE);
    }
}

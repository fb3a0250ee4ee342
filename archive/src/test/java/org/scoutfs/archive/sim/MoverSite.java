package org.scoutfs.archive.sim;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.format.IndexMark;
import org.scoutfs.fs.Modes;

/** Hosts behind slow links, and a backlog of files for them. Methods run on the test's thread. */
final class MoverSite implements AutoCloseable {
    static final int LINK_BYTES_PER_SECOND = 20_000;

    final World world;
    final VolumeLife life;
    final SpaceFiles files;
    final List<SpaceFiles.File> all = new ArrayList<>();

    /** It writes the files, and never crashes. */
    final Machine first;

    MoverSite(World world, int hosts, Path unused) throws Exception {
        this(world, new VolumeLife(world, new RandomUser(world), hosts, (hosts + 4L) << 30));
        world.stores = ArchiveSimulation.stores(world, life.fsid, unused);
        life.mount();
        life.setUpArchive();
    }

    MoverSite(World world, VolumeLife life) {
        this.world = world;
        // The smallest batch takes 0.8 s, as 16 MiB do at 20 MB/s.
        world.memoryBytes = 16 * 16_000;
        this.life = life;
        this.files = new SpaceFiles(world);
        this.first = life.machines.getFirst();
        life.machines.forEach(machine -> machine.linkBytesPerSecond = LINK_BYTES_PER_SECOND);
    }

    /** Starts those that do not run. */
    void startAgents(int copies) {
        life.change(TestContexts.policy(ReleasePolicy.NEVER, 0));
        for (Machine machine : life.machines) {
            if (life.agents.on(machine) == null) {
                life.agents.start(
                        machine.process(ProcessLife.Role.AGENT),
                        new AgentOptions("/volume", false, false, false, copies, 64, 1000, 250, 60_000, true));
            }
        }
    }

    /** In the simulation. */
    void write(long holeBytes, long bytes) throws Exception {
        SpaceFiles.File file = files.create(first);
        file.holeBytes = holeBytes;
        file.size = holeBytes;
        SpaceFiles.open(
                first,
                file,
                Modes.O_WRONLY,
                open -> first.node
                        .vfs()
                        .write(
                                open,
                                Math.max(0, holeBytes - 1),
                                MemorySegment.ofArray(new byte[holeBytes == 0 ? 0 : 1]),
                                false));
        files.grow(first, file, bytes, 0);
        all.add(file);
    }

    /** Returns the bytes that are no holes. */
    long bytes() {
        return all.stream().mapToLong(file -> file.size - file.holeBytes).sum();
    }

    void request(BulkOrder order) throws Exception {
        life.cluster.run(() -> world.wishes.askForAll(first, order));
    }

    boolean isArchived(FileFacts file) {
        return ArchiveRecord.copies(file).size() == world.stores.size();
    }

    static boolean isReleased(FileFacts file) {
        return file.stat().onlineBlocks() == 0;
    }

    static boolean isStaged(FileFacts file) {
        return file.stat().offlineBlocks() == 0
                && file.marks(IndexMark.Kind.STAGE).isEmpty();
    }

    List<FileFacts> facts() throws Exception {
        List<Long> inos = all.stream().map(file -> file.ino).toList();
        return life.cluster.call(() -> first.volume().indexes().facts(inos, false, VolumeIndexes.Failed.THROW));
    }

    /** Polls until something holds for all files, which has to be before a time. */
    void await(String what, long untilNanos, Predicate<FileFacts> holds) throws Exception {
        for (List<FileFacts> left = facts(); !left.stream().allMatch(holds); left = facts()) {
            long last = left.stream().filter(holds.negate()).toList().getLast().ino();
            do {
                world.require(world.nanos.getAsLong() < untilNanos, "inode %d is not %s in time", last, what);
                life.advance(SECONDS.toNanos(2));
            } while (!holds.test(life.cluster.call(() -> VolumeLife.facts(first, last))));
        }
    }

    /** Reads all files, and compares them. */
    void readAll() throws Exception {
        life.cluster.run(() -> {
            for (SpaceFiles.File file : all) {
                files.read(first, file, 0);
            }
        });
        world.throwFinding();
    }

    @Override
    public void close() {
        life.close();
    }
}

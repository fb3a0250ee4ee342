package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.restore.StoredVersions;
import org.scoutfs.archive.restore.VolumeFromStore;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.catalog.VolumeRestore;
import org.scoutfs.error.FsException;
import org.scoutfs.host.HostClock;
import org.scoutfs.mount.Cluster;
import org.scoutfs.mount.Mount;
import org.scoutfs.vfs.Vfs;

/** A volume from its making until it is lost, with one or two mounts, an agent on each, and a user. */
final class VolumeLife implements AutoCloseable {
    private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(8);
    private static final int MOST_EVENTS = 3;

    private final Random random;
    private final TreeHistory history;
    private final RandomUser user;
    private final Cluster cluster;
    private final List<Cluster.Node> nodes = new ArrayList<>();
    private final List<SimulatedAgent> agents = new ArrayList<>();
    /** Whether what ran in this volume has ended. */
    private final List<BooleanSupplier> over = new ArrayList<>();

    private int kills;
    private int cuts;

    /** @param nanos when it begins: after the end of the volume before */
    VolumeLife(long seed, Random random, long nanos, TreeHistory history, RandomUser user) throws Exception {
        this.random = random;
        this.history = history;
        this.user = user;
        this.cluster = new Cluster(seed, 1);
        cluster.simulation.advance(nanos);
        nodes.add(cluster.member(0));
        if (random.nextInt(4) == 0) {
            nodes.add(cluster.client());
        }
    }

    int kills() {
        return kills;
    }

    int cuts() {
        return cuts;
    }

    /** When it ended. */
    long nanos() {
        return cluster.simulation.clock().nanoTime();
    }

    /**
     * Makes it of some state in the first store, mostly the latest, and reads all files. @return how many; 0 if there
     * was nothing in the store yet
     */
    int restore(List<StoreForTest> from) throws Exception {
        Cluster.Node node = nodes.getFirst();
        HostClock clock = node.host.clock();
        List<ArchiveStore> stores = new ArrayList<>();
        for (StoreForTest store : from) {
            stores.add(ArchiveStore.open(store.root(), random.nextLong()));
        }
        Catalog catalog = new Catalog(stores.getFirst().storage(), clock);
        TreeHistory.Promise promise = from.getFirst().promise();
        List<CatalogState> states = catalog.states();
        if (states.isEmpty()) {
            assertThat(promise).isEqualTo(TreeHistory.Promise.NOTHING);
            return 0;
        }
        boolean latest = random.nextInt(4) > 0;
        CatalogState state = latest ? states.getLast() : states.get(random.nextInt(states.size()));
        cluster.run(node::mount);
        VolumeRestore.Result result = cluster.call(() -> new VolumeRestore(
                        node.get().vfs().fileSystem(),
                        catalog.source(state),
                        new StoredVersions(stores),
                        (inodes, all) -> {})
                .run());
        assertThat(result.leftOut()).isZero();
        VolumeFromStore.giveStores(stores, state, node.get().fsid(), clock);
        stores.forEach(ArchiveStore::close);
        leave();

        cluster.run(node::mount);
        SimulatedAgent agent = agent(node, from);
        cluster.run(agent::startStaging);
        SeenTree seen;
        try {
            seen = cluster.call(() -> SeenTree.of(node.vfs(), true));
        } catch (AssertionError e) {
            throw new AssertionError("the agent that stages said: " + agent.said(), e);
        }
        history.restored(seen, latest ? promise : TreeHistory.Promise.NOTHING);
        from.forEach(store -> store.follow(latest && store == from.getFirst()));
        agent.life.end();
        awaitEnd();
        leave();
        return seen.paths.size();
    }

    private void leave() throws Exception {
        cluster.run(nodes.getFirst()::unmount);
        assertThat(cluster.check().problems()).isEmpty();
    }

    private void awaitEnd() {
        assertThat(cluster.simulation.advanceUntil(
                        TimeUnit.MINUTES.toNanos(10), () -> over.stream().allMatch(BooleanSupplier::getAsBoolean)))
                .isTrue();
        over.clear();
    }

    /** Lets it be used until all power fails for the last time. */
    void run(List<StoreForTest> stores) throws Exception {
        cluster.mountAll(nodes);
        begin(stores);
        for (int left = random.nextInt(MOST_EVENTS + 1); left > 0; left--) {
            cluster.simulation.advance(random.nextLong(MOST_NANOS));
            if (random.nextInt(3) == 0) {
                losePower();
                cluster.mountAll(nodes);
                Vfs vfs = nodes.getFirst().vfs();
                Set<Integer> torn = history.survived(cluster.call(() -> SeenTree.of(vfs, false)));
                cluster.run(() -> user.writeAgain(vfs, torn));
                begin(stores);
            } else {
                killAgent(stores);
            }
        }
        cluster.simulation.advance(random.nextLong(MOST_NANOS));
        losePower();
    }

    private SimulatedAgent agent(Cluster.Node node, List<StoreForTest> stores) throws Exception {
        SimulatedAgent agent = cluster.call(() -> new SimulatedAgent(cluster, node, stores, random, history));
        over.add(agent::isOver);
        return agent;
    }

    private void begin(List<StoreForTest> stores) throws Exception {
        agents.clear();
        for (Cluster.Node node : nodes) {
            if (random.nextBoolean()) {
                node.slowMetadata(TimeUnit.MICROSECONDS.toNanos(random.nextInt(500)));
            }
            SimulatedAgent agent = agent(node, stores);
            cluster.run(agent::start);
            agents.add(agent);
        }
        boolean[] ended = new boolean[1];
        over.add(() -> ended[0]);
        HostClock clock = nodes.getFirst().host.clock();
        List<Mount> mounts = nodes.stream().map(Cluster.Node::get).toList();
        nodes.getFirst().host.threads().virtual("user", () -> {
            try {
                use(clock, mounts);
            } catch (FsException | InterruptedException e) {
                assertThat(nodes).as("%s", e).anyMatch(Cluster.Node::isCut);
            } finally {
                ended[0] = true;
            }
        });
    }

    private void use(HostClock clock, List<Mount> mounts) throws FsException, InterruptedException {
        Mount mount = mounts.getFirst();
        while (!mount.isForced()) {
            user.change(mount.vfs());
            clock.sleep(TimeUnit.MILLISECONDS.toNanos(5 + random.nextInt(100)));
            if (random.nextInt(10) == 0) {
                int moment = history.done();
                for (Mount each : mounts) {
                    each.vfs().syncfs();
                }
                history.synced(moment);
                mount = mounts.get(random.nextInt(mounts.size()));
            }
        }
    }

    private void killAgent(List<StoreForTest> stores) throws Exception {
        int which = random.nextInt(agents.size());
        SimulatedAgent killed = agents.get(which);
        killed.life.endAfter(random.nextInt(300));
        cluster.simulation.advanceUntil(MOST_NANOS, killed.life::isEnded);
        killed.life.end();
        kills++;
        cluster.simulation.advance(random.nextLong(TimeUnit.SECONDS.toNanos(3)));
        SimulatedAgent next = agent(nodes.get(which), stores);
        cluster.run(next::start);
        agents.set(which, next);
    }

    /** First one machine, right after a write, and a moment later the others and the disks. */
    private void losePower() throws Exception {
        BooleanSupplier dead = nodes.getFirst().dieAfterWrites(1 + random.nextInt(60));
        cluster.simulation.advanceUntil(MOST_NANOS, dead);
        agents.getFirst().life.end();
        if (nodes.size() > 1) {
            cluster.simulation.advance(random.nextLong(TimeUnit.SECONDS.toNanos(5)));
        }
        cluster.losePower();
        agents.forEach(agent -> agent.life.end());
        cuts++;
        for (Cluster.Node node : nodes) {
            node.crash();
        }
        awaitEnd();
        assertThat(cluster.check().problems()).isEmpty();
    }

    @Override
    public void close() {
        cluster.close();
    }
}

package org.scoutfs.archive.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.agent.Devices;
import org.scoutfs.archive.agent.Explanation;
import org.scoutfs.archive.agent.Obstacles;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.Vfs;

/** A real agent with two stores on one simulated host, and a user on another. */
public final class RuledVolume implements AutoCloseable {
    public static final long TAPE = 7;
    public static final long DISK = 8;

    public final StringWriter lines = new StringWriter();
    public final AgentLog log = new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false);
    public final Cluster cluster = new Cluster(1, 1);
    public final List<ArchiveStore> stores;
    public final Vfs vfs;
    public final Volume volume;

    private final Cluster.Node node = cluster.member(0);
    private @Nullable Agent agent;
    private volatile boolean running;
    private long ids;

    public RuledVolume(Path directory) throws Exception {
        Cluster.Node user = cluster.client();
        cluster.mountAll(List.of(node, user));
        vfs = user.vfs();
        volume = new EmbeddedVolume(user.host, user.get(), cluster.meta::open);
        TestStores.createPacked(directory.resolve("tape"), TAPE, volume.fsid());
        TestStores.createPacked(directory.resolve("disk"), DISK, volume.fsid());
        stores = List.of(
                ArchiveStore.open(directory.resolve("tape"), 1), ArchiveStore.open(directory.resolve("disk"), 1));
    }

    public HostClock clock() {
        return node.host.clock();
    }

    public long now() {
        return node.host.clock().wallTime().seconds();
    }

    public void pause(long seconds) throws InterruptedException {
        node.host.clock().sleep(TimeUnit.SECONDS.toNanos(seconds));
    }

    /** Fails after ten simulated minutes. */
    public void await(String what, Callable<Boolean> condition) throws Exception {
        for (int second = 0; !condition.call(); second++) {
            assertThat(second).as("%s\n%s", what, lines).isLessThan(600);
            pause(1);
        }
    }

    public Agent agent(ReleasePolicy policy, List<ArchiveStore> with, boolean once, boolean dryRun) {
        return TestContexts.agent(
                with,
                TestContexts.policy(policy, 0),
                new AgentOptions("/volume", false, once, dryRun, 1, 1, 5000, 1000, 20_000, true),
                node.host,
                log,
                _ -> new EmbeddedVolume(node.host, node.get(), cluster.meta::open));
    }

    public void start(ReleasePolicy policy) {
        start(policy, stores);
    }

    public void start(ReleasePolicy policy, List<ArchiveStore> with) {
        start(agent(policy, with, false, false));
    }

    /** Starts an agent that has its stores and settings from the volume. */
    public void start(StoreOpener.Places places) {
        AgentOptions options = new AgentOptions("/volume", false, false, false, 1, 1, 5000, 1000, 20_000, true);
        start(new Agent(
                places,
                options,
                node.host,
                log,
                _ -> new EmbeddedVolume(node.host, node.get(), cluster.meta::open),
                (_, _, _) -> Devices.NONE));
    }

    public Host host() {
        return node.host;
    }

    private void start(Agent started) {
        agent = started;
        running = true;
        node.host.threads().platform("agent", () -> {
            try {
                started.run();
            } catch (Exception e) {
                throw new AssertionError(lines.toString(), e);
            } finally {
                running = false;
            }
        });
    }

    public void stop() throws Exception {
        if (agent != null) {
            agent.stop();
            await("the agent ends", () -> !running);
        }
    }

    public void setRules(String text) throws Exception {
        StoredRules.Names names = new StoredRules.Names(_ -> null, Map.of("tape", TAPE, "disk", DISK)::get);
        StoredRules.write(volume, StoredRules.encode(text.replace(';', '\n'), names, ++ids));
    }

    /** Makes those on the way that are missing. */
    public long directory(String path) throws FsException {
        long at = Vfs.ROOT_INO;
        for (String name : path.split("/")) {
            if (!name.isEmpty()) {
                Attributes found = vfs.lookupOrNull(CALLER, at, name.getBytes(UTF_8));
                at = (found != null ? found : vfs.mkdir(CALLER, at, name.getBytes(UTF_8), 0755)).ino();
            }
        }
        return at;
    }

    public long parent(String path) throws FsException {
        return directory(path.substring(0, path.lastIndexOf('/')));
    }

    public static byte[] name(String path) {
        return path.substring(path.lastIndexOf('/') + 1).getBytes(UTF_8);
    }

    public long create(String path, int size) throws FsException {
        OpenFile file =
                vfs.create(CALLER, parent(path), name(path), 0644, Modes.O_RDWR).file();
        vfs.write(file, 0, MemorySegment.ofArray(AgentFixture.bytes(file.ino(), size)), false);
        vfs.release(file);
        return file.ino();
    }

    public void move(String from, String to) throws FsException {
        vfs.rename(CALLER, parent(from), name(from), parent(to), name(to), 0);
    }

    /** Fails unless it has the bytes that {@link #create} gave it. */
    public void read(long ino) throws FsException {
        byte[] bytes = new byte[(int) vfs.getattr(ino).size()];
        // on the host of the agent, which serves only that
        try (VolumeFile file =
                new EmbeddedVolume(node.host, node.get(), cluster.meta::open).open(ino, Volume.Access.READ)) {
            for (int done = 0; done < bytes.length; ) {
                done += file.read(done, MemorySegment.ofArray(bytes).asSlice(done));
            }
        }
        assertThat(bytes).isEqualTo(AgentFixture.bytes(ino, bytes.length));
    }

    public VolumeIndexes indexes() throws FsException {
        return Objects.requireNonNull(volume.indexes());
    }

    public FileFacts facts(long ino) throws FsException {
        return indexes().facts(List.of(ino), false, VolumeIndexes.Failed.THROW).getFirst();
    }

    public void set(long ino, String name, @Nullable String value) throws FsException {
        indexes().change(List.of(new AttributeChange(ino, name, value)), VolumeIndexes.Failed.THROW);
    }

    public void mark(long ino, IndexMark.Kind kind, long high, long low) throws FsException {
        set(ino, new IndexMark(kind, high, low).name(), "");
    }

    /** The stores that have its present version. */
    public Set<Long> copies(long ino) throws FsException {
        return ArchiveRecord.copies(facts(ino)).stream()
                .map(ArchiveRecord::store)
                .collect(Collectors.toSet());
    }

    public long online(long ino) throws FsException {
        return facts(ino).stat().onlineBlocks();
    }

    public void awaitReleased(long ino) throws Exception {
        await("the release of " + volume.name(ino), () -> online(ino) == 0);
    }

    public void awaitCopies(long ino, Long... in) throws Exception {
        await("copies of " + volume.name(ino), () -> copies(ino).equals(Set.of(in)));
    }

    public ArchiveContext context() {
        return TestContexts.of(volume, stores, node.host, log);
    }

    public Explanation explain(long ino) throws FsException {
        ArchiveContext context = context();
        FileStatus file = Objects.requireNonNull(new FileStatuses(context).read(ino));
        return Explanation.of(
                file, stores, Obstacles.of(context, file, _ -> false), ArchiveSettings.read(volume), now());
    }

    @Override
    public void close() {
        cluster.close();
    }
}

package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestKeys;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.space.ReleasePolicy;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.NewStore;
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
import org.scoutfs.mount.Cluster;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;
import org.scoutfs.tape.scsi.ScsiBus;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;
import org.scoutfs.vfs.Vfs;

/**
 * Real agents on two simulated hosts, of which the first has a simulated library, and tape stores in directories. All
 * but the constructor runs in {@link #run}.
 */
public final class TapeFixture {
    public static final String TAPE_HOST = "host0";
    public static final int MIB = 1 << 20;

    /** Pieces of 8 MiB, archives of 12, batches of 64. */
    public static final Limits SMALL = new Limits(4 * MIB, 8 * MIB, 12 * MIB, 64 * MIB, 8);

    public final StringWriter lines = new StringWriter();
    public final AgentLog log = new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false);
    public final Cluster cluster;
    public final List<Cluster.Node> nodes;
    public final Host host;
    public final SimulatedLibrary library;
    public final Map<String, SimulatedCartridge> cartridges = new TreeMap<>();

    /** On the host with the drives. */
    public final Vfs vfs;

    public final Volume volume;

    /** Of the stores that were made, in that order. */
    public final List<Path> places = new ArrayList<>();

    /** Names of the small objects that were written, once for each time. */
    public final List<String> puts = new ArrayList<>();

    /** For the agents that are started from now on. */
    public boolean stageOnly;

    public ReleasePolicy policy = ReleasePolicy.NEVER;
    public long waitSeconds = 60;

    /** If there is one, the second host has it, and the stores that are added from now on are in it. */
    public SimulatedLibrary secondLibrary;

    private final Path directory;
    private final Map<Agent, FutureTask<Boolean>> agents = new LinkedHashMap<>();
    private final Map<Long, byte[]> contents = new HashMap<>();
    private final Set<Path> locks = new HashSet<>();
    private int slots;
    private long processes;
    private long ids = 10;

    /** A test. */
    @FunctionalInterface
    public interface Step {
        void run() throws Exception;
    }

    public TapeFixture(Path directory, Timing timing, int drives) throws Exception {
        this(directory, timing, drives, new Cluster(1, 1));
    }

    public TapeFixture(Path directory, Timing timing, int drives, Cluster cluster) throws Exception {
        this(directory, timing, drives, 30, cluster);
    }

    public TapeFixture(Path directory, Timing timing, int drives, int slotCount, Cluster cluster) throws Exception {
        this.cluster = cluster;
        this.nodes = List.of(cluster.member(0), cluster.client());
        this.host = nodes.getFirst().host;
        this.directory = directory;
        cluster.mountAll(nodes);
        this.library = new SimulatedLibrary(host, timing, drives, slotCount, 2);
        this.vfs = nodes.getFirst().vfs();
        this.volume = volume(0);
    }

    public Volume volume(int node) {
        return new EmbeddedVolume(nodes.get(node).host, nodes.get(node).get(), cluster.meta::open);
    }

    /** Runs a test, and stops the agents. */
    public void run(Step test) throws Exception {
        try (cluster) {
            cluster.simulation.call(TimeUnit.DAYS.toNanos(10), () -> {
                TestContexts.acceptOneCopy(volume, host.clock());
                test.run();
                stopAgents();
                // a command of a drive outlives its process
                await(
                        "the drives end",
                        () -> cluster.simulation.liveThreads().stream()
                                .noneMatch(thread -> thread.getName().matches("(archive|tape)-.*")));
                return true;
            });
        }
    }

    /** For a new process. */
    public TapeAccess access(int node) {
        ScsiBus bus = node == 1 && secondLibrary != null ? secondLibrary.bus() : library.bus();
        return new TapeAccess(() -> "host" + node, () -> bus);
    }

    /** Opened anew, as by a new process. */
    public List<ArchiveStore> stores() throws IOException {
        List<ArchiveStore> stores = new ArrayList<>();
        for (Path place : places) {
            stores.add(ArchiveStore.open(withLocks(place, ++processes), processes));
        }
        return stores;
    }

    /** Locks are in memory: a process that asks for its own file lock loses it. */
    private ObjectStorage withLocks(Path place, long process) {
        ObjectStorage files = new DirectoryStorage(place, process);
        InvocationHandler handler = (_, method, arguments) -> {
            if (method.getName().equals("put")) {
                puts.add((String) arguments[0]);
            }
            try {
                return switch (method.getName()) {
                    case "isLocked" -> locks.contains(place.resolve((String) arguments[0]));
                    case "tryLock" -> lock(place.resolve((String) arguments[0]));
                    default -> method.invoke(files, arguments);
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (ObjectStorage)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ObjectStorage.class}, handler);
    }

    private ObjectStorage.Held lock(Path name) {
        return !locks.add(name)
                ? null
                : new ObjectStorage.Held() {
                    private boolean held = true;

                    @Override
                    public boolean isHeld() {
                        return held;
                    }

                    @Override
                    public void close() {
                        if (held) {
                            held = false;
                            locks.remove(name);
                        }
                    }
                };
    }

    /** Files wait a minute for others. Its cartridges have the barcodes NAME0, NAME1 and so on. */
    public void addStore(String name, int count, long cartridgeBytes, Limits limits) throws IOException {
        addStore(
                name,
                count,
                limits,
                barcode -> new SimulatedCartridge(barcode, cartridgeBytes, cartridgeBytes + 32 * MIB));
    }

    public void addStore(String name, int count, Limits limits, Function<String, SimulatedCartridge> blank)
            throws IOException {
        Path place = directory.resolve(name);
        TapeAccess access = access(secondLibrary == null ? 0 : 1);
        TapeSettings settings = new TapeSettings(
                access.hostName().get(),
                Library.find(access.bus().get(), null),
                limits,
                waitSeconds,
                64 << 10,
                Set.of());
        ids += 2;
        new NewStore(ids, volume.fsid(), false).create(new DirectoryStorage(place, 1), settings);
        places.add(place);
        ArchiveStore store = stores().getLast();
        List<String> barcodes =
                IntStream.range(0, count).mapToObj(number -> name + number).toList();
        for (String barcode : barcodes) {
            cartridges.put(barcode, blank.apply(barcode));
            (secondLibrary == null ? library : secondLibrary)
                    .put(SimulatedLibrary.FIRST_SLOT + slots++, cartridges.get(barcode));
        }
        try (Libraries libraries = new Libraries(List.of(store), access, host, log::info)) {
            for (String barcode : barcodes) {
                try (Mount mount = libraries.of(store).mount(barcode, () -> false)) {
                    Label label = Label.create(host, TapeStores.data(store).store(), barcode, settings.blockBytes());
                    Cartridge.label(mount.drive(), label);
                    TapeStores.data(store).cartridges().put(CartridgeRecord.of(label));
                }
            }
        }
    }

    /** Gives the first store a new warm place, made of its cartridges. Returns the lines of that. */
    public String rebuild(Scope scope) throws Exception {
        places.set(0, directory.resolve("rebuilt" + ++processes));
        List<String> said = Collections.synchronizedList(new ArrayList<>());
        FromTape.rebuild(
                List.of(new DirectoryStorage(places.getFirst(), 1)),
                List.of(),
                scope,
                null,
                access(0),
                host,
                new Rebuild.Watch() {
                    @Override
                    public void line(String text) {
                        said.add(text);
                    }

                    @Override
                    public void progress(String text) {}

                    @Override
                    public boolean isStopped() {
                        return false;
                    }
                });
        return String.join("\n", said);
    }

    public void addDirectoryStore(String name) throws IOException {
        ids += 2;
        TestStores.createPacked(directory.resolve(name), ids, volume.fsid());
        places.add(directory.resolve(name));
    }

    /**
     * Returns the context of a command. With an encrypted store it has the settings, which say that its key has a copy.
     */
    public ArchiveContext context() throws FsException, IOException {
        List<ArchiveStore> all = stores();
        if (all.stream().allMatch(store -> store.publicKey().isEmpty())) {
            return TestContexts.of(volume, all, host, log);
        }
        List<String> names = all.stream().map(ArchiveStore::location).toList();
        ArchiveSettings settings = ArchiveSettings.read(volume);
        StoreOpener opener = new StoreOpener(place -> all.get(names.indexOf(place)), host, TimeUnit.MINUTES.toNanos(1));
        return new ArchiveContext(volume, opener.openNamed(names, settings).toSet(settings), log);
    }

    public void addEncryptedStore(String name) throws Exception {
        ids += 2;
        Path place = directory.resolve(name);
        new NewStore(ids, volume.fsid(), true, TestKeys.KEY.publicKey()).create(new DirectoryStorage(place, 1));
        places.add(place);
        KnownStore known = TestKeys.confirmed(ArchiveStore.open(place, 1), name, place.toString());
        ArchiveSettings.change(volume, host.clock(), settings -> settings.with(known));
    }

    public Agent agent(int node, boolean once) throws IOException {
        return agent(node, once, _ -> volume(node), nodes.get(node).host);
    }

    private Agent agent(int node, boolean once, Agent.Opener opener, Host on) throws IOException {
        AgentOptions options = new AgentOptions("/volume", stageOnly, once, false, 1, 2, 5000, 1000, 60_000, true);
        List<ArchiveStore> all = stores();
        Agent.Opener prepared = TestContexts.withSettings(opener, on, all, TestContexts.policy(policy, 0));
        return new Agent(TestContexts.places(all), options, on, log, prepared, TapeWork.of(access(node)));
    }

    /** As {@code archive run --once}. */
    public void archive() throws Exception {
        archive(host);
    }

    public void archive(Host on) throws Exception {
        volume.sync();
        assertThat(agent(0, true, _ -> volume(0), on).run()).as("%s", lines).isTrue();
    }

    public void start(int node) throws IOException {
        start(node, _ -> volume(node));
    }

    public void start(int node, Agent.Opener opener) throws IOException {
        Agent agent = agent(node, false, opener, nodes.get(node).host);
        agents.put(agent, new FutureTask<>(agent::run));
        nodes.get(node).host.threads().platform("agent", agents.get(agent));
    }

    public void stopAgents() throws Exception {
        agents.keySet().forEach(Agent::stop);
        for (FutureTask<Boolean> run : agents.values()) {
            await("the agent ends", run::isDone);
            run.get();
        }
        agents.clear();
    }

    public void pause(long seconds) throws InterruptedException {
        host.clock().sleep(TimeUnit.SECONDS.toNanos(seconds));
    }

    /** Fails after a simulated hour. */
    public void await(String what, Callable<Boolean> condition) throws Exception {
        for (int second = 0; !condition.call(); second += 2) {
            assertThat(second).as("%s\n%s", what, lines).isLessThan(3600);
            pause(2);
        }
    }

    /** Makes the directories on the way. */
    public long create(String path, int size) throws FsException {
        long at = Vfs.ROOT_INO;
        List<String> names = List.of(path.split("/"));
        for (String name : names.subList(0, names.size() - 1)) {
            Attributes found = vfs.lookupOrNull(CALLER, at, name.getBytes(UTF_8));
            at = (found != null ? found : vfs.mkdir(CALLER, at, name.getBytes(UTF_8), 0755)).ino();
        }
        OpenFile file = vfs.create(CALLER, at, names.getLast().getBytes(UTF_8), 0640, Modes.O_RDWR)
                .file();
        vfs.release(file);
        contents.put(file.ino(), new byte[0]);
        write(file.ino(), 0, size);
        return file.ino();
    }

    /** Bytes that were not there before. */
    public void write(long ino, int offset, int size) throws FsException {
        byte[] bytes = AgentFixture.bytes(++processes, size);
        OpenFile file = vfs.open(CALLER, ino, Modes.O_RDWR);
        for (int done = 0; done < size; ) {
            done += vfs.write(file, offset + done, MemorySegment.ofArray(bytes).asSlice(done), false);
        }
        vfs.release(file);
        byte[] all = Arrays.copyOf(contents.get(ino), Math.max(contents.get(ino).length, offset + size));
        System.arraycopy(bytes, 0, all, offset, size);
        contents.put(ino, all);
    }

    public byte[] contents(long ino) {
        return contents.get(ino);
    }

    public VolumeIndexes indexes() throws FsException {
        return Objects.requireNonNull(volume.indexes());
    }

    public FileFacts facts(long ino) throws FsException {
        return indexes().facts(List.of(ino), false, VolumeIndexes.Failed.THROW).getFirst();
    }

    /** How many stores have its present version. */
    public int copies(long ino) throws FsException {
        return ArchiveRecord.copies(facts(ino)).size();
    }

    public Address origin(long ino, int store) throws FsException, IOException {
        return TapeObject.origin(
                ArchiveRecord.of(facts(ino), stores().get(store)).location());
    }

    /** With all checks of the agent. The cartridges count as read back, although no drive has moved. */
    public Releaser.Outcome tryRelease(long ino) throws FsException, IOException {
        assumeReadBack();
        return tryReleaseAsItIs(ino);
    }

    public void assumeReadBack() throws IOException {
        for (ArchiveStore store : stores()) {
            if (TapeStores.isTapeStore(store)) {
                CartridgeRecords records = TapeStores.data(store).cartridges();
                for (CartridgeRecord record : records.all()) {
                    if (record.readFiles() < record.last().fileNumber()) {
                        records.put(record.readUpTo(record.last().fileNumber()));
                    }
                }
            }
        }
    }

    public Releaser.Outcome tryReleaseAsItIs(long ino) throws FsException, IOException {
        return new Releaser(context(), _ -> false, false).release(ino, 0).outcome();
    }

    public void release(List<Long> inos) throws FsException, IOException {
        for (long ino : inos) {
            assertThat(tryRelease(ino)).as("%s", lines).isEqualTo(Releaser.Outcome.RELEASED);
        }
    }

    /** As the mount does it for a user. */
    public void request(List<Long> inos) throws FsException {
        IndexMark mark = new IndexMark(IndexMark.Kind.STAGE, 1000, 1);
        indexes()
                .change(inos.stream().map(ino -> AttributeChange.add(ino, mark)).toList(), VolumeIndexes.Failed.THROW);
        indexes().refresh();
    }

    public boolean hasRequests() throws FsException {
        indexes().refresh();
        return !indexes()
                .marked(VolumeIndexes.Marked.first(IndexMark.Kind.STAGE, 0), 1)
                .isEmpty();
    }

    /** Starts a program that reads a file. It ends with "right", "wrong" or an errno. */
    public Future<String> startReading(int node, long ino) {
        FutureTask<String> program = new FutureTask<>(() -> {
            byte[] expected = contents.get(ino);
            byte[] found = new byte[(int) VolumeFile.wholeBlocks(expected.length)];
            try (VolumeFile file = volume(node).open(ino, Volume.Access.READ)) {
                return file.readFully(0, MemorySegment.ofArray(found), expected.length)
                                && Arrays.equals(found, 0, expected.length, expected, 0, expected.length)
                        ? "right"
                        : "wrong";
            } catch (FsException e) {
                return e.errno().name();
            }
        });
        nodes.get(node).host.threads().platform("program", program);
        return program;
    }

    public String read(int node, long ino) throws Exception {
        Future<String> program = startReading(node, ino);
        host.clock().sleep(1_000_000);
        await("the read of " + volume.name(ino), program::isDone);
        return program.get();
    }

    public void assertRight(List<Long> inos) throws Exception {
        for (long ino : inos) {
            assertThat(read(0, ino)).as("%s\n%s", volume.name(ino), lines).isEqualTo("right");
        }
    }
}

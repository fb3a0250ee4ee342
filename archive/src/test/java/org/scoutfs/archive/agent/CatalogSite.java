package org.scoutfs.archive.agent;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.Event;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.RecordCursor;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.hosts.Stamps;
import org.scoutfs.archive.past.HistoryAnswers;
import org.scoutfs.archive.past.HistoryQuestions;
import org.scoutfs.archive.past.ListedFile;
import org.scoutfs.archive.rules.StoredRules;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.JournalDays;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.volume.Answerer;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.Host;
import org.scoutfs.host.Simulation;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/**
 * Real agents on two simulated hosts, with up to three stores that can fail. Users work on the second host. All methods
 * run in {@link #run}, unless they say otherwise.
 */
final class CatalogSite implements AutoCloseable {
    static final long A = 1;
    static final long B = 2;
    static final long C = 3;

    /** The time between two states. */
    static final int INTERVAL = 60;

    private static final SimpleCredentials CALLER = SimpleCredentials.root();
    private static final Asker ROOT = new Asker(0, 0, Set.of(), true, 1, List.of(), Set.of(), List.of());

    final Cluster cluster = new Cluster(1, 1);
    final Machine first = new Machine(cluster.member(0));
    final Machine second = new Machine(cluster.client());
    final StringWriter lines = new StringWriter();

    /** The stores that say that they are buckets. */
    final Set<Long> buckets = new HashSet<>();

    final Map<Long, Fault> faults = new HashMap<>();

    /** The requests of the agents, as {@code STORE METHOD NAME}. */
    final List<String> requests = new ArrayList<>();

    /** After so many more writes and deletions, all further ones fail. */
    long writesLeft = Long.MAX_VALUE;

    /** How long the stores take for an object with contents. */
    double copySeconds;

    /** The time between two states for the agents that start next. */
    int intervalSeconds = INTERVAL;

    private final Path directory;
    private long serial = 10;

    enum Fault {
        AWAY,
        READ_ONLY,
        /** It takes small objects, but no segments or contents. */
        FULL,
        HANGS,
        /** It answers until it gets the next state, and hangs then. */
        HANGS_AT_A_STATE,
        /** It hangs at the token that comes before each state. */
        HANGS_AT_A_TOKEN
    }

    CatalogSite(Path directory) throws Exception {
        this.directory = directory;
        mount();
        for (long id : List.of(A, B, C)) {
            TestStores.createPacked(path(id), id, first.node.get().fsid());
        }
    }

    private void mount() throws Exception {
        cluster.mountAll(List.of(first.node, second.node));
    }

    /** Runs a part of a test in the simulation, and then stops the agents. */
    void run(Simulation.Body test) throws Exception {
        cluster.simulation.call(TimeUnit.HOURS.toNanos(5), () -> {
            test.run();
            faults.clear();
            first.stop();
            second.stop();
            return true;
        });
    }

    /** Sets the volume back to a snapshot. Call it outside of {@link #run}. */
    void goBack(Runnable snapshot) throws Exception {
        cluster.run(second.node::unmount);
        cluster.run(first.node::unmount);
        snapshot.run();
        mount();
    }

    /** Takes a snapshot of the unmounted volume. Call it outside of {@link #run}. */
    Runnable snapshot() throws Exception {
        Runnable[] taken = new Runnable[1];
        goBack(() -> taken[0] = cluster.snapshot());
        return taken[0];
    }

    Path path(long id) {
        return directory.resolve("store" + id);
    }

    Volume volume() {
        return second.volume();
    }

    Host host() {
        return second.node.host;
    }

    void add(long... ids) throws FsException {
        for (long id : ids) {
            ArchiveSettings.change(
                    volume(),
                    second.node.clock,
                    settings -> settings.with(
                                    new KnownStore(id, "s" + id, path(id).toString(), KnownStore.State.ACTIVE, 0, 0))
                            .with(Setting.SETTLE, 0L)
                            .with(Setting.MIN_COPIES, 1L));
        }
    }

    void pause(double seconds) throws InterruptedException {
        second.node.clock.sleep((long) (seconds * 1e9));
    }

    long now() {
        return second.node.clock.wallTime().seconds();
    }

    /** Fails after twenty simulated minutes. */
    void await(String what, Callable<Boolean> condition) throws Exception {
        for (long start = now(); !condition.call(); pause(0.5)) {
            assertThat(now() - start).as("%s%n%s", what, lines).isLessThan(1200);
        }
    }

    /** Returns the stores of the volume as a command opens them. Their requests count, and meet the faults. */
    ArchiveContext context() throws FsException, IOException {
        ArchiveSettings settings = ArchiveSettings.read(volume());
        StoreSet stores = new StoreOpener(second::open, host(), StoreSet.TIMEOUT_NANOS)
                .openKnown(settings)
                .toSet(settings);
        return new ArchiveContext(
                volume(), stores, new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false));
    }

    /** Sets rules, in which the stores are called s1, s2 and s3. */
    void setRules(String text) throws Exception {
        StoredRules.write(
                volume(),
                StoredRules.encode(
                        text, new StoredRules.Names(_ -> null, name -> Long.valueOf(name.substring(1))), ++serial));
    }

    /** Returns the directory that has the last name of a path. */
    private long parent(String path) throws FsException {
        long ino = Vfs.ROOT_INO;
        String[] names = path.split("/", -1);
        for (int i = 0; i < names.length - 1; i++) {
            ino = second.node
                    .vfs()
                    .lookup(CALLER, ino, names[i].getBytes(UTF_8))
                    .ino();
            second.node.vfs().forget(ino, 1);
        }
        return ino;
    }

    private static byte[] last(String path) {
        return path.substring(path.lastIndexOf('/') + 1).getBytes(UTF_8);
    }

    void mkdir(String path, int uid) throws FsException {
        long ino =
                second.node.vfs().mkdir(CALLER, parent(path), last(path), 0755).ino();
        chown(ino, uid);
        second.node.vfs().forget(ino, 1);
    }

    void rmdir(String path) throws FsException {
        second.node.vfs().rmdir(CALLER, parent(path), last(path));
    }

    private void chown(long ino, int uid) throws FsException {
        second.node.vfs().setattr(CALLER, ino, new AttributeChanges(null, uid, null, null, null, null, null, false));
    }

    long write(String path, String text, int uid) throws FsException {
        write(path, text);
        long ino = second.node.vfs().lookup(CALLER, parent(path), last(path)).ino();
        chown(ino, uid);
        second.node.vfs().forget(ino, 1);
        return ino;
    }

    /** Creates a file, or overwrites it. */
    long write(String name, String text) throws FsException {
        Vfs vfs = second.node.vfs();
        Attributes there = vfs.lookupOrNull(CALLER, parent(name), last(name));
        OpenFile file = there == null
                ? vfs.create(CALLER, parent(name), last(name), 0644, Modes.O_RDWR)
                        .file()
                : vfs.open(CALLER, there.ino(), Modes.O_RDWR);
        vfs.write(file, 0, MemorySegment.ofArray(text.getBytes(UTF_8)), false);
        vfs.release(file);
        vfs.forget(file.ino(), 1);
        return file.ino();
    }

    void remove(String name) throws FsException {
        second.node.vfs().unlink(CALLER, parent(name), last(name));
    }

    void rename(String from, String to) throws FsException {
        second.node.vfs().rename(CALLER, parent(from), last(from), parent(to), last(to), 0);
    }

    /** Returns the stores that have the present version of a file. */
    Set<Long> copies(long ino) throws FsException {
        FileFacts facts = volume().indexes()
                .facts(List.of(ino), false, VolumeIndexes.Failed.THROW)
                .getFirst();
        return ArchiveRecord.copies(facts).stream().map(ArchiveRecord::store).collect(Collectors.toSet());
    }

    /** Writes a file whose contents are its name, and waits until some stores have it, and a state that says so. */
    void save(String name, long... ids) throws Exception {
        write(name, name);
        for (long id : ids) {
            await(name + " in the store " + id, () -> {
                CatalogInode inode = latestInode(id, name);
                return inode != null && hasAttribute(inode, ArchiveRecord.name(id));
            });
        }
    }

    static boolean hasAttribute(CatalogInode inode, String name) {
        return inode.xattrs().stream()
                .anyMatch(xattr -> NameText.decode(xattr.name()).equals(name));
    }

    @Nullable
    CatalogInode latestInode(long id, String name) throws FsException, IOException {
        CatalogState latest = catalog(id).latest();
        if (latest == null) {
            return null;
        }
        CatalogLookup state = catalog(id).lookup(latest);
        List<CatalogEntries.Entry> found = state.path(List.of(name.getBytes(UTF_8)));
        return found.isEmpty() ? null : state.inode(found.getFirst().ino());
    }

    /** Returns a catalog without faults. */
    Catalog catalog(long id) {
        return new Catalog(new DirectoryStorage(path(id), 1));
    }

    ArchiveStore store(long id) throws IOException {
        return ArchiveStore.open(path(id), ++serial);
    }

    CatalogMark mark() throws FsException {
        return Objects.requireNonNull(CatalogMark.read(volume()));
    }

    /** Waits until some stores have the same states, and checks them. */
    void awaitSameStates(long... ids) throws Exception {
        await("the same states", () -> {
            Set<List<CatalogState>> lists = new HashSet<>();
            for (long id : ids) {
                lists.add(catalog(id).allStates());
            }
            return lists.size() == 1 && lists.iterator().next().contains(mark().state());
        });
        assertSameStates(ids);
    }

    /** Checks that some stores have the same sound states without a gap, up to the one of the mark. */
    void assertSameStates(long... ids) throws Exception {
        for (long id : ids) {
            assertThat(catalog(id).allStates())
                    .as("the store %d%n%s", id, lines)
                    .isEqualTo(catalog(ids[0]).allStates())
                    .contains(mark().state());
            assertThat(catalog(id).missing()).isEmpty();
            assertThat(catalog(id).verify(_ -> {})).isEmpty();
        }
    }

    /** Returns the last contents of a name up to a Unix time, as {@code undelete} finds them in one store's catalog. */
    String undelete(long id, String name, long latestSeconds) throws FsException, IOException {
        StoreSet stores = StoreSet.of(List.of(store(id)), second.node.host);
        List<Answerer> answerers = HistoryAnswers.of(new ArchiveContext(
                volume(), stores, new AgentLog(new PrintWriter(lines, true), new PrintWriter(lines, true), false)));
        HistoryQuestions agent = new HistoryQuestions((kind, question) -> answerers.stream()
                .filter(answerer -> answerer.kind().equals(kind))
                .findFirst()
                .orElseThrow()
                .answer(ROOT, question));
        HistoryQuestions.Found found = agent.find(names(name), latestSeconds);
        return new String(
                agent.read(
                                found.state(),
                                found.way().stream().map(ListedFile::step).toList(),
                                0)
                        .bytes(),
                UTF_8);
    }

    static List<byte[]> names(String path) {
        return Stream.of(path.split("/", -1)).map(name -> name.getBytes(UTF_8)).toList();
    }

    /** Returns the objects of a store that contain a text, also in the records of a segment or in the journal. */
    List<String> objectsWith(long id, String wanted) throws FsException, IOException {
        List<String> names = new ArrayList<>();
        ObjectStorage storage = new DirectoryStorage(path(id), 1);
        List<ObjectStorage.Info> objects = new ArrayList<>();
        storage.forEach("", objects::add);
        for (ObjectStorage.Info object : objects) {
            StringBuilder text = new StringBuilder();
            byte[] bytes = storage.get(object.name());
            if (object.name().startsWith(Segment.FOLDER)) {
                Segment segment = new Segment(
                        HexFormat.fromHexDigitsToLong(object.name().substring(Segment.FOLDER.length())),
                        object.bytes(),
                        0,
                        0);
                RecordCursor.forEach(
                        catalog(id).records(segment), record -> text.append(new String(record.value(), UTF_8)));
            } else if (object.name().endsWith(".gz")) {
                bytes = new GZIPInputStream(new ByteArrayInputStream(bytes)).readAllBytes();
            }
            if (text.append(new String(bytes, UTF_8)).indexOf(wanted) >= 0) {
                names.add(object.name());
            }
        }
        return names;
    }

    List<Event> journal(long id) throws IOException {
        List<Event> events = new ArrayList<>();
        JournalDays journal = new JournalDays(List.of(store(id)), 0, lines::write);
        for (String day : journal.days()) {
            assertThat(journal.read(day, events::add)).isTrue();
        }
        return events;
    }

    String undelete(long id, String name) throws FsException, IOException {
        return undelete(id, name, Long.MAX_VALUE);
    }

    /** Copies a store as it is now. The result puts that copy into its place. */
    Simulation.Body copyOf(long id) throws IOException {
        Path copy = directory.resolve("copy" + ++serial);
        try (Stream<Path> all = Files.walk(path(id))) {
            for (Path path : all.toList()) {
                Files.copy(path, copy.resolve(path(id).relativize(path)));
            }
        }
        return () -> {
            lose(path(id));
            Files.move(copy, path(id));
        };
    }

    /** Says that a store which has gone back is the real one. */
    void accept(long id) throws FsException, IOException {
        new Stamps(volume(), store(id), host()).accept();
    }

    void lose(Path folder) throws IOException {
        Files.move(folder, directory.resolve("lost" + ++serial));
    }

    @Override
    public void close() {
        cluster.close();
    }

    /** A host with its mount and its agent. */
    final class Machine {
        /** The faults that only this host has. */
        final Map<Long, Fault> ownFaults = new HashMap<>();

        private final Cluster.Node node;
        private @Nullable Agent agent;
        private @Nullable FutureTask<Boolean> running;

        private Machine(Cluster.Node node) {
            this.node = node;
        }

        private Volume volume() {
            return new EmbeddedVolume(node.host, node.get(), cluster.meta::open);
        }

        private Agent agent(boolean once) {
            AgentOptions options =
                    new AgentOptions("/volume", false, once, false, 1, 1, 5000, 1000, 1000L * intervalSeconds, true);
            AgentLog log = new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false);
            return new Agent(this::open, options, node.host, log, _ -> volume(), (_, _, _) -> Devices.NONE);
        }

        void start() {
            agent = agent(false);
            running = new FutureTask<>(agent::run);
            node.host.threads().platform("agent", running);
        }

        void runOnce() throws Exception {
            second.volume().sync();
            assertThat(agent(true).run()).as("%s", lines).isTrue();
        }

        void stop() throws Exception {
            if (agent != null && running != null) {
                agent.stop();
                await("the agent ends", running::isDone);
                running.get();
            }
        }

        private ArchiveStore open(String place) throws IOException {
            long id = Long.parseLong(place.substring(place.length() - 1));
            ObjectStorage real = new DirectoryStorage(path(id), ++serial);
            InvocationHandler handler = (_, method, arguments) -> {
                if (List.of(method.getExceptionTypes()).contains(IOException.class)) {
                    request(id, method.getName(), arguments == null ? "" : arguments[0].toString());
                }
                try {
                    return method.getName().equals("isRemote") ? buckets.contains(id) : method.invoke(real, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            };
            return ArchiveStore.open(
                    (ObjectStorage) Proxy.newProxyInstance(
                            ObjectStorage.class.getClassLoader(), new Class<?>[] {ObjectStorage.class}, handler),
                    serial);
        }

        private void request(long id, String method, String name) throws IOException, InterruptedException {
            requests.add(id + " " + method + " " + name);
            if (method.matches("put|create|delete") && --writesLeft < 0) {
                throw new IOException("the process is cut off");
            }
            if (method.equals("put") && name.startsWith(CatalogState.FOLDER)) {
                faults.replace(id, Fault.HANGS_AT_A_STATE, Fault.HANGS);
            }
            if (method.equals("put") && name.equals("history")) {
                faults.replace(id, Fault.HANGS_AT_A_TOKEN, Fault.HANGS);
            }
            // An open pack takes its time when it is completed, which ends with the copy of its index.
            boolean copies = method.equals("create") && ObjectStorage.isContents(name)
                    || method.equals("put") && name.startsWith("tables/");
            if (copySeconds > 0 && copies) {
                pause(copySeconds);
            }
            while (faults.get(id) == Fault.HANGS) {
                pause(1);
            }
            Fault fault = ownFaults.getOrDefault(id, faults.get(id));
            if (fault == Fault.AWAY
                    || fault == Fault.READ_ONLY && method.matches("create|put|delete|tryLock")
                    || fault == Fault.FULL && method.equals("create")) {
                throw new IOException("the store " + id + " is " + fault);
            }
        }
    }
}

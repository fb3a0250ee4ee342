package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.rules.FileStatus;
import org.scoutfs.archive.rules.FileStatuses;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.upkeep.Findings;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.error.FsException;

/** A volume that knows its stores, with an agent that has no options. Any store can be made to hang. */
public final class StoresFixture implements AutoCloseable {
    public static final long A = RuledVolume.TAPE;
    public static final long B = RuledVolume.DISK;
    public static final long C = 9;

    public final RuledVolume v;

    /** The ids of the stores whose calls do not return. */
    public final Set<Long> hanging = ConcurrentHashMap.newKeySet();

    /** The calls that a bucket would bill, as {@code STORE METHOD NAME}. */
    public final List<String> requests = Collections.synchronizedList(new ArrayList<>());

    /** The stores that take this many seconds for each object with contents. */
    public final Map<Long, Long> slow = new ConcurrentHashMap<>();

    /** Whether the stores say that they are buckets. */
    public volatile boolean remote;

    /** Whether each store says that it is a bucket of its own, so that its copies count. */
    public volatile boolean apart;

    /** Selects the {@link #requests} that fail. */
    public volatile Failing failing = _ -> false;

    /** Decides whether a request fails. */
    @FunctionalInterface
    public interface Failing {
        boolean fails(String request) throws Exception;
    }

    private final Path directory;
    private long processes = 10;
    private final Map<Long, Integer> opensLeft = new ConcurrentHashMap<>();

    /** A test, which runs on a thread of the simulation. */
    @FunctionalInterface
    public interface Body {
        void run() throws Exception;
    }

    public StoresFixture(Path directory) throws Exception {
        this.directory = directory;
        this.v = new RuledVolume(directory);
        TestStores.createPacked(path(C), C, v.volume.fsid());
    }

    public Path path(long id) {
        return directory.resolve(id == A ? "tape" : id == B ? "disk" : "third");
    }

    public void run(Body test) throws Exception {
        v.cluster.simulation.call(TimeUnit.HOURS.toNanos(2), () -> {
            change(settings -> settings.with(Setting.SETTLE, 0L).with(Setting.MIN_COPIES, 1L));
            test.run();
            hanging.clear();
            v.stop();
            return true;
        });
    }

    public void change(ArchiveSettings.Change change) throws FsException {
        ArchiveSettings.change(v.volume, v.clock(), change);
    }

    public void set(long id, KnownStore.State state) throws FsException {
        change(settings -> settings.with(new KnownStore(id, "s" + id, path(id).toString(), state, 0, 0)));
    }

    public void add(long... ids) throws FsException {
        for (long id : ids) {
            set(id, KnownStore.State.ACTIVE);
        }
    }

    public void start() {
        v.start(this::open);
    }

    /** Lets a store answer, until it is opened for the given time. */
    public void hangsAtOpen(long id, int opens) {
        opensLeft.put(id, opens);
        hanging.remove(id);
    }

    private ArchiveStore open(String place) throws IOException {
        long id = Stream.of(A, B, C)
                .filter(one -> path(one).toString().equals(place))
                .findFirst()
                .orElseThrow();
        if (Objects.equals(opensLeft.computeIfPresent(id, (_, left) -> left - 1), 0)) {
            hanging.add(id);
        }
        DirectoryStorage real = new DirectoryStorage(path(id), ++processes);
        InvocationHandler handler = (_, method, arguments) -> {
            while (hanging.contains(id) && List.of(method.getExceptionTypes()).contains(IOException.class)) {
                v.pause(1);
            }
            if (remote && method.getName().equals("isRemote")) {
                return true;
            }
            if (apart && method.getName().matches("directory|location")) {
                return method.getName().equals("location") ? "s3://bucket" + id : null;
            }
            if (arguments != null && arguments[0] instanceof String name) {
                String request = id + " " + method.getName() + " " + name;
                requests.add(request);
                if (failing.fails(request)) {
                    throw new IOException("Input/output error");
                }
                if (slow.containsKey(id) && method.getName().equals("create") && ObjectStorage.isContents(name)) {
                    v.pause(slow.get(id));
                }
            }
            try {
                return method.invoke(real, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return ArchiveStore.open(
                (ObjectStorage) Proxy.newProxyInstance(
                        ObjectStorage.class.getClassLoader(), new Class<?>[] {ObjectStorage.class}, handler),
                processes);
    }

    /** Returns what a command without options gets. */
    public ArchiveContext context() throws Exception {
        ArchiveSettings settings = ArchiveSettings.read(v.volume);
        StoreOpener opener = new StoreOpener(this::open, v.host(), TimeUnit.SECONDS.toNanos(10));
        return new ArchiveContext(v.volume, opener.openKnown(settings).toSet(settings), v.log);
    }

    public ArchiveStore store(long id) throws IOException {
        return open(path(id).toString());
    }

    /**
     * Verifies a store as the command does without a budget.
     *
     * @param inos the files to verify; none for all files, the catalog and the past
     */
    public Findings verify(long id, boolean repair, long... inos) throws Exception {
        ArchiveContext context = context();
        ArchiveStore store = Objects.requireNonNull(context.stores().store(id));
        return TestUpkeep.verify(context, store, new Verification.Options(repair, true, null), inos);
    }

    /** Makes all objects of a store old, and runs {@code prune --now --min-age 0} on it. */
    public Prune.Result prune(long id) throws Exception {
        try (Stream<Path> all = Files.walk(path(id))) {
            for (Path path : all.toList()) {
                Files.setLastModifiedTime(path, FileTime.fromMillis(1000));
            }
        }
        ArchiveContext context = context();
        Prune.Result result = TestUpkeep.prune(
                context, Objects.requireNonNull(context.stores().store(id)), TestUpkeep.now());
        assertThat(result.problems()).as("%s", v.lines).isZero();
        return result;
    }

    /** Sets keep-past, and confirms it. */
    public void keepPast(long seconds) throws FsException {
        change(settings -> KeepPast.confirm(settings.with(Setting.KEEP_PAST, seconds), v.now()));
    }

    public FileStatus status(long ino) throws Exception {
        return Objects.requireNonNull(new FileStatuses(context()).read(ino));
    }

    public void release(long ino) throws Exception {
        assertThat(new Releaser(context(), _ -> false, false).release(ino, 0).outcome())
                .as("%s", v.lines)
                .isEqualTo(Releaser.Outcome.RELEASED);
    }

    /** Waits until a store has a state with all that the volume has now, and returns that state. */
    public CatalogState awaitState(long id) throws Exception {
        v.volume.sync();
        long now = v.now();
        Catalog catalog = new Catalog(store(id).storage());
        v.pause(45);
        CatalogState latest = Objects.requireNonNull(catalog.latest());
        assertThat(latest.unixSeconds()).as("%s", v.lines).isGreaterThan(now - 45);
        return latest;
    }

    /** Returns how many requests that match a pattern a job makes. */
    public long count(String pattern, Body job) throws Exception {
        requests.clear();
        job.run();
        return List.copyOf(requests).stream()
                .filter(request -> request.matches(pattern))
                .count();
    }

    /** Takes the directory of a store away. */
    public void switchOff(long id) throws IOException {
        Files.move(path(id), directory.resolve("off-" + id));
    }

    @Override
    public void close() {
        v.close();
    }
}

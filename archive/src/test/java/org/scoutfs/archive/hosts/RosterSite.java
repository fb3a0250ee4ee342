package org.scoutfs.archive.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.agent.Agent;
import org.scoutfs.archive.agent.AgentOptions;
import org.scoutfs.archive.agent.Devices;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.Leases;
import org.scoutfs.archive.backend.LockOwner;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.TaggedObjects;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Simulation;
import org.scoutfs.mount.Cluster;

/**
 * Real agents on two simulated hosts, with two stores that are directories or act as buckets. Each host reaches a store
 * through its own symbolic link, so that it can be given a copy instead. The locks are the real ones.
 */
final class RosterSite implements AutoCloseable {
    static final long A = RuledVolume.TAPE;
    static final long B = RuledVolume.DISK;

    final RuledVolume v;
    final Machine first;
    final Machine second;
    private final Path directory;
    private final boolean buckets;
    private final Map<Path, TaggedObjects.Tagged> leases = new HashMap<>();
    private long serial = 10;

    RosterSite(Path directory, boolean buckets) throws Exception {
        this.directory = directory;
        this.buckets = buckets;
        this.v = new RuledVolume(directory);
        this.first = new Machine("first");
        this.second = new Machine("second");
    }

    /** Runs a test in the simulation, and then stops the agents. */
    void run(Simulation.Body test) throws Exception {
        v.cluster.simulation.call(TimeUnit.HOURS.toNanos(2), () -> {
            change(settings ->
                    settings.withKnown(A, "tape", 1).withKnown(B, "disk", 1).with(Setting.SETTLE, 0L));
            TestContexts.acceptOneCopy(v.volume, v.clock());
            test.run();
            first.stop();
            second.stop();
            return true;
        });
    }

    void change(ArchiveSettings.Change change) throws FsException {
        ArchiveSettings.change(v.volume, v.clock(), change);
    }

    void releaseEverything() throws FsException {
        change(settings -> settings.with(Setting.RELEASE_AFTER, 0L).with(Setting.KEEP, 0L));
    }

    /** Starts the agent of the first host, waits until it has all roles, and then starts the other. */
    void startBoth() throws Exception {
        first.start();
        v.await("the first agent works", first::hasAllRoles);
        second.start();
        v.pause(10);
    }

    long archived(String path) throws Exception {
        long ino = v.create(path, 5000);
        v.awaitCopies(ino, A, B);
        return ino;
    }

    Roster roster() throws FsException {
        return Roster.readAll(v.volume);
    }

    /** Copies the store A as it is now. */
    Path copy() throws IOException {
        Path store = directory.resolve("tape");
        Path copy = directory.resolve("copy" + ++serial);
        try (Stream<Path> all = Files.walk(store)) {
            for (Path path : all.toList()) {
                Files.copy(path, copy.resolve(store.relativize(path)));
            }
        }
        return copy;
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object forward(Object to, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(to, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    @Override
    public void close() {
        v.close();
    }

    /** A host with its mount and its agent. */
    final class Machine {
        final Cluster.Node node = v.cluster.client();

        /** The objects that this host has written or deleted in the store A, once for each time. */
        final List<String> written = new ArrayList<>();

        /** Whether the store A refuses this host's writes. */
        boolean readOnly;

        /** While it is true, no call of the agent to the volume or a store begins. */
        boolean frozen;

        /** Runs after each step of an upload of contents into the store A, with the name of that step. */
        UploadStep afterUpload = _ -> {};

        /** What the host finds at the place of the store A from its next listing on; null if that stays. */
        @Nullable
        Path seenAtNextListing;

        private final String name;
        private final StringWriter lines = new StringWriter();
        private final AgentLog log = new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false);
        private final Set<String> ties = new TreeSet<>();
        private @Nullable Agent agent;
        private @Nullable FutureTask<Boolean> running;

        @FunctionalInterface
        interface UploadStep {
            void run(String method) throws Exception;
        }

        private Machine(String name) throws Exception {
            this.name = name;
            v.cluster.mountAll(List.of(node));
            Files.createDirectory(directory.resolve(name));
            Files.createSymbolicLink(place("disk"), directory.resolve("disk"));
            seesTheStore();
        }

        private Path place(String store) {
            return directory.resolve(name).resolve(store);
        }

        /** Puts another directory at the place of the store A. */
        void sees(Path other) throws IOException {
            Files.deleteIfExists(place("tape"));
            Files.createSymbolicLink(place("tape"), other);
        }

        void seesTheStore() throws IOException {
            sees(directory.resolve("tape"));
        }

        void start() {
            AgentOptions options = new AgentOptions("/volume", false, false, false, 1, 1, 5000, 1000, 60_000, true);
            agent = new Agent(this::open, options, node.host, log, _ -> volume(), (_, _, _) -> Devices.NONE);
            running = new FutureTask<>(agent::run);
            node.host.threads().platform("agent", running);
        }

        void stop() throws Exception {
            frozen = false;
            if (node.isCut()) {
                node.get().forceUnmount();
            }
            if (agent != null && running != null) {
                agent.stop();
                v.await("the agent ends", running::isDone);
                running.get();
            }
        }

        /** The agent does nothing more, its locks stay, and the mount removes the marks that were tied to it. */
        void kill() throws Exception {
            frozen = true;
            v.pause(1);
            for (String mark : ties) {
                v.volume.setRootMark(mark, null);
            }
        }

        String said() {
            return lines.toString();
        }

        boolean hasAllRoles() {
            return Stream.of("archives into tape", "archives into disk", "releases")
                    .allMatch(role -> said().contains("this agent " + role));
        }

        /** Returns what a command on this host gets. */
        ArchiveContext context() throws Exception {
            ArchiveSettings settings = ArchiveSettings.read(v.volume);
            StoreOpener opener = new StoreOpener(this::open, node.host, TimeUnit.SECONDS.toNanos(10));
            return new ArchiveContext(volume(), opener.openKnown(settings).toSet(settings), log);
        }

        Releaser.Outcome release(long ino) throws Exception {
            return new Releaser(context(), _ -> false, false).release(ino, 0).outcome();
        }

        void prune() throws Exception {
            ArchiveStore store = open("tape");
            TestUpkeep.prune(TestContexts.of(volume(), List.of(store), node.host, log), store, TestUpkeep.now());
        }

        void stamp() throws Exception {
            Stamp _ = new Stamps(volume(), open("tape"), node.host).write(0, false);
        }

        void accept() throws Exception {
            new Stamps(volume(), open("tape"), node.host).accept();
        }

        /** Fails unless a file of {@link RosterSite#archived} has its bytes. */
        void read(long ino) throws FsException {
            byte[] bytes = new byte[8192];
            try (VolumeFile file = volume().open(ino, Volume.Access.READ)) {
                file.readFully(0, MemorySegment.ofArray(bytes), 5000);
                assertThat(bytes).startsWith(AgentFixture.bytes(ino, 5000));
            }
        }

        private void awaitThaw() throws InterruptedException {
            while (frozen) {
                v.pause(1);
            }
        }

        private Volume volume() {
            Volume real = new EmbeddedVolume(node.host, node.get(), v.cluster.meta::open);
            return proxy(Volume.class, (_, method, arguments) -> {
                awaitThaw();
                if (method.getName().equals("tie")) {
                    ties.add((String) arguments[0]);
                }
                return method.getName().equals("hostName") ? name : forward(real, method, arguments);
            });
        }

        private ArchiveStore open(String store) throws IOException {
            ObjectStorage real = new DirectoryStorage(place(store), ++serial);
            Leases locks = new Leases(lockObjects(store), node.host.clock(), node.host.random());
            InvocationHandler handler = (_, method, arguments) -> {
                String call = method.getName();
                if (List.of(method.getExceptionTypes()).contains(IOException.class)) {
                    awaitThaw();
                }
                if (call.startsWith("forEach") && seenAtNextListing != null) {
                    sees(seenAtNextListing);
                    seenAtNextListing = null;
                }
                if (call.matches("create|put|delete|tryLock")) {
                    write(store, arguments[0].toString());
                }
                if (call.equals("create") && store.equals("tape") && ObjectStorage.isContents((String) arguments[0])) {
                    return watched((ObjectStorage.Upload) forward(real, method, arguments));
                }
                return switch (buckets ? call : "") {
                    case "directory" -> null;
                    case "isRemote" -> true;
                    case "identity" -> "";
                    case "isLocked" -> locks.isLocked((String) arguments[0]);
                    case "tryLock" ->
                        locks.tryLock(
                                (String) arguments[0],
                                arguments.length == 1 ? LockOwner.ALONE : (LockOwner) arguments[1]);
                    default -> forward(real, method, arguments);
                };
            };
            return ArchiveStore.open(proxy(ObjectStorage.class, handler), serial);
        }

        private void write(String store, String object) throws IOException {
            if (store.equals("tape")) {
                if (readOnly) {
                    throw new IOException("the store takes no writes");
                }
                written.add(object);
            }
        }

        private ObjectStorage.Upload watched(ObjectStorage.Upload upload) {
            return proxy(ObjectStorage.Upload.class, (_, method, arguments) -> {
                Object result = forward(upload, method, arguments);
                afterUpload.run(method.getName());
                return result;
            });
        }

        private TaggedObjects lockObjects(String store) {
            return new TaggedObjects() {
                @Override
                public @Nullable Tagged read(String lock) throws IOException {
                    return leases.get(place(store).toRealPath().resolve(lock));
                }

                @Override
                public @Nullable String write(String lock, byte[] bytes, @Nullable String expected) throws IOException {
                    if (frozen) {
                        throw new IOException("the process does not run");
                    }
                    Machine.this.write(store, lock);
                    Tagged there = read(lock);
                    if (!Objects.equals(there == null ? null : there.tag(), expected)) {
                        return null;
                    }
                    Tagged next = new Tagged(bytes, "v" + ++serial, null);
                    leases.put(place(store).toRealPath().resolve(lock), next);
                    return next.tag();
                }
            };
        }
    }
}

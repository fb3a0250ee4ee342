package org.scoutfs.archive.space;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.SameThread;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.backend.MemoryBudget;
import org.scoutfs.archive.backend.StoreLinks;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.FailureMark;
import org.scoutfs.format.IndexMark;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.CallerThread;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.Vfs;

/** A simulated mount, a store with packs, and programs of users. All but the constructor runs in {@link #run}. */
final class RecallFixture {
    static final int BLOCK = 4096;

    private static final long POLL_NANOS = 1_000_000;
    private static final int MAX_POLLS = 10_000;

    final StringWriter lines = new StringWriter();
    final AgentLog log = new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false);
    final Cluster.Node node;
    final Vfs vfs;
    final Volume volume;
    final TestStorage storage;
    final ArchiveStore store;
    final Staging staging;

    private final Cluster cluster;
    private final Map<Long, byte[]> contents = new HashMap<>();
    private final List<Long> unarchived = new ArrayList<>();
    private @Nullable History history;

    @FunctionalInterface
    interface Step {
        void run() throws Exception;
    }

    RecallFixture(Path directory) throws Exception {
        this(directory, false);
    }

    /** @param bucket whether the store is a bucket, with transfers in flight */
    RecallFixture(Path directory, boolean bucket) throws Exception {
        this.cluster = new Cluster(1, 1);
        this.node = cluster.member(0);
        cluster.run(node::mount);
        this.vfs = node.vfs();
        this.volume = new EmbeddedVolume(node.host, node.get(), cluster.meta::open);
        TestStores.createPacked(directory.resolve("store"), 8, volume.fsid());
        this.storage = new TestStorage(directory.resolve("store"));
        storage.writtenSeconds = bucket ? 1 : 0;
        this.store = bucket ? openAgain() : storage.open();
        this.staging = staging(volume);
    }

    /** Opens the store as another process would. */
    ArchiveStore openAgain() throws IOException {
        return storage.open(StoreLinks.of(node.host, new MemoryBudget(256 << 20)));
    }

    Staging staging(Volume on) throws FsException {
        return new Staging(TestContexts.of(on, List.of(store), node.host, log));
    }

    /** Runs a test, and checks the volume afterwards. */
    void run(Step test) throws Exception {
        try (cluster) {
            cluster.run(test::run);
            cluster.run(node::unmount);
            assertThat(cluster.check().problems()).isEmpty();
        }
    }

    VolumeIndexes indexes() throws FsException {
        return Objects.requireNonNull(volume.indexes());
    }

    long directory(String name) throws FsException {
        return vfs.mkdir(CALLER, Vfs.ROOT_INO, name.getBytes(UTF_8), 0755).ino();
    }

    long file(long directory, byte[] bytes) throws FsException {
        OpenFile file = vfs.create(CALLER, directory, ("f" + contents.size()).getBytes(UTF_8), 0644, Modes.O_RDWR)
                .file();
        for (int done = 0; done < bytes.length; ) {
            done += vfs.write(file, done, MemorySegment.ofArray(bytes).asSlice(done), false);
        }
        vfs.release(file);
        contents.put(file.ino(), bytes);
        unarchived.add(file.ino());
        return file.ino();
    }

    List<Long> files(long directory, int count, int size) throws FsException {
        List<Long> inos = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            inos.add(file(directory, AgentFixture.bytes(contents.size(), size)));
        }
        return inos;
    }

    /** Files that have a pack of their own, unless they are large. */
    List<Long> released(int count, int size) throws Exception {
        List<Long> inos = files(directory("d" + contents.size()), count, size);
        archiveAndRelease();
        return inos;
    }

    void archiveAndRelease() throws Exception {
        volume.sync();
        if (history == null) {
            history = new History(volume, store, node.host);
            history.begin();
        }
        CopyOptions options = new CopyOptions(0, true, 1);
        try (Archiver archiver = new Archiver(staging, store, history, options, new SameThread())) {
            assertThat(archiver.pass(true)).isZero();
        }
        for (long ino : unarchived) {
            release(ino);
        }
        unarchived.clear();
        storage.reads.clear();
    }

    void release(long ino) throws FsException {
        try (VolumeFile file = volume.open(ino, Volume.Access.WRITE)) {
            file.release(file.state().version());
        }
    }

    FileFacts facts(long ino) throws FsException {
        return indexes().facts(List.of(ino), false, VolumeIndexes.Failed.THROW).getFirst();
    }

    CopyLocation place(long ino) throws FsException {
        return Objects.requireNonNull(ArchiveRecord.of(facts(ino), store)).location();
    }

    @Nullable
    FailureMark failure(long ino) throws FsException {
        return FailureMark.parse(facts(ino).attribute(FailureMark.NAME));
    }

    /** As the mount does it for a user. */
    void request(int uid, List<Long> inos) throws FsException {
        request(uid, inos, IndexMark.AWAITED);
    }

    void request(int uid, List<Long> inos, long archivedSeconds) throws FsException {
        IndexMark mark = new IndexMark(IndexMark.Kind.STAGE, Integer.toUnsignedLong(uid), archivedSeconds);
        indexes()
                .change(inos.stream().map(ino -> AttributeChange.add(ino, mark)).toList(), VolumeIndexes.Failed.THROW);
        indexes().refresh();
    }

    List<Long> queued() throws FsException {
        indexes().refresh();
        return indexes().marked(VolumeIndexes.Marked.first(IndexMark.Kind.STAGE, 0), 10_000).stream()
                .map(VolumeIndexes.Marked::ino)
                .toList();
    }

    /** Those of some files that are online. Their contents are compared. */
    List<Long> online(List<Long> inos) throws FsException {
        List<Long> online = new ArrayList<>();
        for (long ino : inos) {
            if (facts(ino).stat().offlineBlocks() == 0) {
                read(ino);
                online.add(ino);
            }
        }
        return online;
    }

    private void read(long ino) throws FsException {
        byte[] expected = Objects.requireNonNull(contents.get(ino));
        byte[] found = new byte[(int) VolumeFile.wholeBlocks(expected.length)];
        try (VolumeFile file = volume.open(ino, Volume.Access.READ)) {
            assertThat(file.readFully(0, MemorySegment.ofArray(found), expected.length))
                    .isTrue();
        }
        assertThat(Arrays.mismatch(found, 0, expected.length, expected, 0, expected.length))
                .isEqualTo(-1);
    }

    /** Starts a program that reads files one after the other, and returns when it waits or has ended. */
    CompletableFuture<String> program(int uid, List<Long> inos) throws Exception {
        CompletableFuture<String> end = new CompletableFuture<>();
        CallerThread caller = new CallerThread() {
            @Override
            public Program program() {
                return new Program(uid, 77);
            }
        };
        node.host
                .threads()
                .platform(
                        "program",
                        () -> CallerThread.runAs(caller, () -> {
                            try {
                                for (long ino : inos) {
                                    read(ino);
                                }
                                end.complete("done");
                            } catch (FsException e) {
                                end.complete(e.errno().name());
                            }
                        }));
        for (int i = 0; !end.isDone() && volume.waitingPrograms(inos).isEmpty(); i++) {
            poll(i);
        }
        return end;
    }

    /** @return "done", or the errno with which the program has failed */
    String serve(ProgramRecalls stager, CompletableFuture<String> program) throws Exception {
        for (int i = 0; !program.isDone(); i++) {
            stager.serve();
            poll(i);
        }
        return program.get();
    }

    private void poll(int count) throws InterruptedException {
        assertThat(count).as("polls").isLessThan(MAX_POLLS);
        node.host.clock().sleep(POLL_NANOS);
    }

    void pause(long seconds) throws InterruptedException {
        node.host.clock().sleep(seconds * 1_000_000_000L);
    }

    /** The same volume on a device with so much room. */
    Volume withSpace(Supplier<Volume.Space> space) {
        return (Volume) Proxy.newProxyInstance(
                Volume.class.getClassLoader(), new Class<?>[] {Volume.class}, (_, method, arguments) -> {
                    try {
                        return method.getName().equals("space") ? space.get() : method.invoke(volume, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }
}

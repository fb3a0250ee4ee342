package org.scoutfs.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.PART;
import static org.scoutfs.archive.AgentFixture.bytes;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.error.FsException;
import org.scoutfs.format.OfflineVersion;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.HostClock;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.ArchiveFiles.StageSource;
import org.scoutfs.vfs.Vfs;

/**
 * The version of a file rises while parts of it are offline, with the real engine and two stores. The file reads back
 * whole with its change, is archived so, and can be released again; and no file ever gets older bytes.
 */
@SuppressWarnings("NullAway.Init")
class ChangedWhileOfflineTest {
    private static final int BLOCK = 4096;
    private static final int SIZE = 5 * BLOCK + 100;
    private static final long EVERYTHING = Long.MAX_VALUE & -BLOCK;

    private final AgentLog log =
            new AgentLog(new PrintWriter(new StringWriter()), new PrintWriter(new StringWriter()), false);

    @TempDir
    private Path dir;

    private Cluster cluster;
    private Cluster.Node node;
    private HostClock clock;
    private Vfs vfs;
    private Volume volume;
    private List<ArchiveStore> stores;
    private OpenFile file;
    private int stageCalls;
    /** What the file has to hold. */
    private byte[] contents = bytes(1, SIZE);

    /** Something that happens to the file. */
    @FunctionalInterface
    interface Step {
        void on(ChangedWhileOfflineTest test) throws Exception;
    }

    @BeforeEach
    void archiveAFile() throws Exception {
        cluster = new Cluster(1, 1);
        node = cluster.member(0);
        cluster.run(node::mount);
        clock = node.host.clock();
        vfs = node.vfs();
        volume = new EmbeddedVolume(node.host, node.get(), cluster.meta::open);
        TestStores.createVersion1(dir.resolve("files"), 7, volume.fsid());
        TestStores.createPacked(dir.resolve("packed"), 8, volume.fsid());
        stores = List.of(ArchiveStore.open(dir.resolve("files"), 1), ArchiveStore.open(dir.resolve("packed"), 1));
        run(_ -> {
            file = vfs.create(CALLER, Vfs.ROOT_INO, "f".getBytes(UTF_8), 0644, Modes.O_RDWR)
                    .file();
            write(0, contents);
            archive();
        });
    }

    @AfterEach
    void check() throws Exception {
        try (Cluster _ = cluster) {
            run(_ -> vfs.release(file));
            cluster.run(node::unmount);
            assertThat(cluster.check().problems()).isEmpty();
        }
    }

    private void run(Step step) throws Exception {
        cluster.run(() -> step.on(this));
    }

    static Stream<Named<Step>> changes() {
        return Stream.of(
                Named.of("a store through a mapping", t -> t.store(1)),
                Named.of("stores, with staging between them", t -> {
                    t.store(0);
                    t.store(0);
                    t.store(3);
                }),
                Named.of("a store into the last block", t -> t.store(5)),
                Named.of("a store that leaves the times", t -> {
                    t.stageBlock(2);
                    t.contents[2 * BLOCK]++;
                    t.vfs.writeMapped(t.file, 2 * BLOCK, t.block(2), true);
                }),
                Named.of("a whole page over an offline block", t -> {
                    t.contents[2 * BLOCK]++;
                    t.vfs.writeMapped(t.file, 2 * BLOCK, t.block(2));
                }),
                Named.of("fallocate", t -> t.grow(SIZE + 1)),
                Named.of("touch, then fallocate", t -> {
                    t.touch();
                    t.grow(PART + 10);
                }),
                Named.of("fallocate, then touch", t -> {
                    t.grow(9 * BLOCK);
                    t.touch();
                }),
                Named.of("fallocate, store, fallocate", t -> {
                    t.grow(7 * BLOCK);
                    t.store(6);
                    t.store(1);
                    t.grow(8 * BLOCK + 1);
                }),
                Named.of("fallocate by the kernel module, then a store", t -> {
                    t.grow(7 * BLOCK);
                    t.removeAttribute();
                    t.store(1);
                }),
                Named.of("a store, then fallocate that keeps the size", t -> {
                    t.store(1);
                    t.vfs.fallocate(t.file, Vfs.FALLOC_KEEP_SIZE, 0, 20 * BLOCK);
                }),
                Named.of("a truncate that cuts the offline blocks off", t -> {
                    t.store(0);
                    t.truncate(100);
                }),
                Named.of("a truncate to 0 and new contents", t -> {
                    t.store(0);
                    t.truncate(0);
                    t.write(0, bytes(2, 10));
                }));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aReaderGetsTheWholeFileWithTheChange(Step change) throws Exception {
        run(_ -> {
            release();
            change.on(this);
            for (ArchiveStore store : stores) {
                assertThat(verify(store, false)).isZero();
            }
            stage(false);
            assertWhole();
            assertComesBackAgain();
        });
    }

    @ParameterizedTest
    @MethodSource("changes")
    @Tag("slow")
    void theChangeIsArchivedWithoutAReader(Step change) throws Exception {
        run(_ -> {
            release();
            change.on(this);
            assertThat(releaser().release(file.ino(), 0).outcome()).isNotEqualTo(Releaser.Outcome.RELEASED);
            assertComesBackAgain();
        });
    }

    @Test
    void blocksThatWereOfflineBeyondTheEndAreZerosWhenTheFileHasGrownOverThem() throws Exception {
        run(_ -> {
            vfs.fallocate(file, Vfs.FALLOC_KEEP_SIZE, 0, 20 * BLOCK);
            releaseByHand(8 * BLOCK, 12 * BLOCK);
            truncate(7 * BLOCK);
            write(15 * BLOCK, bytes(2, 10));
            grow(18 * BLOCK + 1);
            assertComesBackAgain();
        });
    }

    @Test
    void aStoreIntoPartOfAnOfflineBlockWaitsForIt() throws Exception {
        run(_ -> {
            release();
            node.host.threads().virtual("agent", () -> {
                try {
                    while (volume.waiting(0, 0, 1).isEmpty()) {
                        clock.sleep(1_000_000);
                    }
                    stage(false);
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
            contents[BLOCK]++;
            vfs.writeMapped(file, BLOCK, block(1).asSlice(0, 1));
            assertComesBackAgain();
        });
    }

    @Test
    void stagingGoesOnWhileAProgramKeepsStoring() throws Exception {
        run(_ -> {
            write(6L * PART, bytes(2, 10));
            for (int part = 1; part < 6; part++) {
                write((long) part * PART, bytes(part, 10));
            }
            archive();
            release();
            store(0);
            Volume busy = beforeStaging(Volume.class, volume, _ -> store(0));
            staging(busy, false).stageNow(file.ino());
            assertWhole();
        });
    }

    /** Runs a step just before every other call that stages. */
    private <T> T beforeStaging(Class<T> type, Object target, Step step) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    if (method.getName().equals("stage") && stageCalls++ % 2 == 0) {
                        step.on(this);
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof VolumeFile ? beforeStaging(VolumeFile.class, result, step) : result;
                    } catch (InvocationTargetException e) {
                        throw Objects.requireNonNull(e.getCause());
                    }
                }));
    }

    @Test
    void aRepairedCopyDoesNotCountAsOneOfTheChangedFile() throws Exception {
        run(_ -> {
            release();
            store(1);
            ArchiveStore files = stores.getFirst();
            Files.delete(TestStores.path(files, record(files).location()));
            assertThat(verify(files, true)).isZero();
            assertThat(record(files).object())
                    .isEqualTo(record(stores.getLast()).object());
            assertComesBackAgain();
        });
    }

    @Test
    void pruneKeepsTheCopyAlsoIfALateAgentHasOverwrittenItsRecord() throws Exception {
        run(_ -> {
            List<ArchiveRecord> old = List.of(record(stores.getFirst()), record(stores.getLast()));
            write(0, bytes(2, 10));
            archive();
            release();
            store(1);
            for (int i = 0; i < stores.size(); i++) {
                vfs.setxattr(
                        CALLER,
                        file.ino(),
                        stores.get(i).recordName().getBytes(UTF_8),
                        old.get(i).text().getBytes(UTF_8),
                        0,
                        false);
            }
            for (ArchiveStore store : stores) {
                try (Stream<Path> files = Files.walk(store.directories().getFirst())) {
                    for (Path path : files.toList()) {
                        Files.setLastModifiedTime(path, FileTime.fromMillis(0));
                    }
                }
                assertThat(TestUpkeep.prune(
                                        TestContexts.of(volume, stores, node.host, log),
                                        store,
                                        new Prune.Options(0, 0, false, true, true, true))
                                .objects())
                        .isZero();
                assertThat(verify(store, false)).as("no record names it").isOne();
            }
            stage(true);
            assertWhole();
        });
    }

    @Test
    void aChangeThatWasReleasedUnarchivedIsNotReplacedByOlderBytes() throws Exception {
        run(_ -> {
            release();
            store(1);
            store(2);
            stageBlock(3);
            releaseByHand(BLOCK, BLOCK);
            assertIsNotStaged();
        });
    }

    @Test
    void norIfTheKernelModuleHasReleasedIt() throws Exception {
        run(_ -> {
            release();
            store(1);
            byte[] attribute = attribute();
            releaseByHand(0, EVERYTHING);
            setAttribute(attribute);
            assertIsNotStaged();
        });
    }

    @Test
    void norIfItHasItsOldTimeAndSize() throws Exception {
        run(_ -> {
            Timespec mtime = vfs.getattr(file.ino()).mtime();
            write(0, bytes(2, 10));
            vfs.setattr(CALLER, file.ino(), AttributeChanges.NONE.withTimes(null, mtime));
            releaseByHand(0, EVERYTHING);
            assertIsNotStaged();
        });
    }

    @Test
    void anAttributeThatTheKernelModuleHasLeftDoesNotLeadToAnOlderCopy() throws Exception {
        run(_ -> {
            release();
            grow(SIZE + 1);
            store(1);
            byte[] attribute = attribute();
            archive();
            release();
            setAttribute(attribute);
            store(2);
            stage(false);
            assertWhole();
        });
    }

    @Test
    void aFileWithoutTheAttributeIsStagedOnRequestOnly() throws Exception {
        run(_ -> {
            release();
            store(1);
            removeAttribute();
            assertIsNotStaged();
            stage(true);
            assertWhole();
            assertComesBackAgain();
        });
    }

    private void write(long offset, byte[] bytes) throws FsException {
        assertThat(vfs.write(file, offset, MemorySegment.ofArray(bytes), false)).isEqualTo(bytes.length);
        contents = Arrays.copyOf(contents, Math.max(contents.length, (int) offset + bytes.length));
        System.arraycopy(bytes, 0, contents, (int) offset, bytes.length);
    }

    private MemorySegment block(int block) {
        return MemorySegment.ofArray(contents)
                .asSlice((long) block * BLOCK, Math.min(BLOCK, contents.length - block * BLOCK));
    }

    private long version() throws FsException {
        return vfs.getattr(file.ino()).dataVersion();
    }

    private void stageBlock(int block) throws FsException {
        MemorySegment bytes = block(block);
        vfs.archiveFiles().stage(file, version(), (long) block * BLOCK, (int) bytes.byteSize(), StageSource.of(bytes));
    }

    /** As a kernel does it: the page is read, changed and written back. */
    private void store(int block) throws FsException {
        stageBlock(block);
        contents[block * BLOCK]++;
        vfs.writeMapped(file, (long) block * BLOCK, block(block));
    }

    private void grow(int size) throws FsException {
        vfs.fallocate(file, 0, 0, size);
        contents = Arrays.copyOf(contents, size);
    }

    private void truncate(int size) throws FsException {
        vfs.setattr(CALLER, file.ino(), AttributeChanges.NONE.withSize(size));
        contents = Arrays.copyOf(contents, size);
    }

    private void touch() throws FsException {
        vfs.setattr(CALLER, file.ino(), AttributeChanges.NONE.withTimes(null, new Timespec(-5, 6)));
    }

    private byte[] attribute() throws FsException {
        return vfs.getxattr(CALLER, file.ino(), OfflineVersion.NAME.getBytes(UTF_8));
    }

    private void setAttribute(byte[] value) throws FsException {
        vfs.setxattr(CALLER, file.ino(), OfflineVersion.NAME.getBytes(UTF_8), value, 0, false);
    }

    private void removeAttribute() throws FsException {
        vfs.removexattr(CALLER, file.ino(), OfflineVersion.NAME.getBytes(UTF_8));
    }

    private ArchiveRecord record(ArchiveStore store) throws FsException {
        try (VolumeFile open = volume.open(file.ino(), Volume.Access.READ)) {
            return Objects.requireNonNull(ArchiveRecord.of(file.ino(), open, store));
        }
    }

    private void archive() throws Exception {
        volume.sync();
        for (ArchiveStore store : stores) {
            History history = new History(volume, store, node.host);
            history.begin();
            try (Archiver archiver = new Archiver(
                    staging(volume, false), store, history, new CopyOptions(0, true, 1), new SameThread())) {
                assertThat(archiver.pass(false))
                        .as("files that are not archived")
                        .isZero();
            }
        }
    }

    private Staging staging(Volume on, boolean acceptOlder) throws FsException {
        return new Staging(TestContexts.of(on, stores, node.host, log), acceptOlder);
    }

    private Releaser releaser() throws FsException {
        return new Releaser(TestContexts.of(volume, stores, node.host, log), ino -> false, false);
    }

    private void release() throws Exception {
        assertThat(releaser().release(file.ino(), 0).outcome()).isEqualTo(Releaser.Outcome.RELEASED);
    }

    private void releaseByHand(long offset, long length) throws FsException {
        vfs.archiveFiles().release(file, offset, length, version());
    }

    private void stage(boolean acceptOlder) throws IOException, FsException {
        staging(volume, acceptOlder).stageNow(file.ino());
    }

    /** @return how many files are damaged */
    private long verify(ArchiveStore store, boolean repair) throws Exception {
        return TestUpkeep.verify(
                        TestContexts.of(volume, stores, node.host, log),
                        store,
                        new Verification.Options(repair, true, null),
                        file.ino())
                .damaged();
    }

    private void assertWhole() throws FsException {
        assertThat(vfs.getattr(file.ino()).offlineBlocks()).isZero();
        byte[] read = new byte[contents.length + 1];
        int count = vfs.read(file, 0, MemorySegment.ofArray(read));
        assertThat(Arrays.mismatch(read, 0, count, contents, 0, contents.length))
                .as("first wrong byte")
                .isEqualTo(-1);
    }

    private void assertComesBackAgain() throws Exception {
        archive();
        release();
        assertThat(vfs.getattr(file.ino()).onlineBlocks()).isZero();
        stage(false);
        assertWhole();
    }

    private void assertIsNotStaged() throws FsException {
        long offline = vfs.getattr(file.ino()).offlineBlocks();
        assertThatThrownBy(() -> stage(false))
                .isInstanceOf(DamagedObjectException.class)
                .hasMessageContainingAll("something else released it", "--accept-older");
        assertThat(vfs.getattr(file.ino()).offlineBlocks()).isEqualTo(offline);
    }
}

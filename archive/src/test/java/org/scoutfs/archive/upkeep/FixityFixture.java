package org.scoutfs.archive.upkeep;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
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
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentLog;
import org.scoutfs.archive.SameThread;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.TestCatalogs;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.EmbeddedVolume;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.WallTime;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.Vfs;

/** The real engine with two stores: one with packs, and one of version 1. Tests run within {@link Cluster#run}. */
final class FixityFixture implements AutoCloseable {
    final StringWriter lines = new StringWriter();
    final AgentLog log = new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false);
    final Cluster cluster = new Cluster(1, 1);
    final Cluster.Node node = cluster.member(0);

    /** The simulated host, with a time of day that the test can move ahead. */
    final HostClock clock = changed(HostClock.class, node.host.clock(), "wallTime|coarseWallTime", this::wallTime);

    final Host host = changed(Host.class, node.host, "clock", () -> clock);
    final Vfs vfs;
    final Volume volume;
    final TestStorage storage;
    final ArchiveStore packed;
    final ArchiveStore plain;

    private int names;
    private volatile long aheadSeconds;

    FixityFixture(Path dir) throws Exception {
        cluster.run(node::mount);
        vfs = node.vfs();
        volume = new EmbeddedVolume(node.host, node.get(), cluster.meta::open);
        TestStores.createPacked(dir.resolve("packed"), 8, volume.fsid());
        TestStores.createVersion1(dir.resolve("plain"), 7, volume.fsid());
        storage = new TestStorage(dir.resolve("packed"));
        packed = storage.open();
        plain = ArchiveStore.open(dir.resolve("plain"), 1);
    }

    private static <T> T changed(Class<T> type, T real, String methods, Supplier<Object> result) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    try {
                        return method.getName().matches(methods) ? result.get() : method.invoke(real, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private WallTime wallTime() {
        WallTime real = node.host.clock().wallTime();
        return new WallTime(real.seconds() + aheadSeconds, real.nanos());
    }

    long now() {
        return wallTime().seconds();
    }

    /** Moves the time of day ahead, without simulating that time. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the test's thread writes it
    void pass(long seconds) {
        aheadSeconds += seconds;
    }

    static String sha256(byte[] contents) throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(contents));
    }

    long create(byte[] contents) throws FsException {
        OpenFile file = vfs.create(CALLER, Vfs.ROOT_INO, ("f" + names++).getBytes(UTF_8), 0644, Modes.O_RDWR)
                .file();
        vfs.release(file);
        write(file.ino(), 0, contents);
        vfs.forget(file.ino(), 1);
        return file.ino();
    }

    void write(long ino, long offset, byte[] bytes) throws FsException {
        OpenFile file = vfs.open(CALLER, ino, Modes.O_RDWR);
        vfs.write(file, offset, MemorySegment.ofArray(bytes), false);
        vfs.release(file);
    }

    void truncate(long ino, long size) throws FsException {
        vfs.setattr(CALLER, ino, AttributeChanges.NONE.withSize(size));
    }

    /** @param value null removes it */
    void set(long ino, String name, @Nullable String value) throws FsException {
        new AttributeChange(ino, name, value).apply(vfs, CALLER);
    }

    FileFacts facts(long ino) throws FsException {
        return Objects.requireNonNull(volume.indexes())
                .facts(List.of(ino), false, VolumeIndexes.Failed.THROW)
                .getFirst();
    }

    ArchiveRecord record(long ino, ArchiveStore store) throws FsException {
        return Objects.requireNonNull(ArchiveRecord.of(facts(ino), store), "no record");
    }

    void release(long ino) throws FsException {
        try (VolumeFile file = volume.open(ino, Volume.Access.WRITE)) {
            file.release(file.state().version());
        }
    }

    void remove(long ino) throws FsException {
        vfs.unlink(CALLER, Vfs.ROOT_INO, volume.name(ino).substring(1).getBytes(UTF_8));
    }

    /** Prunes the store with packs when all its objects are old, and keeps no past. */
    void prune() throws Exception {
        ArchiveSettings.change(
                volume,
                clock,
                settings -> KeepPast.confirm(
                        settings.with(Setting.KEEP_PAST, 0L), clock.wallTime().seconds()));
        age();
        assertThat(new Prune(context(), TestUpkeep.now()).run(stores()).values())
                .as("%s", lines)
                .allMatch(result -> result.problems() == 0);
    }

    /** Makes all objects old. */
    void age() throws IOException {
        for (ArchiveStore store : stores()) {
            try (Stream<Path> all = Files.walk(store.directories().getFirst())) {
                for (Path path : all.toList()) {
                    Files.setLastModifiedTime(path, FileTime.fromMillis(1000));
                }
            }
        }
        pass(2);
    }

    ArchiveContext context() {
        return TestContexts.of(volume, stores(), host, log);
    }

    List<ArchiveStore> stores() {
        return List.of(packed, plain);
    }

    /** As an agent that is started, makes one pass and ends. @return how many files are left */
    long archive(ArchiveStore store) throws Exception {
        volume.sync();
        History history = new History(volume, store, host);
        history.begin();
        Staging staging = new Staging(TestContexts.of(volume, stores(), host, log));
        try (Archiver archiver = new Archiver(staging, store, history, new CopyOptions(0, true, 1), new SameThread())) {
            long left = archiver.pass(false);
            history.confirmPosition(true);
            return left;
        }
    }

    /** Adds a state to the catalog of both stores. */
    void publish() throws Exception {
        volume.sync();
        CatalogMark mark = CatalogMark.follow(volume, packed, host);
        Catalog catalog = packed.catalog(host);
        plain.raiseVersion();
        try (CommittedChanges changes = Objects.requireNonNull(volume.changes());
                CatalogKeeper keeper = TestCatalogs.keeper(catalog, mark.history(), mark.state(), changes, clock)) {
            mark.published(volume, packed.id(), Objects.requireNonNull(TestCatalogs.update(keeper), "no new state"));
        }
        new CatalogCopier(plain.catalog(host)).catchUp(List.of(catalog), "", _ -> {});
    }

    /**
     * Verifies a store as the command does without a budget.
     *
     * @param inos the files to verify; none for all files, the catalog and the past
     */
    Findings verify(ArchiveStore store, boolean repair, long... inos) throws Exception {
        return TestUpkeep.verify(context(), store, new Verification.Options(repair, true, null), inos);
    }

    /** Makes a run with a budget in the store with packs. */
    Findings verify(long budgetBytes, boolean restoreCold) throws Exception {
        return TestUpkeep.verify(
                context(),
                packed,
                new Verification.Options(false, restoreCold, new Verification.Budget(budgetBytes, 0, 0)));
    }

    VerifyState saved() throws IOException {
        return Objects.requireNonNull(VerifyState.read(packed.storage()));
    }

    @Override
    public void close() {
        cluster.close();
    }
}

package org.scoutfs.archive.verify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.SameThread;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStorage;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.report.AgentLog;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.upkeep.Prune;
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
import org.scoutfs.host.HostClock;
import org.scoutfs.mount.Cluster;
import org.scoutfs.vfs.Vfs;

/** The real engine with two stores: one with packs, and one of version 1. Tests run within {@link Cluster#run}. */
final class FixityFixture implements AutoCloseable {
    final StringWriter lines = new StringWriter();
    final AgentLog log = new AgentLog(new PrintWriter(lines), new PrintWriter(lines), false);
    final Cluster cluster = new Cluster(1, 1);
    final Cluster.Node node = cluster.member(0);
    final HostClock clock = node.host.clock();
    final Vfs vfs;
    final Volume volume;
    final TestStorage storage;
    final ArchiveStore packed;
    final ArchiveStore plain;

    private int names;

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

    /** Of the store with packs, when all its objects are old. */
    void prune() throws Exception {
        try (Stream<Path> all = Files.walk(packed.directories().getFirst())) {
            for (Path path : all.toList()) {
                Files.setLastModifiedTime(path, FileTime.fromMillis(1000));
            }
        }
        new Prune(volume, packed, node.host, log, new PruneOptions(0, 0, false)).run();
    }

    List<ArchiveStore> stores() {
        return List.of(packed, plain);
    }

    /** As an agent that is started, makes one pass and ends. @return how many files are left */
    long archive(ArchiveStore store) throws Exception {
        volume.sync();
        History history = new History(volume, store, node.host);
        history.begin();
        Staging staging = new Staging(TestContexts.of(volume, stores(), node.host, log));
        try (Archiver archiver = new Archiver(staging, store, history, new CopyOptions(0, true, 1), new SameThread())) {
            long left = archiver.pass(false);
            history.confirmPosition(true);
            return left;
        }
    }

    /** Adds a state to the catalog of a store. */
    void publish(ArchiveStore store) throws Exception {
        volume.sync();
        Catalog catalog = new Catalog(store.storage());
        try (CommittedChanges changes = Objects.requireNonNull(volume.changes());
                CatalogKeeper keeper = new CatalogKeeper(catalog, changes, clock)) {
            Objects.requireNonNull(keeper.update(), "no new state");
        }
    }

    Verifier verifier(ArchiveStore store, boolean repair) throws Exception {
        return new Verifier(TestContexts.of(volume, stores(), node.host, log), store, repair);
    }

    @Override
    public void close() {
        cluster.close();
    }
}

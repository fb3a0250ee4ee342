package org.scoutfs.archive.prune;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.CatalogUpdate;
import org.scoutfs.archive.pool.ArchiveSettings;
import org.scoutfs.archive.pool.Setting;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.format.DirentType;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.libc.NameText;

/** A volume whose files are all in its root directory, and a store with a catalog of it. */
final class PruneFixture {
    static final long HOUR = 3600;
    static final long DAY = 24 * HOUR;
    static final int LARGE = PackWriter.FILE_BYTES + 1;

    /** A few lines, so that all sets are in temporary files. */
    private static final long MEMORY_BYTES = 300;

    final AgentFixture agent;
    final FakeVolume volume;
    final WatchedStorage storage;
    final ArchiveStore store;
    final Catalog catalog;
    long nextIno = 5000;
    private long seq;

    PruneFixture(Path directory, int version) throws IOException {
        agent = new AgentFixture(directory, version > 1);
        volume = agent.volume;
        if (version == 3) {
            Files.writeString(
                    agent.root.resolve("store"), "scoutfs-archive 3 id=%016x fsid=%016x\n".formatted(7, volume.fsid()));
        }
        storage = new WatchedStorage(agent.root, agent.clock);
        store = ArchiveStore.open(storage, 1);
        catalog = new Catalog(storage, new Random(2)::nextLong);
    }

    void pass(long seconds) throws IOException {
        storage.forEach("", _ -> true);
        agent.clock.pass(seconds);
    }

    /** Files that are archived together. */
    List<Long> archived(int count, int size) throws Exception {
        List<Long> inos = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            inos.add(volume.create(AgentFixture.bytes(volume.stableSeq(), size)));
        }
        archive();
        return inos;
    }

    long archived(int size) throws Exception {
        return archived(1, size).getFirst();
    }

    void rewrite(long ino) throws Exception {
        volume.write(ino, AgentFixture.bytes(volume.stableSeq(), volume.inode(ino).bytes.length));
        archive();
    }

    void archive() throws Exception {
        agent.archiver(store).pass(true);
        pass(1);
    }

    /** What an agent reads for a state. */
    List<CatalogRecord> read() {
        List<CatalogRecord> records = new ArrayList<>();
        List<CatalogEntries.Entry> entries = new ArrayList<>();
        volume.inodes.forEach((ino, file) -> {
            if (file.named) {
                Map<String, String> attributes = new TreeMap<>(file.moreRecords);
                if (file.record != null) {
                    attributes.put(ArchiveStore.RECORD, file.record);
                }
                records.add(inode(ino, DirentType.REGULAR, attributes, null));
                entries.add(new CatalogEntries.Entry(
                        entries.size(), ino, DirentType.REGULAR.code(), NameText.encode("f" + ino)));
            }
        });
        records.add(inode(1, DirentType.DIRECTORY, Map.of(), List.of(new CatalogInode.Run(0, 1))));
        records.add(new CatalogRecord(1, CatalogRecord.Kind.ENTRIES, 0, new CatalogEntries(entries).encode()));
        SuperBlock superBlock = new SuperBlock();
        superBlock.setNextIno(nextIno);
        byte[] block = new byte[4096];
        superBlock.write(MemorySegment.ofArray(block), 0);
        records.add(new CatalogRecord(0, CatalogRecord.Kind.VOLUME, 0, block));
        return records;
    }

    static CatalogRecord inode(
            long ino, DirentType type, Map<String, String> attributes, @Nullable List<CatalogInode.Run> runs) {
        InodeItem item = new InodeItem();
        item.setMode(type.modeBits() | 0600);
        List<CatalogInode.Xattr> xattrs = attributes.entrySet().stream()
                .map(one -> new CatalogInode.Xattr(NameText.encode(one.getKey()), NameText.encode(one.getValue())))
                .toList();
        return new CatalogRecord(
                ino, CatalogRecord.Kind.INODE, 0, new CatalogInode(item, xattrs, null, runs).encode(2));
    }

    /** On top of the latest state: removed inodes stay in its segments. */
    void publish() throws Exception {
        publish(read(), catalog.latest());
    }

    void publish(List<CatalogRecord> records, @Nullable CatalogState base) throws Exception {
        try (CatalogUpdate update = catalog.update(base)) {
            for (CatalogRecord record : records) {
                update.add(record);
            }
            update.publish(++seq, agent.clock.seconds());
        }
        pass(1);
    }

    /** Sets keep-past, and returns the options of an ordinary prune. */
    PruneOptions keepPast(long minAgeSeconds, long seconds) throws FsException {
        ArchiveSettings.change(volume, agent.clock, settings -> settings.with(Setting.KEEP_PAST, seconds));
        return new PruneOptions(minAgeSeconds, seconds, false, seconds);
    }

    Prune.Result run(long minAgeSeconds, long keepSeconds, boolean dryRun) throws FsException, IOException {
        PruneOptions options = new PruneOptions(minAgeSeconds, keepSeconds, dryRun);
        return new Prune(volume, store, List.of(), agent.host, agent.log, options, MEMORY_BYTES).run();
    }

    Prune.Result prune() throws Exception {
        return prune(0, 0);
    }

    /** After a dry run, which has to change nothing and give the same result. */
    Prune.Result prune(long minAgeSeconds, long keepSeconds) throws Exception {
        List<String> before = names("");
        Prune.Result announced = run(minAgeSeconds, keepSeconds, true);
        assertThat(names("")).isEqualTo(before);
        assertThat(run(minAgeSeconds, keepSeconds, false)).isEqualTo(announced);
        return announced;
    }

    List<String> names(String folder) throws IOException {
        List<String> names = new ArrayList<>();
        storage.forEach(folder, object -> names.add(object.name()));
        return names;
    }

    CopyLocation place(long ino) throws IOException {
        return agent.record(ino).location();
    }

    Path path(String object) {
        return agent.root.resolve(object);
    }

    void flipByte(String object, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(path(object));
        bytes[at] ^= 1;
        FileTime time = Files.getLastModifiedTime(path(object));
        Files.setLastModifiedTime(Files.write(path(object), bytes), time);
    }

    String output() {
        return agent.lines.toString();
    }

    /** Reading verifies the digest. */
    byte[] contents(CopyLocation location) throws IOException {
        try (StoredObject object = store.open(location)) {
            byte[] bytes = new byte[(int) object.size()];
            object.readPart(0, MemorySegment.ofArray(bytes));
            return bytes;
        }
    }

    /** All files, and all inodes of all states, have their contents in the store. */
    void assertNothingIsLost() throws Exception {
        for (long ino : volume.inodes.keySet()) {
            assertThat(contents(place(ino))).isEqualTo(volume.inode(ino).bytes);
        }
        for (CatalogState state : catalog.states()) {
            catalog.source(state).forEach(record -> {
                if (record.kind() == CatalogRecord.Kind.INODE) {
                    ArchiveRecord archived = ArchiveRecord.of(record.ino(), CatalogInode.decode(record.value()), store);
                    if (archived != null) {
                        assertThat(contents(archived.location())).hasSize((int) archived.size());
                    }
                }
            });
        }
    }
}

package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogCopier;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.CatalogUpdate;
import org.scoutfs.archive.catalog.TestCatalogs;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CatalogMark;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.KeepPast;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.StoredObject;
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
    static final long WAIT = Condemned.WAIT_SECONDS;
    static final int LARGE = PackWriter.FILE_BYTES + 1;

    final AgentFixture agent;
    final FakeVolume volume;
    final WatchedStorage storage;
    final ArchiveStore store;
    final Catalog catalog;
    /** The stores of the volume. The first is {@link #store}. */
    final List<ArchiveStore> stores = new ArrayList<>();

    /** By how much the clock of the agent that writes the states is wrong. */
    long stateSkew;

    private final List<WatchedStorage> storages = new ArrayList<>();

    /** That of the last state. */
    long seq;

    PruneFixture(Path directory, int version) throws FsException, IOException {
        agent = new AgentFixture(directory, version > 1);
        volume = agent.volume;
        if (version == 3) {
            Files.writeString(
                    agent.root.resolve("store"), "scoutfs-archive 3 id=%016x fsid=%016x\n".formatted(7, volume.fsid()));
        }
        storage = new WatchedStorage(agent.root, agent.clock);
        store = ArchiveStore.open(storage, 1);
        catalog = new Catalog(storage, new Random(2)::nextLong);
        add(store, storage);
    }

    private void add(ArchiveStore other, WatchedStorage objects) throws FsException {
        stores.add(other);
        storages.add(objects);
        ArchiveSettings.change(volume, agent.clock, settings -> settings.withKnown(other.id(), other.location(), 0));
    }

    /** Adds a store that gets no contents, and only the states that {@link #copyStates} gives it. */
    WatchedStorage addStore() throws FsException, IOException {
        Path root = agent.root.resolveSibling("second");
        TestStores.createPacked(root, 8, volume.fsid());
        WatchedStorage objects = new WatchedStorage(root, agent.clock);
        add(ArchiveStore.open(objects, 1), objects);
        return objects;
    }

    void copyStates(WatchedStorage to) throws IOException {
        new CatalogCopier(new Catalog(to)).catchUp(List.of(catalog), "", _ -> {});
        pass(1);
    }

    void pass(long seconds) throws IOException {
        for (WatchedStorage objects : storages) {
            objects.forEach("", _ -> true);
        }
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
                InodeItem item = item(DirentType.REGULAR);
                item.setSize(file.bytes.length);
                item.setDataVersion(file.version);
                records.add(inode(ino, item, attributes, null));
                entries.add(new CatalogEntries.Entry(
                        entries.size(), ino, DirentType.REGULAR.code(), NameText.encode("f" + ino)));
            }
        });
        records.add(inode(1, item(DirentType.DIRECTORY), Map.of(), List.of(new CatalogInode.Run(0, 1))));
        records.add(new CatalogRecord(1, CatalogRecord.Kind.ENTRIES, 0, new CatalogEntries(entries).encode()));
        SuperBlock superBlock = new SuperBlock();

        byte[] block = new byte[4096];
        superBlock.write(MemorySegment.ofArray(block), 0);
        records.add(new CatalogRecord(0, CatalogRecord.Kind.VOLUME, 0, block));
        return records;
    }

    static InodeItem item(DirentType type) {
        InodeItem item = new InodeItem();
        item.setMode(type.modeBits() | 0600);
        return item;
    }

    static CatalogRecord inode(
            long ino, InodeItem item, Map<String, String> attributes, @Nullable List<CatalogInode.Run> runs) {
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
        store.raiseVersion();
        CatalogMark mark = CatalogMark.follow(volume, store, agent.host);
        boolean goesOn = base != null && base.history().equals(mark.history());
        try (CatalogUpdate update = catalog.update(mark.history(), goesOn ? base : null)) {
            for (CatalogRecord record : records) {
                update.add(record);
            }
            mark.published(volume, store.id(), update.publish(++seq, agent.clock.seconds() + stateSkew));
        }
        pass(1);
    }

    /** Publishes the latest moment again with fewer segments, if it has many. */
    void merge() throws Exception {
        CatalogState merged = TestCatalogs.merge(catalog, Objects.requireNonNull(catalog.latest()));
        Objects.requireNonNull(CatalogMark.read(volume)).published(volume, store.id(), merged);
    }

    /** The volume goes back to a snapshot with the same files, and an agent begins a new history. */
    void goBack() throws Exception {
        volume.root.moreRecords.keySet().removeIf(name -> name.matches(".*_(history\\..*|catalog)"));
        new History(volume, store, agent.host).begin();
    }

    /** Lets the time pass until a day begins. */
    void awaitMidnight() throws IOException {
        pass(DAY - agent.clock.seconds() % DAY);
    }

    List<Integer> stateNumbers() throws IOException {
        return catalog.allStates().stream().map(CatalogState::number).toList();
    }

    void keepPast(long seconds) throws FsException {
        ArchiveSettings.change(
                volume, agent.clock, settings -> KeepPast.confirm(settings.with(Setting.KEEP_PAST, seconds), 0));
    }

    Prune.Result run(Prune.Options options) throws FsException, IOException {
        return TestUpkeep.prune(agent.context(stores), store, options);
    }

    /** Runs a prune with the defaults. */
    Prune.Result usual() throws FsException, IOException {
        return run(Prune.Options.USUAL);
    }

    /** Runs {@code prune --discard-past --force --min-age 0}. */
    Prune.Result discardPast() throws FsException, IOException {
        return run(new Prune.Options(0, 0, false, true, true, false));
    }

    /** Runs {@code prune --discard-lost-states --now --min-age 0}. */
    Prune.Result discardLost() throws FsException, IOException {
        return run(new Prune.Options(0, 0, false, true, false, true));
    }

    Findings verify(boolean repair, long... inos) throws Exception {
        return agent.verify(store, stores, repair, inos);
    }

    /** Sets keep-past, and runs {@code prune --now}. */
    Prune.Result run(long minAgeSeconds, long keepSeconds, boolean dryRun) throws FsException, IOException {
        keepPast(keepSeconds);
        return run(new Prune.Options(minAgeSeconds, 0, dryRun, true, false, false));
    }

    Prune.Result prune() throws Exception {
        return prune(0, 0);
    }

    /** After a dry run, which has to change nothing and give the same result. */
    Prune.Result prune(long minAgeSeconds, long keepSeconds) throws Exception {
        List<String> before = names("");
        Prune.Result announced = run(minAgeSeconds, keepSeconds, true);
        assertThat(names("")).isEqualTo(before);
        Prune.Result done = run(minAgeSeconds, keepSeconds, false);
        assertThat(done).as(this::output).isEqualTo(announced);
        return done;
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

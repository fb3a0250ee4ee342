package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.scoutfs.archive.SameThread;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.History;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.upkeep.Findings;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.upkeep.Retirement;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.sim.Timing;

/**
 * A small site with tape, and a directory store that has a shrunk pack and an inherited past. Some of the past has
 * expired for a command that runs {@linkplain #later later}. The site knows what the files and the rest should read as.
 */
final class AgedSite {
    static final long DAY = 86_400;

    /** The value of keep-past. */
    static final long KEEP = 10 * DAY;

    private static final String GROWING = "dir/growing-large";
    private static final long WAIT = 3 * DAY;
    private static final int LARGE = PackWriter.FILE_BYTES + 1;

    final TapeFixture site;
    final RepackSite jobs;

    /** The first contents of each control object. */
    final Map<Path, byte[]> first = new HashMap<>();

    private final Map<String, Long> files = new TreeMap<>();

    /** The first state that has not expired. */
    private CatalogState firstKept;

    private long lastSeq;
    private long retired;

    private Set<String> past = Set.of();
    private long cutOff;

    AgedSite(Path directory) throws Exception {
        site = new TapeFixture(directory, Timing.NONE, 2);
        jobs = new RepackSite(site);
    }

    void build() throws Exception {
        build(false);
    }

    /** @param encrypted whether the heir is encrypted */
    void build(boolean encrypted) throws Exception {
        site.addStore("A", 3, 40 * TapeFixture.MIB, RepackSite.LIMITS);
        site.addDirectoryStore("old");
        List<String> dead = List.of("a", "b", "c", "d");
        change(Stream.concat(dead.stream(), Stream.of("moved")).toList(), List.of());
        change(List.of("expired-large"), dead);
        jobs.keepPast(0);
        assertThat(prune(1, TestUpkeep.now(), 0).moved()).isOne();
        assertThat(prune(0, TestUpkeep.now(), 0).objects()).isPositive();
        assertThat(jobs.job("repack", "A0")).endsWith("ok");
        jobs.keepPast(KEEP);

        change(
                List.of("inherited", "inherited-large", "kept", "kept-large", "removed", "removed-large", GROWING),
                List.of("expired-large"));
        firstKept = jobs.store().catalog(site.host).latest();
        cutOff = site.host.clock().wallTime().seconds();
        site.pause(10);
        change(List.of(), List.of("inherited", "inherited-large"));
        if (encrypted) {
            site.addEncryptedStore("heir");
        } else {
            site.addDirectoryStore("heir");
        }
        change(List.of(), List.of());
        ArchiveContext context = context();
        List<ArchiveStore> stores = context.stores().all();
        assertThat(new Retirement(context, stores.get(1), stores.get(2)).run().failed())
                .isZero();
        retired = stores.get(1).id();
        site.places.remove(1);
        ageContents();
        site.write(files.get(GROWING), LARGE, 10);
        change(List.of(), List.of());
        change(List.of("brief", "brief-large"), List.of("moved", "removed", "removed-large"));
        change(List.of(), List.of("brief", "brief-large"));
        site.release(List.copyOf(files.values()));
        lastSeq = heir().catalog(site.host).latest().seq();
        past = readPast();
    }

    /** Returns by how much a clock has to be ahead, so that the first states expire. */
    long later() {
        return cutOff + KEEP - site.host.clock().wallTime().seconds();
    }

    /** Thins out the states, and adds some that are not thinned yet. */
    void thin() throws Exception {
        for (int store : List.of(0, 1)) {
            assertThat(prune(store, TestUpkeep.now(), 2 * DAY).states()).isPositive();
        }
        change(List.of("late"), List.of());
        site.release(List.of(files.get("late")));
    }

    /**
     * Has both stores condemn what expires, three days before it does. The list before that has all of the past, since
     * keep-past was shorter.
     */
    void condemn() throws Exception {
        for (long keep : List.of(DAY, KEEP - WAIT)) {
            jobs.keepPast(keep);
            for (int store : List.of(0, 1)) {
                Prune.Result result = prune(store, Prune.Options.USUAL, later() - WAIT);
                assertThat(result.condemned().states()).as("%s", site.lines).isPositive();
            }
            rememberControlObjects();
        }
        jobs.keepPast(KEEP);
    }

    private void change(List<String> created, List<String> removed) throws Exception {
        for (String name : created) {
            files.put(name, site.create(name, name.endsWith("large") ? LARGE : 1000));
        }
        for (String name : removed) {
            jobs.remove(name, files.remove(name));
        }
        site.archive();
        jobs.stamp();
        rememberControlObjects();
    }

    private void rememberControlObjects() throws IOException {
        for (Path object : controlObjects()) {
            first.putIfAbsent(object, Files.readAllBytes(object));
        }
    }

    /** Adds a file that the heir has had for long, and no state. */
    void addFileWithoutState() throws Exception {
        files.put("new", site.create("new", 1000));
        site.volume.sync();
        ArchiveContext context = context();
        ArchiveStore heir = context.stores().all().getLast();
        History history = new History(site.volume, heir, site.host);
        history.begin();
        try (Archiver archiver =
                new Archiver(new Staging(context), heir, history, new CopyOptions(0, true, 1), new SameThread())) {
            site.await("the file is archived", () -> archiver.pass(false) == 0 && site.copies(files.get("new")) == 1);
        }
        Path pack = TestStores.path(
                heir, ArchiveRecord.of(site.facts(files.get("new")), heir).location());
        Files.setLastModifiedTime(pack, FileTime.fromMillis(1000));
    }

    ArchiveStore heir() throws IOException {
        return site.stores().getLast();
    }

    ArchiveContext context() throws Exception {
        return site.context();
    }

    List<Path> controlObjects() throws IOException {
        List<Path> objects = new ArrayList<>();
        for (Path place : site.places) {
            new DirectoryStorage(place, 1)
                    .forEach(
                            "",
                            object -> ObjectStorage.isContents(object.name())
                                    || objects.add(place.resolve(object.name())));
        }
        return objects;
    }

    /** Makes the contents older than the cut-off, so that their age does not keep them. They all lived at it. */
    private void ageContents() throws IOException {
        for (Path place : site.places) {
            new DirectoryStorage(place, 1).forEach("", object -> {
                if (ObjectStorage.isContents(object.name())) {
                    Files.setLastModifiedTime(place.resolve(object.name()), FileTime.fromMillis(1000));
                }
                return true;
            });
        }
    }

    Prune.Result prune(int store, Prune.Options options, long laterSeconds) throws Exception {
        jobs.stamp();
        ArchiveContext context = jobs.context(laterSeconds);
        return TestUpkeep.prune(context, context.stores().all().get(store), options);
    }

    Findings verify(int store, boolean repair) throws Exception {
        ArchiveContext context = jobs.context(later());
        return TestUpkeep.verify(
                context, context.stores().all().get(store), new Verification.Options(repair, false, null));
    }

    /** Each store by itself has all kept states with their contents, and the heir has all files. */
    void assertStoresHaveAll() throws Exception {
        Set<String> lost = new TreeSet<>(past);
        lost.removeAll(readPast());
        assertThat(lost).withFailMessage("lost %s%n%s", lost, site.lines).isEmpty();
        for (long ino : files.values()) {
            read(heir(), ArchiveRecord.of(site.facts(ino), heir()).location());
        }
    }

    /** Also stages all files from tape, which ends the use of the heir. */
    void assertNothingIsLost() throws Exception {
        assertStoresHaveAll();
        site.places.removeLast();
        site.stageOnly = true;
        site.start(0);
        site.assertRight(List.copyOf(files.values()));
    }

    /** Returns each inode and each copy of the kept states with its last moment, and reads the copies. */
    private Set<String> readPast() throws Exception {
        Set<String> found = new TreeSet<>();
        for (ArchiveStore store : site.stores()) {
            Map<Object, Long> lastSeqs = new HashMap<>();
            Set<ArchiveRecord> records = new HashSet<>();
            Catalog catalog = store.catalog(site.host);
            for (CatalogState state : new TreeSet<>(catalog.states()).tailSet(firstKept)) {
                catalog.source(state).forEach(item -> {
                    if (item.kind() == CatalogRecord.Kind.INODE) {
                        lastSeqs.put("inode " + item.ino(), state.seq());
                        for (ArchiveRecord record : recordsFor(store, item)) {
                            lastSeqs.put(record.object(), state.seq());
                            records.add(record);
                        }
                    }
                });
            }
            // Later agents add states with all that the last one has.
            lastSeqs.forEach((what, seq) -> found.add(store.id() + " " + what + " " + Math.min(seq, lastSeq)));
            for (ArchiveRecord record : records) {
                CopyLocation copy = record.store() == store.id()
                        ? record.location()
                        : store.table().find(record.object(), site.host.clock());
                assertThat(copy).as("%s%n%s", record, site.lines).isNotNull();
                read(store, copy);
            }
        }
        return found;
    }

    /** Returns the record of an inode by which a restore from one store finds its contents. */
    private List<ArchiveRecord> recordsFor(ArchiveStore store, CatalogRecord item) throws FsException {
        CatalogInode inode = CatalogInode.decode(item.value());
        ArchiveRecord own = ArchiveRecord.of(item.ino(), inode, store);
        return own != null
                ? List.of(own)
                : ArchiveRecord.all(item.ino(), inode).keySet().stream()
                        .filter(record ->
                                record.store() == retired && !store.layout().needsDrives())
                        .toList();
    }

    /** A copy on tape is looked up in the indexes, which a repack removes when it erases a cartridge. */
    private void read(ArchiveStore store, CopyLocation copy) throws IOException {

        try (StoredObject object = store.open(copy)) {
            if (!store.layout().needsDrives()) {
                byte[] bytes = new byte[(int) object.size()];
                object.readPart(0, MemorySegment.ofArray(bytes));
                assertThat(Arrays.equals(
                                bytes, Arrays.copyOf(site.contents(copy.name().ino()), bytes.length)))
                        .isTrue();
            }
        }
    }
}

package org.scoutfs.archive.tape.maintenance;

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
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.SameThread;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.copy.Archiver;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.pool.ArchiveContext;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.record.History;
import org.scoutfs.archive.stage.Staging;
import org.scoutfs.archive.storage.DirectoryStorage;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoredObject;
import org.scoutfs.archive.tape.TapeFixture;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.upkeep.Retirement;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.tape.sim.Timing;

/**
 * A small site with tape, and a directory store that has shrunk packs and an inherited past. It knows what all states
 * and files should read as.
 */
final class AgedSite {
    static final long DAY = 86_400;

    private static final int LARGE = PackWriter.FILE_BYTES + 1;

    final TapeFixture site;
    final RepackSite jobs;

    /** The first contents of each control object. */
    final Map<Path, byte[]> first = new HashMap<>();

    private final Map<String, Long> files = new TreeMap<>();
    private Set<String> past = Set.of();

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
        change(List.of("inherited", "inherited-large"), List.of());
        change(List.of(), List.of("inherited", "inherited-large"));
        if (encrypted) {
            site.addEncryptedStore("heir");
        } else {
            site.addDirectoryStore("heir");
        }
        List<String> dead = List.of("a", "b", "c", "d");
        change(Stream.concat(dead.stream(), Stream.of("moved")).toList(), List.of());
        change(List.of("kept", "kept-large", "removed", "removed-large"), dead);
        assertThat(prune(heir(), 0).moved()).isOne();
        assertThat(prune(jobs.store(), 0).objects()).isPositive();
        assertThat(jobs.job("repack", "A0")).endsWith("ok");

        ArchiveContext context = context();
        List<ArchiveStore> stores = context.stores().all();
        assertThat(new Retirement(context, stores.get(1), stores.get(2)).run().failed())
                .isZero();
        site.places.remove(1);
        change(List.of("brief", "brief-large"), List.of("moved", "removed", "removed-large"));
        change(List.of(), List.of("brief", "brief-large"));
        site.release(List.copyOf(files.values()));
        past = readPast();
    }

    private void change(List<String> created, List<String> removed) throws Exception {
        for (String name : created) {
            files.put(name, site.create(name, name.endsWith("large") ? LARGE : 1000));
        }
        for (String name : removed) {
            jobs.remove(name, files.remove(name));
        }
        site.archive();
        for (Path object : controlObjects()) {
            first.putIfAbsent(object, Files.readAllBytes(object));
        }
    }

    /** Adds a file that the heir has, and no state. */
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

    /** Makes all objects old enough for prune. States keep the times in their names. */
    void age() throws IOException {
        for (Path place : site.places) {
            try (Stream<Path> all = Files.walk(place)) {
                for (Path path : all.toList()) {
                    Files.setLastModifiedTime(path, FileTime.fromMillis(1000));
                }
            }
        }
    }

    Prune.Result prune(ArchiveStore store, long keepSeconds) throws Exception {
        age();
        return new Prune(site.volume, store, site.host, site.log, new PruneOptions(0, keepSeconds, false)).run();
    }

    /** Each store by itself has all files, and all states with their contents. */
    void assertNothingIsLost() throws Exception {
        assertThat(readPast()).as("%s", site.lines).containsAll(past);
        for (long ino : files.values()) {
            read(heir(), ArchiveRecord.of(site.facts(ino), heir()));
        }
        site.places.removeLast();
        site.stageOnly = true;
        site.start(0);
        site.assertRight(List.copyOf(files.values()));
    }

    private Set<String> readPast() throws Exception {
        Set<String> found = new TreeSet<>();
        for (ArchiveStore store : site.stores()) {
            readStates(store, null, found);
            for (Inheritance inherited : Inheritance.in(store)) {
                readStates(store, inherited, found);
            }
        }
        return found;
    }

    private void readStates(ArchiveStore store, @Nullable Inheritance inherited, Set<String> found) throws Exception {
        long writer = inherited == null ? store.id() : inherited.retired();
        Catalog catalog = new Catalog(inherited == null ? store.storage() : inherited.storage());
        Set<ArchiveRecord> records = new HashSet<>();
        for (CatalogState state : catalog.states()) {
            catalog.source(state).forEach(item -> {
                if (item.kind() == CatalogRecord.Kind.INODE) {
                    found.add(writer + " " + state + " " + item.ino());
                    records.addAll(ArchiveRecord.all(item.ino(), CatalogInode.decode(item.value()))
                            .keySet());
                }
            });
        }
        for (ArchiveRecord record : records) {
            if (record.store() == writer) {
                read(store, inherited == null ? record : inherited.find(record));
            }
        }
    }

    /** A copy on tape is looked up in the indexes, which a repack removes when it erases a cartridge. */
    private void read(ArchiveStore store, ArchiveRecord record) throws IOException {
        try (StoredObject object = store.open(record.location())) {
            if (!store.layout().needsDrives()) {
                byte[] bytes = new byte[(int) object.size()];
                object.readPart(0, MemorySegment.ofArray(bytes));
                assertThat(Arrays.equals(bytes, site.contents(record.object().ino())))
                        .isTrue();
            }
        }
    }
}

package org.scoutfs.archive.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.past.ContentsChoice;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.BatchReader;
import org.scoutfs.archive.store.ContentsSum;
import org.scoutfs.archive.store.Copy;
import org.scoutfs.archive.store.CopyAccess;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.CopyReader;
import org.scoutfs.archive.store.Read;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.format.DirentType;
import org.scoutfs.host.Host;
import org.scoutfs.mount.StoredVolumes;

/** One store of a frozen site, unpacked. The script {@code write-sites} beside the data describes the sites. */
record FrozenStore(String site, Path top, Path root) {
    private static final String ON_TAPE = "on tape";

    /** @param name the site, a slash, and the place of the store within it */
    static FrozenStore unpack(String name, Path into) throws IOException, InterruptedException {
        String[] words = name.split("/", 2);
        StoredVolumes.unpack(words[0] + ".tar.xz", into);
        return new FrozenStore(words[0], into, into.resolve(words[1]));
    }

    ObjectStorage storage() {
        return new DirectoryStorage(root, 1);
    }

    ArchiveStore open() throws IOException {
        return open(storage());
    }

    /** Opens the store with the keys of its site. */
    ArchiveStore open(ObjectStorage storage) throws IOException {
        String before = System.setProperty(Keyring.PROPERTY, top.resolve("keys").toString());
        try {
            return ArchiveStore.open(storage, 1);
        } finally {
            System.getProperties().compute(Keyring.PROPERTY, (_, _) -> before);
        }
    }

    void migrate() throws IOException {
        try (ArchiveStore store = open()) {
            store.raiseVersion();
        }
    }

    /** Returns the files in the store's directory whose names match. */
    List<Path> find(String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(Files::isRegularFile)
                    .filter(file -> root.relativize(file).toString().matches(pattern))
                    .sorted()
                    .toList();
        }
    }

    SortedMap<CatalogState, Map<String, String>> read() throws Exception {
        try (ArchiveStore store = open()) {
            return read(store);
        }
    }

    /**
     * Reads all states as a restore from this store alone does. Returns for each path its SHA-256, or why it has none.
     */
    static SortedMap<CatalogState, Map<String, String>> read(ArchiveStore store) throws Exception {
        SortedMap<CatalogState, Map<String, String>> states = new TreeMap<>();
        try (Host host = Host.system()) {
            Catalog catalog = store.catalog(host);
            assertThat(catalog.missing()).isEmpty();
            Reader reader = new Reader(store, StoreSet.of(List.of(store), host), new HashMap<>());
            for (CatalogState state : catalog.allStates()) {
                Map<String, String> files = new TreeMap<>();
                reader.walk(catalog.lookup(state), CatalogLookup.ROOT.ino(), ".", files);
                states.put(state, files);
            }
        }
        return states;
    }

    private record Reader(ArchiveStore store, StoreSet stores, Map<CopyLocation, String> sums) {
        void walk(CatalogLookup state, long ino, String path, Map<String, String> files)
                throws FsException, IOException {
            CatalogInode inode = Objects.requireNonNull(state.inode(ino));
            state.entries(ino, entry -> {
                walk(state, entry.ino(), path + "/" + new String(entry.name(), UTF_8), files);
                return true;
            });
            if (DirentType.REGULAR.isOf(inode.item().mode()) && state.keeps(ino)) {
                files.put(
                        path,
                        store.layout().needsDrives() ? ON_TAPE : sum(new ContentsChoice(stores).exact(ino, inode)));
            }
        }

        private String sum(ContentsChoice.@Nullable Choice choice) throws IOException {
            if (choice == null || choice.copies().isEmpty()) {
                return choice == null ? "not in this store" : new ContentsSum().text();
            }
            CopyLocation at = choice.copies().getFirst().record().location();
            if (!sums.containsKey(at)) {
                sums.put(at, sum(at));
            }
            return Objects.requireNonNull(sums.get(at));
        }

        private String sum(CopyLocation at) throws IOException {
            BatchReader.Item item = new BatchReader.Item(List.of(new Copy(store, at)), 0);
            try (BatchReader<CopyLocation, Read> batch =
                            BatchReader.of(stores, CopyAccess.EARLIER, new LinkedHashMap<>(Map.of(at, item)));
                    Read read = batch.take(at)) {
                CopyReader copy = read.orThrow();
                ContentsSum sum = new ContentsSum();
                MemorySegment buffer =
                        MemorySegment.ofArray(new byte[(int) Math.min(copy.size(), ArchiveStore.PART_BYTES)]);
                for (long part = 0; sum.bytes() < copy.size(); part++) {
                    sum.add(copy.readPart(part, buffer));
                }
                return sum.text();
            } catch (ObjectException e) {
                return Reason.of(e);
            }
        }
    }

    /** Requires that the state of each time in the site's list has the listed files. */
    void requireListedStates(ArchiveStore store) throws Exception {
        SortedMap<CatalogState, Map<String, String>> read = read(store);
        Path list = top.resolve(site + ".states");
        String text = Files.readString(Files.exists(list) ? list : StoredVolumes.copy(site + ".states", top));
        for (String state :
                text.isEmpty() ? List.<String>of() : List.of(text.substring(2).split("(?m)^# ", -1))) {
            List<String> words = List.of(state.lines().findFirst().orElseThrow().split(" "));
            if (words.contains(root.getFileName().toString())) {
                Map<String, String> listed = state.lines()
                        .skip(1)
                        .collect(Collectors.toMap(
                                line -> line.substring(66),
                                line -> store.layout().needsDrives() ? ON_TAPE : line.substring(0, 64)));
                List<byte[]> path = Stream.of(words.get(1).split("/", -1))
                        .filter(name -> !name.isEmpty())
                        .map(name -> name.getBytes(UTF_8))
                        .toList();
                CatalogState chosen = new Catalog(store.catalogStorage()).at(Long.parseLong(words.getFirst()), path);
                assertThat(read.get(chosen)).as("%s", words).containsAllEntriesOf(listed);
            }
        }
    }
}

package org.scoutfs.app.it;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.archive.backend.Keyring;
import org.scoutfs.mount.GoldenVolume.Row;
import org.scoutfs.mount.ReleaseVolume;
import org.scoutfs.mount.StoredVolumes;

/**
 * Each frozen site gives back all its files and all its kept states, and an agent goes on with it. A site is named
 * after the commit that wrote it. The script {@code write-sites} beside the data shows how, and describes the lists.
 * {@code MigrationTest} kills the migration of each store.
 */
@Tag("slow")
class FrozenSitesIT {
    private static final int PORT = 23984;
    private static final int SUM_CHARS = 64;
    private static final int TAPE_BLOCK_BYTES = 256 << 10;

    /** The lists leave out larger files, which are nearly all holes. */
    private static final long MAX_LISTED_BYTES = 1L << 30;

    @TempDir
    private Path dir;

    private final Map<String, String> environment = new HashMap<>();
    private final Map<String, Path> stores = new HashMap<>();

    /** The present files, as {@code sha256sum} lists them. */
    private String present = "";

    private String states = "";

    /** The removed files that their owner can get back without the administrator. */
    private List<String> deleted = List.of();

    @BeforeEach
    void requirePrograms() {
        Programs.require("umount", "truncate", "sha256sum");
    }

    @Test
    void formatOneWithStoreOne() throws Exception {
        unpack("format1-0bd92da");
        store("store", 1);
        upgradeAndReadWhole();
    }

    @Test
    void formatOneWithACatalog() throws Exception {
        unpack("format1-7ff9044d");
        store("store", 6);
        deleted = List.of("removed");
        upgradeAndReadWhole();
    }

    @Test
    void storeOne() throws Exception {
        unpackRelease("0bd92da");
        store("store", 1);
        readWhole("data/3");
    }

    @Test
    void storeTwo() throws Exception {
        unpack("holes-d77b9b92");
        store("store", 2);
        readWhole("huge");
        try (TestVolume volume = mount()) {
            archive("stage", "--all");
            assertThat(Programs.shell(60, "cd '%s'; head -c 5 huge; tail -c 5 huge; stat -c %%s huge".formatted(top())))
                    .isEqualTo("head\ntail\n" + ((257L << 30) + 5) + "\n");
            volume.unmount();
        }
    }

    @Test
    void storeThree() throws Exception {
        unpackRelease("c4b7f929");
        states = "# 1798281032 /data store\n" + sumsOfRelease("/data/");
        store("store", 3);
        readWhole("data/3");
    }

    @Test
    void storeFourWithShrunkPacks() throws Exception {
        unpack("shrunk-a76c0c22");
        store("store", 4);
        readWhole("dir/1");
    }

    /** Rules keep half of the files only on tape. */
    @Test
    void storesFourAndFiveWithRules() throws Exception {
        unpack("site-a76c0c22");
        store("one", 5);
        store("two", 4);
        environment.put("SCOUTFS_TAPE_FOLDER", at("library"));
        scoutfs("tape", "simulate", at("library"), "--cartridges", "1");
        insert("T1");
        attach("one", "library");
        readWhole("tape-only/1");
        assertThat(scoutfs("archive", "verify", "--store", at("one"), "--cartridge", "T1"))
                .contains("all is sound");
        restoreFromCartridges("second", "--last", "T1");
    }

    @Test
    void storesFiveAndSixWithAnInheritedPast() throws Exception {
        unpack("stores-7cac3497");
        store("site/new", 6);
        store("site/tape", 5);
        attach("site/tape", "site/library");
        readWhole("1");
        restoreFromCartridges("second");
    }

    @Test
    void storeFiveAlone() throws Exception {
        unpack("tape-7ff9044d");
        store("tape", 5);
        attach("tape", "library");
        restoreFromCartridges("second");
        deleted = List.of("removed");
        readWhole("dir/1");

        // The cartridge now has copies of the catalog in both forms.
        restoreFromCartridges("third");
        assertThat(scoutfs("archive", "ls", "--store", at("third/store"), "--at=@1799166928", "/"))
                .contains("removed");
    }

    @Test
    void storeSixAfterTwoRetirements() throws Exception {
        unpack("retired-7ff9044d");
        store("third", 6);
        deleted = List.of("removed", "dir/3", "new");
        readWhole("dir/1");
    }

    @Test
    void theHeirOfAMigratedStoreHasItsPast() throws Exception {
        unpack("retired-7ff9044d");
        store("third", 6);
        deleted = List.of("removed", "dir/3", "new");
        try (TestVolume volume = mount()) {
            addStores();
            archive("store", "add", "fourth", at("fourth"));
            archive("run", "--once");
            archive("store", "retire", "third", "--to", "fourth");
            Files.move(dir.resolve("third"), dir.resolve("gone"));
            states = states.replace(" third\n", " fourth\n");
            readStates();
            readThroughAnAgent(top(), deleted);
            volume.unmount();
        }
    }

    @Test
    void storesSixAndSevenWithAThinnedPast() throws Exception {
        unpack("thinned-7ff9044d");
        store("open", 6);
        store("sealed", 7);
        environment.put("SCOUTFS_KEYS", at("keys"));
        deleted = List.of("removed", "dir/3");
        String before = System.setProperty(Keyring.PROPERTY, at("keys"));
        try {
            readWhole("dir/1");
        } finally {
            System.getProperties().compute(Keyring.PROPERTY, (_, _) -> before);
        }
    }

    @Test
    void storesEightWhoseCatalogsDiffer() throws Exception {
        unpackMixed();
        readWhole("dir/1", "holes", "healed", "inherited/stays", "only/stays");
    }

    @Test
    void storesThatCanOnlyBeReadRestoreAndStage() throws Exception {
        unpackMixed();
        try (TestVolume volume = mount()) {
            addStores();
            try {
                Programs.shell(10, "cd '%s'; for s in packed loose; do mount --bind -o ro $s $s; done".formatted(dir));
                readStates();
                readThroughAnAgent(top(), deleted);
            } finally {
                Programs.run(10, List.of("umount", "-l", at("packed"), at("loose")));
            }
            volume.unmount();
        }
        store("packed", 8);
        store("loose", 8);
    }

    @Test
    void aSnapshotFromBeforeTheMigrationLosesNothingByAPrune() throws Exception {
        unpackMixed();
        Programs.shell(60, "cd '%s'; mkdir snapshot; cp --sparse=always meta.img data.img snapshot".formatted(dir));
        try (TestVolume volume = mount()) {
            addStores();
            Files.delete(top().resolve("healed"));
            Files.delete(top().resolve("inherited/stays"));
            archive("run", "--once");
            pruneTwice();
            volume.unmount();
        }
        Programs.shell(60, "cd '%s'; mv snapshot/* .".formatted(dir));
        try (TestVolume volume = mount()) {
            addStores();
            assertThat(archive("run", "--once")).contains("new history");
            pruneTwice();
            readThroughAnAgent(top(), List.of());
            readPrunedStates();
            assertThat(archive("verify", "--all")).contains("damaged or missing 0");
            volume.unmount();
        }
    }

    private void unpackMixed() throws Exception {
        unpack("mixed-f48882aa");
        store("packed", 8);
        store("loose", 8);
        deleted = List.of("mended", "inherited/removed");
    }

    @Test
    void storeEightThatHasGivenUpACopy() throws Exception {
        unpack("full-f48882aa");
        store("store", 8);
        readWhole("dir/1");
    }

    @Test
    void storesNineWithATableAndACondemnedPack() throws Exception {
        unpack("table-1a53b49a");
        store("packed", 9);
        store("loose", 9);
        deleted = List.of("inherited/removed", "removed", "dir/3");
        Path condemned = dir.resolve("packed/"
                + Files.readAllLines(dir.resolve("packed/upkeep/condemned"))
                        .getLast()
                        .split(" ", 2)[0]);
        assertThat(condemned).exists();
        try (TestVolume volume = mount()) {
            addStores();
            archive("prune");
            assertThat(condemned).doesNotExist();
            volume.unmount();
        }
        readWhole("dir/1", "holes", "healed", "inherited/stays");
    }

    private void upgradeAndReadWhole() throws Exception {
        try (TestVolume volume = mount()) {
            InProcess.Result refused = InProcess.run("archive", "run", "--once", "-p", top().toString());
            assertThat(refused.exitCode()).isNotZero();
            assertThat(refused.err()).contains("change-format-version");
            volume.unmount();
        }
        scoutfs("change-format-version", "-F", at("meta.img"), at("data.img"));
        readWhole("dir/1", "dir/12", "holes", "large", "renamed", "overwritten");
    }

    /** @param released files that the site has released, and that the agent must release again */
    private void readWhole(String... released) throws Exception {
        try (TestVolume volume = mount()) {
            requireOffline(released);
            addStores();
            readThroughAnAgent(top(), deleted);

            Files.writeString(top().resolve("added"), "added");
            present += "279b8a60f444fa8b6275687ce7e44363d97f72f88e4a3285baf0d9ed812e4061  ./added\n";
            archive("settings", "--min-copies=1", "--release-after=0", "--keep=0", "--settle=0");
            assertThat(archive("run", "--once")).doesNotContain("new history");
            requireOffline(released);
            archive("verify", top() + "/added");
            archive("settings", "--release-after=never");
            requireContinuedCatalog();
            for (String file : deleted) {
                // Each former store has a history of its own.
                assertThat(archive("log", top() + "/" + file)
                                .lines()
                                .filter(line -> line.matches("\\d{4}-.*"))
                                .map(line -> line.substring(0, 19))
                                .toList())
                        .isNotEmpty()
                        .isSorted();
            }
            readStates();
            assertThat(archive("verify", "--all")).contains("damaged or missing 0");

            pruneTwice();
            readPrunedStates();
            if (!deleted.isEmpty()) {
                readThroughAnAgent(top(), deleted);
                archive("settings", "--release-after=0");
                archive("run", "--once");
                archive("settings", "--release-after=never");
            }
            requireOffline(released);

            archive("prune", "--min-age=0", "--discard-past", "--force");
            readThroughAnAgent(top(), List.of());
            volume.unmount();
            volume.check();
        }
    }

    /** A state that builds on no other would have one segment, and take a read of the whole volume. */
    private void requireContinuedCatalog() throws IOException {
        for (Path store : stores.values()) {
            if (Files.exists(store.resolve("catalog/states"))
                    && !Files.readString(store.resolve("store")).contains(" key=")) {
                Path first = states(store).stream()
                        .filter(state -> state.getParent().toString().endsWith("-0000000000000000"))
                        .findFirst()
                        .orElseThrow();
                assertThat(Files.readAllLines(first))
                        .filteredOn(line -> line.matches("\\p{XDigit}{16} .*"))
                        .hasSizeGreaterThan(1);
            }
        }
    }

    private void addStores() throws Exception {
        for (Map.Entry<String, Path> store : stores.entrySet()) {
            archive("store", "add", store.getKey(), store.getValue().toString());
        }
        // A frozen past gets older with each day.
        archive("settings", "--keep-past=36500d", "--release-after=never");
    }

    /** The first prune condemns the former objects, and the second one does not wait for the days to pass. */
    private void pruneTwice() throws Exception {
        archive("prune", "--min-age=0");
        archive("prune", "--min-age=0", "--now");
        for (Path store : stores.values()) {
            try (Stream<Path> files = Files.walk(store)) {
                assertThat(files.filter(Files::isRegularFile)
                                .map(file -> store.relativize(file).toString()))
                        .noneMatch(name -> name.matches("(catalog/states|catalog/ended|moved|retired|verified)/.*"));
            }
        }
    }

    private TestVolume mount() throws Exception {
        // Another test may have a volume mounted at the address that this one names.
        scoutfs("change-quorum-config", "-F", "-Q", "0,127.0.0.1," + PORT, at("meta.img"));
        TestVolume volume = TestVolume.existing(dir);
        volume.mount("");
        return volume;
    }

    private void requireOffline(String... files) {
        for (String file : files) {
            InProcess.Result stat = InProcess.run("stat", "-s", "offline_blocks", top() + "/" + file);
            assertThat(stat.out().strip()).as("%s %s", file, stat.err()).matches("[1-9][0-9]*");
        }
    }

    private void readThroughAnAgent(Path top, List<String> removed) throws Exception {
        try (ArchiveAgent agent = new ArchiveAgent(top, "", dir.resolve("agent.log"), environment)) {
            agent.start();
            try {
                requireFiles(top, present);
                for (String file : removed) {
                    undelete(file);
                }
            } catch (AssertionError e) {
                throw new AssertionError("the agent says:\n" + agent.log(), e);
            }
            agent.stop();
        }
    }

    private void undelete(String file) throws Exception {
        String path = top() + "/" + file;
        Path into = Files.createTempDirectory(dir, "undeleted");
        assertThat(InProcess.run("archive", "ls", "--deleted", top().toString()).out())
                .contains(file + "\n");
        assertThat(InProcess.run("archive", "log", path).exitCode()).isZero();
        InProcess.Result result = InProcess.run("archive", "undelete", "--into=" + into, path);
        assertThat(result.exitCode()).as(result.err()).isZero();
        String last = states.lines()
                .filter(line -> line.endsWith("  ./" + file))
                .toList()
                .getLast();
        requireFiles(into, last.substring(0, SUM_CHARS) + "  " + Path.of(file).getFileName() + "\n");
    }

    /** What a store must keep of one moment. */
    private record Kept(String store, long time, Path path, String sums) {}

    private List<Kept> keptStates() {
        List<Kept> all = new ArrayList<>();
        for (String state : states.splitWithDelimiters("(?m)^# ", 0)) {
            if (state.contains("\n")) {
                List<String> words =
                        List.of(state.substring(0, state.indexOf('\n')).split(" "));
                for (String store : words.subList(2, words.size())) {
                    all.add(new Kept(
                            store,
                            Long.parseLong(words.get(0)),
                            Path.of(words.get(1)),
                            state.substring(state.indexOf('\n') + 1)));
                }
            }
        }
        return all;
    }

    private void readStates() throws Exception {
        for (Kept kept : keptStates()) {
            Path tree = Files.createTempDirectory(dir, kept.store);
            scoutfs(restore(kept, kept.time, tree));
            requireFiles(tree, kept.sums);
        }
    }

    /** Prune thins out an old state with which nothing ends, so the contents of a time may be in a later state. */
    private void readPrunedStates() throws Exception {
        Set<String> found = new HashSet<>(sums(present));
        for (Kept kept : keptStates().reversed()) {
            for (Iterator<Long> times = timesFrom(kept).iterator();
                    times.hasNext() && !found.containsAll(sums(kept.sums)); ) {
                Path tree = Files.createTempDirectory(dir, kept.store);
                Programs.Result _ = run(restore(kept, times.next(), tree));
                found.addAll(sums(Programs.shell(300, "find '%s' -type f -exec sha256sum {} +".formatted(tree))));
            }
            assertThat(found).as("%s at %s", kept.store, kept.time).containsAll(sums(kept.sums));
        }
    }

    private SortedSet<Long> timesFrom(Kept kept) throws IOException {
        SortedSet<Long> times = new TreeSet<>(List.of(kept.time));
        states(stores.get(kept.store))
                .forEach(state -> times.add(Long.parseLong(state.getFileName().toString(), 0, 12, 10)));
        return times.tailSet(kept.time);
    }

    private static List<Path> states(Path store) throws IOException {
        try (Stream<Path> files = Files.walk(store.resolve("catalog/histories"))) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static List<String> sums(String list) {
        return list.lines()
                .map(line -> line.replace("\\", "").substring(0, SUM_CHARS))
                .toList();
    }

    private String[] restore(Kept kept, long time, Path tree) throws IOException {
        Path into = Files.createDirectories(
                Path.of(tree + "/" + (kept.path.getParent() == null ? "" : kept.path.getParent())));
        return new String[] {
            "archive", "undelete", "-s", kept.store, "--at=@" + time, at("mnt") + "/" + kept.path, "--into=" + into
        };
    }

    private void restoreFromCartridges(String name, String... options) throws Exception {
        Path second = Files.createDirectory(dir.resolve(name));
        Programs.shell(
                10,
                "cd '%s'; truncate -s 64G meta.img data.img; cp -a '%s' library"
                        .formatted(second, environment.get("SCOUTFS_TAPE_FOLDER")));
        String library = environment.put("SCOUTFS_TAPE_FOLDER", at(name + "/library"));
        List<String> words = new ArrayList<>(List.of("archive", "restore", "--from-tape", "--only"));
        words.addAll(List.of(options));
        words.addAll(List.of("-Q", "0,127.0.0.1," + PORT, "--store", at(name + "/store")));
        words.addAll(List.of(at(name + "/meta.img"), at(name + "/data.img")));
        scoutfs(words.toArray(String[]::new));
        try (TestVolume restored = TestVolume.existing(second)) {
            restored.mount("");
            readThroughAnAgent(restored.mountPoint(), List.of());
            restored.unmount();
            restored.check();
        }
        environment.put("SCOUTFS_TAPE_FOLDER", library);
    }

    /** Requires that the tree has the listed files with their contents, and no others. */
    private void requireFiles(Path tree, String sums) throws Exception {
        Path list = Files.writeString(dir.resolve("sums"), sums, ISO_8859_1);
        String script = "cd '%s'; sha256sum --quiet --strict -c '%s'; find . -type f -size -%dc -printf x"
                .formatted(tree, list, MAX_LISTED_BYTES);
        assertThat(Programs.shell(300, script).length())
                .as("files in %s", tree)
                .isEqualTo(sums.lines().count());
    }

    private void unpack(String site) throws Exception {
        StoredVolumes.unpack(site + ".tar.xz", dir);
        Files.move(dir.resolve("meta"), dir.resolve("meta.img"));
        Files.move(dir.resolve("data"), dir.resolve("data.img"));
        present = Files.readString(StoredVolumes.copy(site + ".sha256", dir));
        states = Files.readString(StoredVolumes.copy(site + ".states", dir));
    }

    private void unpackRelease(String commit) throws Exception {
        ReleaseVolume.unpack(commit, dir);
        Files.move(dir.resolve("v.meta"), dir.resolve("meta.img"));
        Files.move(dir.resolve("v.data"), dir.resolve("data.img"));
        present = sumsOfRelease("/");
    }

    private static String sumsOfRelease(String prefix) throws IOException {
        StringBuilder sums = new StringBuilder();
        for (Row row : ReleaseVolume.manifest()) {
            if (row.content() != null
                    && row.size() < MAX_LISTED_BYTES
                    && row.path().startsWith(prefix)) {
                String path = row.names().stream()
                        .map(name -> new String(name, ISO_8859_1))
                        .collect(Collectors.joining("/"));
                String escaped = path.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r");
                sums.append("\\%s  ./%s\n".formatted(row.content(), escaped));
            }
        }
        return sums.toString();
    }

    private void store(String place, int version) {
        Path store = dir.resolve(place);
        assertThat(store.resolve("store")).content().startsWith("scoutfs-archive " + version + " ");
        stores.put(store.getFileName().toString(), store);
    }

    /** A tape store names the host that has its library. */
    private void attach(String store, String library) throws Exception {
        environment.put("SCOUTFS_TAPE_FOLDER", at(library));
        scoutfs("archive", "store", "set", at(store), "--tape");
    }

    /** Puts bare tape files into the library, which also wants the lengths of the blocks, with 0 for each filemark. */
    private void insert(String barcode) throws IOException {
        Path folder = Files.move(dir.resolve("lib/media/" + barcode), dir.resolve("library/cartridges/" + barcode));
        ByteBuffer lengths = ByteBuffer.allocate(4096);
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.sorted().toList()) {
                for (long left = Files.size(file); left > 0; left -= TAPE_BLOCK_BYTES) {
                    lengths.putInt(TAPE_BLOCK_BYTES);
                }
                lengths.putInt(0);
            }
        }
        Files.write(folder.resolve("blocks"), Arrays.copyOf(lengths.array(), lengths.position()));
    }

    private Path top() {
        return dir.resolve("mnt");
    }

    private String at(String name) {
        return dir.resolve(name).toString();
    }

    private String archive(String... words) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("archive"));
        all.addAll(List.of(words));
        all.addAll(List.of("-p", top().toString()));
        return scoutfs(all.toArray(String[]::new));
    }

    private String scoutfs(String... words) throws IOException, InterruptedException {
        Programs.Result result = run(words);
        assertThat(result.exitCode())
                .as("%s: %s", List.of(words), result.output())
                .isZero();
        return result.output();
    }

    /** A command gets a process of its own only if it needs the variable that names the library. */
    private Programs.Result run(String... words) throws IOException, InterruptedException {
        if (!environment.containsKey("SCOUTFS_TAPE_FOLDER")
                || List.of("settings", "prune").contains(words[1])) {
            InProcess.Result result = InProcess.run(words);
            return new Programs.Result(result.exitCode(), result.out() + result.err());
        }
        List<String> command = new ArrayList<>(ArchiveAgent.command(environment));
        command.addAll(List.of(words));
        return Programs.run(300, command);
    }
}

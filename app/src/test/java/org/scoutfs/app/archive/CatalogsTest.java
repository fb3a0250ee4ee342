package org.scoutfs.app.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.past.Catalogs;
import org.scoutfs.archive.past.Handover;
import org.scoutfs.archive.past.WrittenStates;
import org.scoutfs.archive.past.WrittenStates.Node;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;

/** What {@code ls}, {@code log} and {@code undelete} read of the catalogs of two stores. */
class CatalogsTest {
    @TempDir
    private Path dir;

    private WrittenStates states;
    private ArchiveStore one;
    private ArchiveStore two;

    @BeforeEach
    void makeStores() throws IOException {
        states = new WrittenStates(dir.resolve("one"), dir.resolve("two"));
        one = states.stores.getFirst();
        two = states.stores.getLast();
    }

    private InProcess.Result run(String command, String... more) {
        List<String> words = new ArrayList<>(List.of("archive", command, "-s", one.location(), "-s", two.location()));
        words.addAll(List.of(more));
        return InProcess.run(words.toArray(String[]::new));
    }

    private List<InProcess.Result> runAll() throws IOException {
        String into = Files.createTempDirectory(dir, "into").toString();
        return List.of(run("ls", "/"), run("log", "/file"), run("undelete", "/file", "--into", into));
    }

    private static void damageLatest(ArchiveStore store) throws IOException {
        CatalogState state = WrittenStates.catalog(store).states().getLast();
        store.storage().delete(List.of("catalog/segments/" + HexFormat.of().toHexDigits(state.id())));
    }

    private void publishTwice() throws FsException, IOException {
        Node file = states.create("/file", "first");
        file.archive(two);
        states.publish();
        file.write("the second").archive(two);
        states.publish();
    }

    private void assertSecondIsUsed() throws IOException {
        for (InProcess.Result result : runAll()) {
            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(result.err()).contains(one.location(), "used the catalog in " + two.location());
            assertThat(result.out()).containsPattern(" 10[ .]");
        }
    }

    @Test
    void secondStoreStandsInForADamagedOrMissingOne() throws FsException, IOException {
        publishTwice();
        damageLatest(one);
        assertSecondIsUsed();

        Files.move(dir.resolve("one/catalog"), dir.resolve("catalog"));
        assertSecondIsUsed();

        Files.move(dir.resolve("one"), dir.resolve("away"));
        assertSecondIsUsed();
    }

    @Test
    void namesTheLatestSoundState() throws FsException, IOException {
        publishTwice();
        damageLatest(one);
        damageLatest(two);

        String at = "@" + WrittenStates.TIME;
        for (InProcess.Result result : runAll()) {
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains("is missing", "--at " + at);
        }
        assertThat(run("log", "/file").out().lines()).singleElement().asString().contains(" 5 ");
        assertThat(run("ls", "--at", at, "/").out()).contains(" 5 ");
    }

    @Test
    void listsAnEarlierState() throws FsException, IOException {
        states.mkdir("/d");
        states.create("/d/done", "12345").archive(one);
        states.create("/d/busy", "123").interim(one);
        states.mkdir("/d/sub");
        states.publish();
        states.remove("/d/done");
        states.publish();

        assertThat(run("ls", "/d").out()).doesNotContain("done").contains("  interim copy  busy\n");
        assertThat(run("ls", "--json", "--at", "@" + WrittenStates.TIME, "/d").out())
                .isEqualTo("""
                    {"time":1800000000,"name":"done","ino":1001,"type":"regular","mode":420,"uid":0,"gid":0,"size":5,"mtime":1800000001,"archived":true}
                    {"time":1800000000,"name":"busy","ino":1002,"type":"regular","mode":420,"uid":0,"gid":0,"size":3,"mtime":1800000001,"archived":false,"interim":true}
                    {"time":1800000000,"name":"sub","ino":1003,"type":"directory","mode":493,"uid":0,"gid":0,"size":0,"mtime":0}
                    """);
        assertThat(run("ls", "/d/busy").out().lines()).hasSize(2);
        assertThat(run("ls", "/d/done").err()).contains("'/d/done': the state of that time does not have it");
    }

    /** The first and the last state have the same inode number, position and version for different files. */
    @Test
    void logFollowsHistoriesAndNotTheClock() throws FsException, IOException {
        Node file = states.create("/file", "1");
        states.publish();
        states.seconds += 1_000_000;
        file.write("22").interim(one);
        states.publish();
        states.seconds -= 1_000_000;
        states.goBack();
        states.create("/other", "no rename");
        states.publish();
        states.goBack();
        states.create("/file", "333");
        states.publish();

        assertThat(run("log", "/file").out().lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("  1  "),
                        line -> assertThat(line).contains("  2  ").endsWith("interim copy"),
                        line -> assertThat(line).endsWith("removed"),
                        line -> assertThat(line).contains("  3  "));
        assertThat(run("ls", "--at", "@" + (WrittenStates.TIME + 120), "/").out())
                .contains("other");
    }

    /** The first store has only the first state. */
    private void leaveFirstBehind() throws FsException, IOException {
        Node file = states.create("/file", "first");
        file.archive(two);
        states.publish();
        states.stores.remove(one);
        file.write("the second").archive(two);
        states.publish();
    }

    private void assertNewestIsUsed() throws IOException {
        Path into = Files.createTempDirectory(dir, "into");
        assertThat(run("undelete", "/file", "--into", into.toString()).exitCode())
                .isZero();
        assertThat(into.resolve("file")).hasContent("the second");
        assertThat(run("ls", "--at", "@" + 2 * WrittenStates.TIME, "/").out()).contains(" 10 ");
        assertThat(run("log", "/file").out()).contains(" 10 ");
    }

    @Test
    void logFindsAFileThatOnlyTheOlderCatalogHas() throws FsException, IOException {
        states.stores.remove(two);
        states.create("/gone", "12345").archive(one);
        states.publish();
        // The second store has only a later state, as after a rebuild from its cartridges.
        states.stores.set(0, two);
        states.goBack();
        states.publish();

        InProcess.Result result = run("log", "/gone");
        assertThat(result.out()).contains(" 5 ");
        assertThat(result.err()).contains("used the catalog in " + one.location());
        assertThat(run("log", "/never").err()).contains("no state in the catalog has '/never'");
    }

    @Test
    void takesTheNewestSoundStateOfAnyStore() throws FsException, IOException {
        leaveFirstBehind();
        assertNewestIsUsed();

        states.create("/later", "");
        states.publish();
        damageLatest(two);
        assertNewestIsUsed();
    }

    @Test
    void aRestoreGivesTheSameNewStateToAStoreThatWasBehind() throws FsException, IOException {
        states.seconds = 1_000_000_000;
        leaveFirstBehind();
        CatalogState restored = WrittenStates.catalog(two).latest();
        try (Host host = Host.system()) {
            List<Catalog> all = List.of(WrittenStates.catalog(one), WrittenStates.catalog(two));
            for (ArchiveStore store : List.of(one, two)) {
                Handover.giveToRestored(host, store, restored, new HistoryId(2, 0), all, 78);
            }
            assertThat(all.getFirst().latest())
                    .isNotEqualTo(restored)
                    .isEqualTo(all.getLast().latest());
        }
        assertNewestIsUsed();
    }

    @Test
    void aVolumeIsNotSetBackBecauseTheNewestCatalogCannotBeRead() throws FsException, IOException {
        leaveFirstBehind();
        try (Host host = Host.system()) {
            Catalogs catalogs = Catalogs.of(StoreSet.of(List.of(one, two), host), _ -> {});
            catalogs.requireNewest();
            assertThatThrownBy(() -> catalogs.use(null, (_, state) -> {
                        if (state.unixSeconds() > WrittenStates.TIME) {
                            throw new IOException("timed out");
                        }
                        return state;
                    }))
                    .hasMessageContainingAll(two.location(), "timed out");
        }
    }
}

package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.tape.TapeFixture.MIB;
import static org.scoutfs.archive.tape.TapeFixture.SMALL;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogLookup;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.Stamps;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.catalog.CatalogEntries;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.tape.sim.Timing;

/** What follows an accident at a site, and what its operator can do. */
@Tag("slow")
class TapeAccidentsTest {
    @TempDir
    private Path directory;

    private TapeFixture site;
    private RepackSite jobs;

    private void run(int drives, int cartridges, TapeFixture.Step test) throws Exception {
        site = new TapeFixture(directory, Timing.NONE, drives);
        jobs = new RepackSite(site);
        site.run(() -> {
            site.addStore("A", cartridges, 20 * MIB, SMALL);
            test.run();
        });
    }

    private long archived(String path) throws Exception {
        long ino = site.create(path, 1000);
        site.archive();
        return ino;
    }

    private Catalog catalog() throws IOException {
        return new Catalog(jobs.store().storage());
    }

    /** The inode at a path in a state; null if there is none. */
    private CatalogInode inode(CatalogState state, String path) throws Exception {
        CatalogLookup lookup = catalog().lookup(state);
        List<byte[]> names =
                Stream.of(path.split("/")).map(name -> name.getBytes(UTF_8)).toList();
        List<CatalogEntries.Entry> found = lookup.path(names);
        return found.size() < names.size() ? null : lookup.inode(found.getLast().ino());
    }

    @Test
    void badCartridgesArePassedOverAndStayOpen() throws Exception {
        run(2, 3, () -> {
            archived("first");
            site.cartridges.get("A0").setLoadable(false);
            site.cartridges.get("A1").setWriteProtected(true);
            assertThat(jobs.barcodes(archived("second"))).containsExactly("A2");
            assertThat(jobs.record("A0").problem()).contains("A0 is stuck", "3/53/00");
            assertThat(List.of(jobs.record("A0").state(), jobs.record("A1").state()))
                    .containsOnly(State.OPEN);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOutageOfAllDrivesClosesNoCartridge(boolean dirty) throws Exception {
        run(2, 3, () -> {
            long old = archived("old");
            site.release(List.of(old));
            Consumer<Boolean> outage =
                    on -> IntStream.range(0, 2).mapToObj(site.library::drive).forEach(drive -> {
                        drive.setDirty(on && dirty);
                        drive.setLacksKey(on && !dirty);
                    });
            outage.accept(true);
            long file = site.create("new", 1000);
            site.start(0);
            site.pause(900);
            assertThat(site.lines.toString()).contains(dirty ? "3/11/00" : "key server");
            outage.accept(false);
            site.await("it is archived", () -> site.copies(file) == 1);
            site.assertRight(List.of(old));
            assertThat(TapeStores.data(jobs.store()).cartridges().all())
                    .allMatch(record -> record.state() == State.OPEN);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aDirtyDriveCostsNoFileAndNoCartridge(int number) throws Exception {
        run(2, 2, () -> {
            long old = archived("old");
            site.release(List.of(old));
            site.library.drive(number).setDirty(true);
            assertThat(jobs.job(CartridgeCheck.KIND, "A0")).contains("all is sound");
            site.library.remove(site.cartridges.get("A0"));
            site.library.remove(site.cartridges.get("A1"));
            site.library.insert(site.cartridges.get("A1"));
            site.library.drive(number).insert(site.cartridges.get("A0"));
            jobs.assertStaged(List.of(old));
            archived("new");
            assertThat(jobs.record("A0").state()).isEqualTo(State.OPEN);
            assertThat(site.rebuild(Scope.UNSEEN)).doesNotContain("damaged");
        });
    }

    @Test
    void aCartridgeThatTheWarmPlaceHasForgottenIsReadBeforeItIsGivenUp() throws Exception {
        run(2, 2, () -> {
            long old = archived("old");
            Path backup = directory.resolve("backup");
            try (Stream<Path> all = Files.walk(site.places.getFirst())) {
                for (Path path : all.toList()) {
                    Files.copy(
                            path,
                            backup.resolve(
                                    site.places.getFirst().relativize(path).toString()));
                }
            }
            assertThat(jobs.job(Repack.KIND, "A0")).endsWith("it is free\nok");
            assertThat(jobs.job(CartridgeUse.CLOSE, "A1")).endsWith("ok");
            long later = archived("later");
            site.release(List.of(old, later));
            site.places.set(0, backup);

            new Stamps(site.volume, site.stores().getFirst(), site.host).accept();

            assertThat(jobs.job(Repack.KIND, "A0", Repack.RETIRE))
                    .contains("gone back in time")
                    .endsWith("failed");
            assertThat(jobs.job(RebuildJob.KIND, "--all")).endsWith("ok");
            assertThat(jobs.job(Repack.KIND, "A0", Repack.RETIRE)).endsWith("ok");
            site.library.remove(site.cartridges.get("A0"));
            site.start(0);
            site.assertRight(List.of(old, later));
        });
    }

    @Test
    void filesBehindTheLastCatalogAreInTheRebuiltOne() throws Exception {
        run(1, 1, () -> {
            long changed = archived("a/changed");
            jobs.remove("gone", archived("gone"));
            long replaced = archived("replaced");
            site.pause(5);
            site.write(changed, 500, 5000);
            jobs.remove("replaced", replaced);
            long successor = site.create("replaced", 10);
            long deep = site.create("a/new/deep", 9 * MIB);
            site.archive();
            // The last archive is the catalog.
            site.cartridges.get("A0").damage(jobs.record("A0").last().position());

            assertThat(site.rebuild(Scope.UNSEEN))
                    .contains("newer than that state: 3 files", "gets the name /replaced.from-tape-" + successor);
            CatalogState latest = catalog().latest();
            for (Map.Entry<String, Long> file : Map.of(
                            "a/changed", changed, "a/new/deep", deep, "replaced.from-tape-" + successor, successor)
                    .entrySet()) {
                CatalogInode inode = inode(latest, file.getKey());
                ArchiveRecord record = ArchiveRecord.of(file.getValue(), inode, jobs.store());
                assertThat(record.covers(inode.item())).isTrue();
                assertThat(record.location())
                        .isEqualTo(ArchiveRecord.of(site.facts(file.getValue()), jobs.store())
                                .location());
            }
            assertThat(inode(latest, "gone")).isNull();
        });
    }

    @Test
    void aQuickRebuildReadsTheCartridgesThatHaveFilledUpSinceTheState() throws Exception {
        run(1, 2, () -> {
            archived("first");
            site.pause(5);
            long early = site.create("a", 9 * MIB);
            site.create("b", 13 * MIB);
            site.create("c", 1000);
            site.create("d", 1000);
            site.archive();
            site.cartridges.get("A1").damage(jobs.record("A1").last().position());
            ArchiveSettings settings = ArchiveSettings.read(jobs.store());
            assertThat(settings.stores()).isNotEmpty();

            assertThat(site.rebuild(new Scope(List.of("A1"), false)))
                    .contains("read A0", "newer than that state: 4 files");
            assertThat(ArchiveRecord.of(early, inode(catalog().latest(), "a"), jobs.store()))
                    .isNotNull();
            assertThat(ArchiveSettings.read(jobs.store())).isEqualTo(settings);

            site.library.remove(site.cartridges.get("A0"));
            assertThat(site.rebuild(new Scope(List.of("A1"), false)))
                    .contains("may have files that are newer than the catalog: A0");
        });
    }

    @Test
    void aRepackKeepsTheEarlierStatesOnTape() throws Exception {
        run(2, 2, () -> {
            long removed = archived("removed");
            CatalogState before = catalog().latest();
            jobs.remove("removed", removed);
            archived("other");
            assertThat(jobs.job(Repack.KIND, "A0")).endsWith("it is free\nok");

            assertThat(site.rebuild(Scope.UNSEEN)).contains("newer than that state: 0 files");
            assertThat(inode(before, "removed")).isNotNull();
            assertThat(inode(catalog().latest(), "removed")).isNull();
            assertThatThrownBy(() -> jobs.job(Repack.KIND, "A1")).hasMessageContaining("may be that of a drill");
            assertThatThrownBy(() -> jobs.job(LabelJob.KIND, "A0")).hasMessageContaining("may be that of a drill");
        });
    }

    @Test
    void aLostCartridgeIsMadeAnewWithItsRemovedAndReplacedFiles() throws Exception {
        run(2, 2, () -> {
            site.addDirectoryStore("disk");
            long removed = archived("removed");
            long replaced = archived("replaced");
            jobs.remove("removed", removed);
            site.write(replaced, 0, 2000);
            site.archive();
            site.library.remove(site.cartridges.get("A0"));
            assertThat(jobs.job(CartridgeUse.LOSE, "A0")).endsWith("ok");
            assertThat(jobs.job(Repack.KIND, "A0")).contains("is retired").endsWith("ok");
        });
    }

    @Test
    void theOperatorDecides() throws Exception {
        run(2, 2, () -> {
            long first = archived("first");
            jobs.job(CartridgeUse.CLOSE, "A0");
            assertThat(jobs.barcodes(archived("second"))).containsExactly("A1");
            site.release(List.of(first));
            jobs.job(CartridgeUse.DISABLE, "A0");
            assertThat(jobs.job(CartridgeCheck.KIND, "A0"))
                    .contains("is disabled")
                    .endsWith("failed");

            new Attachment(null, null, 86_400L).attach(jobs.store(), site.access(0), site.host);
            site.start(0);
            Future<String> reader = site.startReading(0, first);
            long third = site.create("third", 10);
            site.pause(120);
            assertThat(reader).isNotDone();
            jobs.inAgent(CartridgeUse.OPEN, "A0");
            site.await("the read ends", reader::isDone);
            assertThat(reader.get()).isEqualTo("right");
            assertThat(site.copies(third)).isZero();
            jobs.inAgent(JobKinds.WRITE);
            site.pause(10);
            assertThat(site.copies(third)).isOne();
        });
    }

    @Test
    void forceErasesAnotherStoresCartridgeOnlyByItsId() throws Exception {
        run(2, 1, () -> {
            archived("file");
            site.addStore("B", 1, 20 * MIB, SMALL);
            String other = TapeStores.data(site.stores().getLast()).store();
            assertThat(jobs.job(LabelJob.KIND, LabelJob.FORCE + "=" + other, "B0"))
                    .contains("belongs to the store")
                    .endsWith("failed");
            site.places.removeLast();
            assertThat(jobs.job(LabelJob.KIND, LabelJob.FORCE, "B0", "A0"))
                    .contains("add --of-store " + other, "A0 is labelled already");
            assertThat(jobs.job(LabelJob.KIND, LabelJob.FORCE + "=" + other, "B0"))
                    .endsWith("B0 is labelled\nok");
        });
    }

    /** The warm place went back under an agent, whose last write then arrived: seed 922 of the simulation. */
    @Test
    void aRebuildReadsArchivesThatOnlyTheRecordOfTheirCartridgeKnows() throws Exception {
        run(1, 1, () -> {
            long old = archived("old");
            int known = jobs.record("A0").last().fileNumber();
            long later = archived("later");
            site.release(List.of(old, later));
            try (Stream<Path> indexes = Files.list(site.places.getFirst().resolve("tape/archives/A0"))) {
                for (Path index : indexes.toList()) {
                    if (Integer.parseInt(index.getFileName().toString().split("-")[1]) > known) {
                        Files.delete(index);
                    }
                }
            }

            assertThat(jobs.job(RebuildJob.KIND, "--all")).endsWith("ok");

            site.start(0);
            site.assertRight(List.of(old, later));
        });
    }
}

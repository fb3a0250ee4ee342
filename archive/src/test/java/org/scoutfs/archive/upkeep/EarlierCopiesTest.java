package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.ArchiveContext;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.DamagedCopies;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.StoreOpener;
import org.scoutfs.archive.store.StoreSet;

/** The copies that only earlier states of the catalog need, with the real engine. */
@SuppressWarnings("NullAway.Init")
class EarlierCopiesTest {
    private static final int SMALL = 5000;
    private static final int LARGE = PackWriter.FILE_BYTES + 1;
    private static final String EARLIER = "; copies that only earlier states need: ";

    private FixityFixture f;

    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new FixityFixture(dir);
    }

    @AfterEach
    void close() {
        f.close();
    }

    /** Makes files that both stores and both catalogs have. */
    private List<Long> saved(int... sizes) throws Exception {
        List<Long> inos = new ArrayList<>();
        for (int size : sizes) {
            inos.add(f.create(bytes(inos.size(), size)));
        }
        save();
        return inos;
    }

    private void save() throws Exception {
        assertThat(f.archive(f.packed) + f.archive(f.plain)).isZero();
        f.publish();
    }

    private static void damage(ArchiveStore store, CopyLocation location, String how) throws IOException {
        Path object = TestStores.path(store, location);
        byte[] bytes = Files.readAllBytes(object);
        int at = location.in() == null ? 0 : (int) location.in().offset();
        bytes[at]++;
        if (how.equals("missing")) {
            Files.delete(object);
        } else {
            Files.write(object, how.equals("cut") ? Arrays.copyOf(bytes, at) : bytes);
        }
    }

    @Test
    void copiesOfRemovedAndOverwrittenFilesAreReadAndTheirDamageIsNamed() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = saved(SMALL, SMALL, LARGE, SMALL);
            assertThat(f.verify(f.packed, false).summary()).endsWith("present version 0");
            CopyLocation overwritten = f.record(inos.get(1), f.packed).location();
            CopyLocation removed = f.record(inos.get(2), f.packed).location();
            f.remove(inos.get(0));
            f.remove(inos.get(2));
            f.write(inos.get(1), 0, new byte[1]);
            save();
            assertThat(f.verify(f.packed, false).summary())
                    .startsWith("verified 2 objects")
                    .endsWith("present version 0" + EARLIER + "sound 3, damaged 0");

            damage(f.packed, overwritten, "flipped");
            damage(f.packed, removed, "missing");
            assertThat(f.verify(f.packed, false).damaged()).isEqualTo(2);
            assertThat(f.lines.toString())
                    .contains(
                            "inode " + inos.get(1) + ", as the state of ",
                            "inode " + inos.get(2) + ", as the state of ");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"flipped", "cut", "missing"})
    void aRepairReplacesThemFromAnotherStore(String how) throws Exception {
        f.cluster.run(() -> {
            long thin = f.create(bytes(9, SMALL));
            f.truncate(thin, 3 << 20);
            List<Long> inos = saved(SMALL, SMALL, SMALL, LARGE);
            inos.add(thin);
            List<CopyLocation> locations = List.of(
                    f.record(inos.get(1), f.packed).location(),
                    f.record(inos.get(3), f.packed).location(),
                    f.record(thin, f.packed).location());
            CopyLocation plain = f.record(inos.get(3), f.plain).location();
            for (long ino : inos) {
                f.remove(ino);
            }
            for (CopyLocation location : locations) {
                damage(f.packed, location, how);
            }

            assertThat(f.verify(f.packed, true).damaged())
                    .as(f.lines.toString())
                    .isZero();
            assertThat(f.verify(f.packed, false).summary()).endsWith(EARLIER + "sound 5, damaged 0");
            damage(f.plain, plain, how);
            assertThat(f.verify(f.plain, true).summary()).contains("missing 0", "made anew 1");
            assertThat(f.verify(f.plain, false).damaged()).isZero();
        });
    }

    @Test
    void theLossOfAStoreCountsTheVersionsThatNoOtherHas() throws Exception {
        f.cluster.run(() -> {
            saved(SMALL);
            f.create(bytes(7, 2048));
            assertThat(f.archive(f.packed)).isZero();
            f.publish();
            ArchiveSettings.change(
                    f.volume,
                    f.clock,
                    settings -> settings.with(
                                    new KnownStore(f.packed.id(), "packed", "/packed", KnownStore.State.LOST, 0, 0))
                            .with(new KnownStore(f.plain.id(), "plain", "/plain", KnownStore.State.ACTIVE, 0, 0)));
            ArchiveSettings settings = ArchiveSettings.read(f.volume);
            StoreSet rest = new StoreOpener(_ -> f.plain, f.node.host, 0)
                    .openKnown(settings)
                    .toSet(settings);
            ArchiveContext context = new ArchiveContext(f.volume, rest, f.log);
            assertThat(LostVersions.settle(f.packed.id(), context)).contains("name 1 archived version ", "2");
            save();
            assertThat(LostVersions.settle(f.packed.id(), context)).contains("name 0 archived versions");
        });
    }

    @Test
    void theRepairOfOneFileOpensNoOtherPack() throws Exception {
        f.cluster.run(() -> {
            for (int pack = 0; pack < 3; pack++) {
                saved(SMALL, SMALL);
            }
            for (long ino : saved(SMALL, LARGE)) {
                f.release(ino);
                damage(f.packed, f.record(ino, f.packed).location(), "missing");
                f.storage.requests.clear();

                assertThat(f.verify(f.packed, true, ino).summary()).contains("missing 0", "made anew 1");
                assertThat(f.storage.requests).doesNotContain("forEach packs/", "forEach objects/");
            }
        });
    }

    @Test
    void withoutASoundTwinTheVersionIsLost() throws Exception {
        f.cluster.run(() -> {
            long ino = saved(SMALL).getFirst();
            damage(f.packed, f.record(ino, f.packed).location(), "flipped");
            damage(f.plain, f.record(ino, f.plain).location(), "flipped");
            f.remove(ino);
            assertThat(f.verify(f.packed, true).damaged()).isOne();
            assertThat(f.lines.toString()).contains("not made anew");
        });
    }

    @Test
    void theRepairOfAFileAlsoMendsThePlaceThatStatesName() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = List.of(f.create(bytes(1, SMALL)), f.create(bytes(2, LARGE)));
            assertThat(f.archive(f.packed)).isZero();
            f.publish();
            for (long ino : inos) {
                damage(f.packed, f.record(ino, f.packed).location(), "flipped");
            }
            assertThat(f.verify(f.packed, true).summary()).contains("missing 0", "made anew 2");
            assertThat(f.verify(f.packed, false).damaged()).isZero();
        });
    }

    @Test
    void theDamageIsNotedUntilItIsRepaired() throws Exception {
        f.cluster.run(() -> {
            long ino = saved(LARGE).getFirst();
            damage(f.packed, f.record(ino, f.packed).location(), "flipped");
            f.write(ino, 0, new byte[1]);
            save();

            assertThat(f.verify(f.packed, false).damaged()).isOne();
            assertThat(f.packed.damage().inos()).containsExactly(ino);

            assertThat(f.verify(f.packed, false, ino).summary())
                    .startsWith("verified 1 ")
                    .endsWith("sound 0, damaged 1");
            assertThat(f.packed.damage().inos()).containsExactly(ino);

            assertThat(f.verify(f.packed, true).damaged()).isZero();
            assertThat(f.packed.damage().inos()).isEmpty();
        });
    }

    @Test
    void theNoteOfARemovedFileStaysUntilItsStatesArePruned() throws Exception {
        f.cluster.run(() -> {
            long ino = saved(SMALL, SMALL, SMALL, LARGE).getLast();
            damage(f.packed, f.record(ino, f.packed).location(), "flipped");
            assertThat(f.verify(f.packed, false, ino).damaged()).isOne();
            f.remove(ino);
            f.publish();

            DamagedCopies.removeObsolete(f.volume, f.packed);
            assertThat(run(1, false)).startsWith("false").endsWith("damaged 1; the next run goes on");
            assertThat(f.packed.damage().inos()).containsExactly(ino);

            f.prune();
            assertThat(run(1, false)).startsWith("true");
            assertThat(f.packed.damage().inos()).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, LARGE})
    void theRepairOfOneFileIncludesTheCopyThatItsStatesNeed(int size) throws Exception {
        f.cluster.run(() -> {
            long ino = saved(size).getFirst();
            damage(f.packed, f.record(ino, f.packed).location(), "flipped");

            assertThat(f.verify(f.packed, true, ino).summary()).contains("missing 0", "made anew 1");

            assertThat(f.packed.damage().inos()).isEmpty();
            assertThat(f.verify(f.packed, false).damaged()).isZero();
        });
    }

    @Test
    void aRepairOfManyFilesStillNotesWhatIsLost() throws Exception {
        f.cluster.run(() -> {
            int count = DamageNotes.MAX_NOTES + 1;
            List<Long> inos =
                    saved(IntStream.generate(() -> 10).limit(count + 1).toArray());
            long lost = inos.getLast();
            damage(f.plain, f.record(lost, f.plain).location(), "missing");
            damage(f.packed, f.record(lost, f.packed).location(), "flipped");
            f.release(lost);
            for (long ino : inos.subList(0, count)) {
                damage(f.packed, f.record(ino, f.packed).location(), "flipped");
            }

            assertThat(f.verify(
                                    f.packed,
                                    true,
                                    inos.stream().mapToLong(ino -> ino).toArray())
                            .summary())
                    .contains("missing 1", "made anew " + count);
            assertThat(f.packed.damage().inos()).containsExactly(lost);
        });
    }

    @Test
    void aChecksumOfAColdCopyDoesNotEndItsNote() throws Exception {
        f.cluster.run(() -> {
            long ino = saved(LARGE).getFirst();
            f.packed
                    .damage()
                    .add(new DamageNotes.Note(
                            ino, f.record(ino, f.packed).location().toString(), "bad"));
            f.remove(ino);
            f.storage.cold = name -> !f.storage.ordered.contains(name);

            assertThat(run(1L << 40, false)).startsWith("true");
            assertThat(f.packed.damage().inos()).containsExactly(ino);
            assertThat(run(1L << 40, true)).startsWith("true");
            assertThat(f.packed.damage().inos()).isEmpty();
        });
    }

    @Test
    void whatAPruneRemovesMeanwhileIsNoDamage() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = saved(SMALL, LARGE);
            CopyLocation large = f.record(inos.getLast(), f.packed).location();
            for (long ino : inos) {
                f.remove(ino);
            }
            saved(LARGE);
            f.age();
            f.storage.unreadable = _ -> {
                f.storage.unreadable = _ -> false;
                assertThatCode(f::prune).doesNotThrowAnyException();
                return false;
            };

            assertThat(f.verify(f.packed, false).damaged()).as("%s", f.lines).isZero();
            assertThat(TestStores.path(f.packed, large)).doesNotExist();
            assertThat(f.packed.damage().inos()).isEmpty();
        });
    }

    @Test
    void aDamagedStateDoesNotHideTheCopiesOfOthers() throws Exception {
        f.cluster.run(() -> {
            f.remove(saved(SMALL).getFirst());
            f.publish();
            List<String> states = new ArrayList<>();
            f.packed.storage().forEach(CatalogState.FOLDER, state -> states.add(state.name()));
            f.packed.storage().put(states.getLast(), new byte[1]);
            assertThat(f.verify(f.packed, false).summary()).endsWith("catalog 1" + EARLIER + "sound 1, damaged 0");
        });
    }

    private String run(long budget, boolean restoreCold) throws Exception {
        Findings findings = f.verify(budget, restoreCold);
        return (findings.damaged() == 0) + " " + findings.summary()
                + (f.saved().reading() == null ? "; the round is complete" : "; the next run goes on");
    }

    @Test
    void scheduledRunsGoOnWithinTheirBudget() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = saved(SMALL, SMALL, SMALL, SMALL, SMALL, SMALL);
            CopyLocation last = f.record(inos.getLast(), f.packed).location();
            for (long ino : inos.subList(1, 6)) {
                f.remove(ino);
            }
            f.volume.sync();
            damage(f.packed, last, "flipped");
            long budget = 2 * SMALL + 1000;

            assertThat(run(budget, false))
                    .startsWith("true verified 1 ")
                    .endsWith("sound 1, damaged 0; the next run goes on");
            assertThat(run(budget, false))
                    .startsWith("true verified 0 ")
                    .endsWith("sound 2, damaged 0; the next run goes on");
            assertThat(run(budget, false)).startsWith("false").endsWith("sound 1, damaged 1; the round is complete");
            assertThat(Objects.requireNonNull(f.saved().complete()).copies()).isEqualTo(5);
            assertThat(run(budget, false))
                    .as("the next round, and the copy that has a note")
                    .endsWith("sound 1, damaged 1; the next run goes on");
        });
    }

    @Test
    void aMissingOneIsFoundWithinAWeekAndReportedUntilItIsBack() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = saved(SMALL, SMALL, SMALL, SMALL, SMALL, SMALL, SMALL, LARGE);
            Path object =
                    TestStores.path(f.packed, f.record(inos.getLast(), f.packed).location());
            f.remove(inos.getLast());
            f.volume.sync();
            assertThat(run(1, false)).startsWith("true");
            Path away = Files.move(object, object.resolveSibling("away"));
            assertThat(run(1, false)).as("within the week").startsWith("true");

            f.pass(TimeUnit.DAYS.toSeconds(7));

            for (int day = 0; day < 2; day++) {
                assertThat(run(1, false)).startsWith("false").endsWith("sound 0, damaged 1; the next run goes on");
            }
            Files.move(away, object);
            assertThat(run(1, false)).startsWith("true").endsWith("the next run goes on");
        });
    }

    @Test
    void theWeeklySearchReportsAStateThatItCannotRead() throws Exception {
        f.cluster.run(() -> {
            f.remove(saved(SMALL, SMALL, SMALL).getFirst());
            save();
            Set<String> states = new TreeSet<>();
            f.packed.storage().forEach(CatalogState.FOLDER, state -> states.add(state.name()));
            f.packed.storage().put(states.iterator().next(), new byte[10]);
            f.volume.sync();

            assertThat(run(1, false)).startsWith("false").endsWith("the next run goes on");
            assertThat(f.packed.damage().get(DamageNotes.LOST_STATES)).isNotNull();
        });
    }

    @Test
    void copiesThatOnlyTheirRefusalShowsToBeColdAreComparedToo() throws Exception {
        f.cluster.run(() -> {
            for (long ino : saved(SMALL, LARGE, SMALL, LARGE).subList(0, 2)) {
                f.remove(ino);
            }
            f.storage.cold = _ -> true;
            for (String key : List.of("", "rewritten")) {
                f.storage.key = key;
                f.storage.tellsCold = true;
                String expected = run(1L << 40, false);
                f.storage.tellsCold = false;
                assertThat(run(1L << 40, false)).isEqualTo(expected).contains(key.isEmpty() ? "cold 2" : key);
            }
            assertThat(f.storage.ordered).isEmpty();
        });
    }

    @Test
    void coldOnesAreComparedAndRestoredOnlyOnRequest() throws Exception {
        f.cluster.run(() -> {
            for (long ino : saved(SMALL, SMALL, LARGE)) {
                f.remove(ino);
            }
            f.storage.cold = name -> !f.storage.ordered.contains(name);
            assertThat(run(1L << 40, false)).contains("sound 0, damaged 0, cold 3");
            assertThat(f.storage.ordered).isEmpty();
            assertThat(run(1L << 40, true)).contains("sound 3, damaged 0;");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"flipped", "cut"})
    void aRepairLeavesTheDamagedPackAsItIs(String how) throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = saved(SMALL, SMALL);
            CopyLocation last = f.record(inos.getLast(), f.packed).location();
            CopyLocation plain = f.record(inos.getLast(), f.plain).location();
            f.remove(inos.getLast());
            damage(f.packed, last, how);
            Path pack = TestStores.path(f.packed, last);
            byte[] before = Files.readAllBytes(pack);

            assertThat(f.verify(f.packed, true).summary()).contains("made anew 1");
            assertThat(pack).hasBinaryContent(before);
            assertThat(run(Long.MAX_VALUE, false)).startsWith("true verified 1 ");
            f.packed.storage().delete(f.packed.table().segments());
            Files.delete(TestStores.path(f.plain, plain));
            assertThat(f.verify(f.packed, true).damaged())
                    .as("the replacement is found")
                    .isZero();
            f.prune();
            assertThat(pack).doesNotExist();
            assertThat(f.verify(f.packed, false).summary())
                    .startsWith("verified 1 ")
                    .endsWith("sound 1, damaged 0");
        });
    }
}

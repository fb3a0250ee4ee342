package org.scoutfs.archive.verify;

import static org.assertj.core.api.Assertions.assertThat;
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
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.pool.StoreSet;
import org.scoutfs.archive.record.DamagedCopies;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.archive.upkeep.LostVersions;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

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
        f.publish(f.packed);
        f.publish(f.plain);
    }

    private Verifier verifyAll(ArchiveStore store, boolean repair) throws Exception {
        f.volume.sync();
        Verifier verifier = f.verifier(store, repair);
        verifier.verifyAll();
        verifier.finish();
        return verifier;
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
            assertThat(verifyAll(f.packed, false).summary()).endsWith("present version 0");
            CopyLocation overwritten = f.record(inos.get(1), f.packed).location();
            CopyLocation removed = f.record(inos.get(2), f.packed).location();
            f.remove(inos.get(0));
            f.remove(inos.get(2));
            f.write(inos.get(1), 0, new byte[1]);
            save();
            assertThat(verifyAll(f.packed, false).summary())
                    .startsWith("verified 2 objects")
                    .endsWith("present version 0" + EARLIER + "sound 3, damaged 0");

            damage(f.packed, overwritten, "flipped");
            damage(f.packed, removed, "missing");
            assertThat(verifyAll(f.packed, false).damaged()).isEqualTo(2);
            assertThat(f.lines.toString())
                    .contains("/f1, as the state of ", "inode " + inos.get(2) + ", as the state of ");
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

            assertThat(verifyAll(f.packed, true).damaged())
                    .as(f.lines.toString())
                    .isZero();
            assertThat(verifyAll(f.packed, false).summary()).endsWith(EARLIER + "sound 5, damaged 0");
            damage(f.plain, plain, how);
            assertThat(verifyAll(f.plain, true).summary()).endsWith("damaged 0, replaced 1");
            assertThat(verifyAll(f.plain, false).damaged()).isZero();
        });
    }

    @Test
    void theLossOfAStoreCountsTheVersionsThatNoOtherHas() throws Exception {
        f.cluster.run(() -> {
            saved(SMALL);
            f.create(bytes(7, 2048));
            assertThat(f.archive(f.packed)).isZero();
            f.publish(f.plain);
            assertThat(LostVersions.of(f.packed.id(), StoreSet.of(List.of(f.plain), f.node.host), f.log))
                    .isEqualTo(new LostVersions(1, 2048, List.of()));
            save();
            assertThat(LostVersions.of(f.packed.id(), StoreSet.of(List.of(f.plain), f.node.host), f.log)
                            .count())
                    .isZero();
        });
    }

    @Test
    void withoutASoundTwinTheVersionIsLost() throws Exception {
        f.cluster.run(() -> {
            long ino = saved(SMALL).getFirst();
            damage(f.packed, f.record(ino, f.packed).location(), "flipped");
            damage(f.plain, f.record(ino, f.plain).location(), "flipped");
            f.remove(ino);
            assertThat(verifyAll(f.packed, true).damaged()).isOne();
            assertThat(f.lines.toString()).contains("this version is lost in this store");
        });
    }

    @Test
    void theRepairOfAFileAlsoMendsThePlaceThatStatesName() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = List.of(f.create(bytes(1, SMALL)), f.create(bytes(2, LARGE)));
            assertThat(f.archive(f.packed)).isZero();
            f.publish(f.packed);
            for (long ino : inos) {
                damage(f.packed, f.record(ino, f.packed).location(), "flipped");
            }
            assertThat(verifyAll(f.packed, true).summary())
                    .contains("made anew 2")
                    .endsWith("replaced 2");
            assertThat(verifyAll(f.packed, false).damaged()).isZero();
        });
    }

    private Verifier verifyFile(long ino, boolean repair) throws Exception {
        Verifier verifier = f.verifier(f.packed, repair);
        verifier.add(ino);
        verifier.finish();
        return verifier;
    }

    @Test
    void theDamageIsNotedUntilItIsRepaired() throws Exception {
        f.cluster.run(() -> {
            long ino = saved(LARGE).getFirst();
            damage(f.packed, f.record(ino, f.packed).location(), "flipped");
            f.write(ino, 0, new byte[1]);
            save();

            assertThat(verifyAll(f.packed, false).damaged()).isOne();
            assertThat(f.packed.damage().inos()).containsExactly(ino);

            assertThat(verifyFile(ino, false).summary()).contains("missing 0").endsWith("sound 0, damaged 1");
            assertThat(f.packed.damage().inos()).containsExactly(ino);

            assertThat(verifyAll(f.packed, true).damaged()).isZero();
            assertThat(f.packed.damage().inos()).isEmpty();
        });
    }

    @Test
    void theNoteOfARemovedFileStaysUntilItsStatesArePruned() throws Exception {
        f.cluster.run(() -> {
            long ino = saved(SMALL, SMALL, SMALL, LARGE).getLast();
            damage(f.packed, f.record(ino, f.packed).location(), "flipped");
            assertThat(verifyFile(ino, false).damaged()).isOne();
            f.remove(ino);
            f.publish(f.packed);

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

            assertThat(verifyFile(ino, true).summary()).contains("made anew 1").endsWith("replaced 1");

            assertThat(f.packed.damage().inos()).isEmpty();
            assertThat(verifyAll(f.packed, false).damaged()).isZero();
        });
    }

    @Test
    void aRepairOfManyFilesChecksTheirStatesOnceAndStillNotesWhatIsLost() throws Exception {
        f.cluster.run(() -> {
            int count = DamageNotes.MAX_NOTES + 1;
            List<Long> inos =
                    saved(IntStream.generate(() -> 10).limit(count + 1).toArray());
            long lost = inos.getLast();
            damage(f.plain, f.record(lost, f.plain).location(), "missing");
            damage(f.packed, f.record(lost, f.packed).location(), "flipped");
            f.release(lost);
            Verifier verifier = f.verifier(f.packed, true);
            for (long ino : inos.subList(0, count)) {
                damage(f.packed, f.record(ino, f.packed).location(), "flipped");
            }
            for (long ino : inos) {
                verifier.add(ino);
            }
            verifier.verifyAdded();
            assertThat(verifier.summary()).doesNotContain(EARLIER);

            verifier.finish();

            assertThat(verifier.summary()).endsWith("replaced " + count);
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
            for (long ino : saved(SMALL, LARGE)) {
                f.remove(ino);
            }
            f.publish(f.packed);
            EarlierVerifier earlier = f.verifier(f.packed, false).earlier();
            try (Inventory copies = new Inventory(EarlierBatches.ORDER)) {
                earlier.list(copies);
                f.prune();
                List<Need> listed = new EarlierBatches(copies, new SeqEntry(0, 0)).next();
                assertThat(listed).hasSize(2);
                earlier.verify(listed);
            }
            assertThat(earlier.counts()).isEqualTo(VerifyRound.Counts.NONE);
        });
    }

    @Test
    void aDamagedStateDoesNotHideTheCopiesOfOthers() throws Exception {
        f.cluster.run(() -> {
            f.remove(saved(SMALL).getFirst());
            f.publish(f.packed);
            List<String> states = new ArrayList<>();
            f.packed.storage().forEach("catalog/states/", state -> states.add(state.name()));
            f.packed.storage().put(states.getLast(), new byte[1]);
            assertThat(verifyAll(f.packed, false).summary()).endsWith("catalog 1" + EARLIER + "sound 1, damaged 0");
        });
    }

    private String run(long budget, boolean restoreCold) throws Exception {
        ScheduledVerification run = new ScheduledVerification(
                TestContexts.of(f.volume, f.stores(), f.node.host, f.log),
                f.storage.open(),
                new ScheduledVerification.Options(budget, 0, null, restoreCold, false));
        return run.run() + " " + run.summary();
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
            assertThat(ScheduledVerification.saved(f.packed)
                            .round(VerifyState.Part.READ)
                            .counts()
                            .copies())
                    .isEqualTo(5);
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

            VerifyState state = Objects.requireNonNull(ScheduledVerification.saved(f.packed));
            long weekAgo = state.activeSeconds() - TimeUnit.DAYS.toSeconds(7);
            state.with(VerifyState.Part.SEARCHED_EARLIER, new VerifyRound(weekAgo, 0))
                    .write(f.packed.storage());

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
            f.packed.storage().forEach("catalog/states/", state -> states.add(state.name()));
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
            f.remove(inos.getLast());
            damage(f.packed, last, how);
            Path pack = TestStores.path(f.packed, last);
            byte[] before = Files.readAllBytes(pack);

            assertThat(verifyAll(f.packed, true).summary()).endsWith("replaced 1");
            assertThat(pack).hasBinaryContent(before);
            assertThat(run(Long.MAX_VALUE, false)).startsWith("true verified 1 ");
            f.packed.storage().delete(List.of(MovedObjects.PREFIX + last.object()));
            assertThat(verifyAll(f.packed, true).summary())
                    .as("the replacement is found")
                    .endsWith("sound 1, damaged 0");
            f.prune();
            assertThat(pack).doesNotExist();
            assertThat(verifyAll(f.packed, false).summary())
                    .startsWith("verified 1 ")
                    .endsWith("sound 1, damaged 0");
        });
    }
}

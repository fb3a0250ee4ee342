package org.scoutfs.archive.upkeep;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.bytes;
import static org.scoutfs.archive.upkeep.FixityFixture.sha256;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.bulk.FileFacts;

/** Verification in batches and within a budget, with the real engine. */
@SuppressWarnings("NullAway.Init")
class ScheduledVerificationTest {
    private static final int SMALL = 5000;
    private static final int LARGE = PackWriter.FILE_BYTES + 1;
    private static final long ALL = 1L << 40;
    private static final long DAY = TimeUnit.DAYS.toSeconds(1);

    private FixityFixture f;

    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new FixityFixture(dir);
    }

    @AfterEach
    void close() {
        f.close();
    }

    private List<Long> archived(int count, int size) throws Exception {
        List<Long> inos = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            inos.add(f.create(bytes(i, size)));
        }
        assertThat(f.archive(f.packed)).isZero();
        f.storage.reads.clear();
        f.storage.inspected.clear();
        return inos;
    }

    private boolean run(long budget) throws Exception {
        return run(new Verification.Budget(budget, 0, 0));
    }

    private boolean run(Verification.Budget budget) throws Exception {
        return run(new Verification.Options(false, false, budget)).damaged() == 0;
    }

    private Findings run(long budget, boolean restoreCold, boolean repair) throws Exception {
        return run(new Verification.Options(repair, restoreCold, new Verification.Budget(budget, 0, 0)));
    }

    private Findings run(Verification.Options options) throws Exception {
        ArchiveStore store = f.storage.open();
        return TestUpkeep.verify(TestContexts.of(f.volume, List.of(store, f.plain), f.host, f.log), store, options);
    }

    private VerifyState.Round lastRun() throws IOException {
        return Objects.requireNonNull(f.saved().run());
    }

    private VerifyState.Round lastRound() throws IOException {
        return Objects.requireNonNull(f.saved().complete());
    }

    private Path object(long ino) throws Exception {
        return TestStores.path(f.packed, f.record(ino, f.packed).location());
    }

    @Test
    void aPackIsReadWithOneRequestAndOnlyADamagedFileAlone() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = archived(50, SMALL);
            assertThat(f.verify(f.packed, false).summary())
                    .startsWith("verified 50 objects, 250000 bytes; damaged or missing 0");
            assertThat(f.storage.reads).hasSize(1);
            byte[] pack = Files.readAllBytes(object(inos.getFirst()));
            pack[SMALL * 3 / 2]++;
            Files.write(object(inos.getFirst()), pack);
            assertThat(f.verify(f.packed, false).counts().copies()).isEqualTo(49);
            assertThat(f.storage.reads).hasSize(3);
            assertThat(f.packed.damage().inos()).containsExactly(inos.get(1));
        });
    }

    @Test
    void runsKeepTheirBudgetGoRoundAndLeaveTheFilesAlone() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = archived(10, SMALL);
            inos.addAll(archived(1, LARGE));
            FileFacts before = f.facts(inos.getFirst());
            long start = f.now();
            for (int copies : new int[] {1, 4, 4, 2, 1}) {
                assertThat(run(4 * SMALL + 1000)).isTrue();
                assertThat(lastRun().copies()).isEqualTo(copies);
                f.pass(DAY);
            }
            assertThat(lastRound().beganSeconds()).isEqualTo(start);
            assertThat(lastRound().bytes()).isEqualTo(10 * SMALL + LARGE);

            assertThat(f.facts(inos.getFirst())).isEqualTo(before);
        });
    }

    @Test
    void quickStepsShareTheirWritesToABucket() throws Exception {
        f.cluster.run(() -> {
            archived(4100, 1);
            f.storage.writtenSeconds = 1;
            f.storage.puts.clear();

            assertThat(run(ALL)).isTrue();

            assertThat(f.storage.puts).filteredOn("verification-state"::equals).hasSizeLessThanOrEqualTo(3);
            assertThat(lastRound().copies()).isEqualTo(4100);
        });
    }

    @Test
    void aRunThatDiesIsResumedAtItsLastStep() throws Exception {
        f.cluster.run(() -> {
            archived(4100, 1);
            f.storage.unreadable = _ -> {
                if (f.storage.reads.isEmpty()) {
                    return false;
                }
                throw new IllegalStateException("killed");
            };
            assertThatThrownBy(() -> run(ALL)).hasMessage("killed");
            f.storage.unreadable = _ -> false;
            assertThat(run(ALL)).isTrue();
            assertThat(lastRun().copies()).isEqualTo(4);
            assertThat(lastRound().copies()).isEqualTo(4100);
        });
    }

    @Test
    void missingAndCutObjectsAreFoundBeforeTheBudgetIsSpent() throws Exception {
        f.cluster.run(() -> {
            archived(20, SMALL);
            List<Long> lost = archived(20, SMALL);
            List<Long> cut = archived(20, SMALL);
            lost.addAll(archived(1, LARGE));
            Files.delete(object(lost.getFirst()));
            Files.delete(object(lost.getLast()));
            Files.write(object(cut.getFirst()), Arrays.copyOf(Files.readAllBytes(object(cut.getFirst())), 19 * SMALL));
            lost.addAll(cut.subList(18, 20));
            assertThat(run(1)).isFalse();
            assertThat(f.packed.damage().inos()).containsExactlyInAnyOrderElementsOf(lost);
            assertThat(f.storage.reads).hasSize(1);
            assertThat(f.storage.inspected).hasSizeLessThan(15);
            assertThat(run(ALL)).isFalse();
            assertThat(lastRun().damaged()).isEqualTo(23);
            assertThat(lastRound().damaged()).isEqualTo(23);
            assertThat(run(1, false, true).damaged()).isZero();
            assertThat(f.packed.damage().inos()).isEmpty();
            assertThat(run(ALL)).isTrue();
        });
    }

    @Test
    void coldCopiesAreComparedAndRestoredOnlyOnRequest() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = archived(3, SMALL);
            inos.addAll(archived(3, LARGE));
            f.storage.cold = name -> !f.storage.ordered.contains(name);
            assertThat(run(LARGE - 1)).isTrue();
            assertThat(lastRound().cold()).isEqualTo(6);
            assertThat(f.storage.ordered).isEmpty();

            byte[] bytes = Files.readAllBytes(object(inos.getLast()));
            bytes[0]++;
            Files.write(object(inos.getLast()), bytes);
            assertThat(run(ALL)).as("only a read tells damage from a rewrite").isTrue();
            assertThat(lastRound().cold()).isEqualTo(5);

            assertThat(run(ALL, true, false).damaged()).isOne();
            assertThat(f.packed.damage().inos()).containsExactly(inos.getLast());
            assertThat(lastRound().copies()).isEqualTo(5);
        });
    }

    @Test
    void aRewrittenColdObjectIsUnverifiedUntilAllOfItWasRead() throws Exception {
        f.cluster.run(() -> {
            List<Long> sound = archived(3, SMALL);
            sound.addAll(archived(1, LARGE));
            List<Long> besideDamage = archived(2, SMALL);
            byte[] pack = Files.readAllBytes(object(besideDamage.getFirst()));
            pack[0]++;
            Files.write(object(besideDamage.getFirst()), pack);
            f.remove(besideDamage.getFirst());
            f.storage.key = "other";
            f.storage.writtenSeconds = 1;
            f.storage.cold = name -> !f.storage.ordered.contains(name);
            ArchiveStore store = f.storage.open();

            Findings compared = run(ALL, false, true);
            assertThat(compared.damaged()).isZero();
            assertThat(compared.summary()).contains("damaged or missing 0", "made anew 0", "rewritten, not verified 5");
            assertThat(f.lines.toString()).contains("--restore-cold");
            assertThat(store.damage().inos()).isEmpty();
            assertThat(f.storage.ordered).isEmpty();

            assertThat(run(ALL, true, false).damaged()).isZero();
            f.storage.cold = _ -> true;
            for (long ino : sound) {
                assertThat(store.inspect(f.record(ino, store).location()).cold())
                        .isTrue();
            }
            assertThatThrownBy(() -> store.inspect(
                            f.record(besideDamage.getLast(), store).location()))
                    .isInstanceOf(RewrittenObjectException.class);
        });
    }

    @Test
    void sumsAreAddedAndCompared() throws Exception {
        f.cluster.run(() -> {
            for (int size : new int[] {SMALL, LARGE}) {
                long ino = archived(1, size).getFirst();
                ArchiveRecord record = f.record(ino, f.packed);
                f.set(ino, f.packed.recordName(), record.withSums("", "").text());
                f.verify(f.packed, false);
                assertThat(f.record(ino, f.packed)).isEqualTo(record);
                f.set(ino, f.packed.recordName(), record.withSums("", "").text());
                assertThat(run(ALL)).isTrue();
                assertThat(f.record(ino, f.packed)).isEqualTo(record);

                f.set(ino, FileFacts.GIVEN_SUM, sha256(new byte[1]));
                Findings wrong = run(ALL, false, false);
                assertThat(wrong.damaged()).isZero();
                assertThat(wrong.wrongSums()).isOne();
                f.set(ino, FileFacts.GIVEN_SUM, null);

                f.set(
                        ino,
                        f.packed.recordName(),
                        record.withSums(sha256(new byte[1]), "").text());
                assertThat(run(ALL)).isFalse();
                f.set(ino, f.packed.recordName(), record.text());
                assertThat(run(ALL)).isTrue();
                assertThat(f.packed.damage().inos()).isEmpty();
            }
        });
    }

    @Test
    void largeHolesAreHashedOnlyOnce() throws Exception {
        f.cluster.run(() -> {
            long ino = f.create(bytes(1, SMALL));
            f.truncate(ino, 32 << 20);
            assertThat(f.archive(f.packed)).isZero();
            ArchiveRecord record = f.record(ino, f.packed);
            f.set(ino, f.packed.recordName(), record.withSums("", "").text());
            assertThat(run(ALL)).isTrue();
            assertThat(f.record(ino, f.packed)).isEqualTo(record);

            f.set(
                    ino,
                    f.packed.recordName(),
                    record.withSums(sha256(new byte[1]), "").text());
            f.set(ino, FileFacts.GIVEN_SUM, record.sha256());
            assertThat(run(ALL, false, false).wrongSums()).as("by the record").isOne();
        });
    }

    @Test
    void aFileThatARuleKeepsFromAStoreIsNoFaultThere() throws Exception {
        f.cluster.run(() -> {
            long ino = archived(1, SMALL).getFirst();
            f.release(ino);
            assertThat(f.verify(f.plain, false).unarchived()).isOne();
            f.set(ino, Exclusion.mark(f.packed.id() + 1, false).name(), "");
            assertThat(f.verify(f.plain, false).unarchived())
                    .as("with the mark of another store")
                    .isOne();
            f.set(ino, Exclusion.mark(f.plain.id(), false).name(), "");
            assertThat(f.verify(f.plain, true).summary()).contains("missing 0", "version 0", "by a rule 1");
            assertThat(ArchiveRecord.of(f.facts(ino), f.plain)).isNull();
            Files.delete(object(ino));
            assertThat(f.verify(f.packed, false).damaged()).isOne();
        });
    }

    @Test
    void filesThatARuleKeepsFromAStoreAreCountedAsSuchAndSpendNoBudget() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = List.of(f.create(bytes(1, LARGE)), f.create(bytes(2, LARGE)), f.create(bytes(3, LARGE)));
            assertThat(f.archive(f.plain)).isZero();
            archived(1, SMALL);
            for (long ino : inos) {
                f.set(ino, f.packed.recordName(), null);
                f.set(ino, Exclusion.mark(f.packed.id(), false).name(), "");
            }
            f.release(inos.get(0));
            f.release(inos.get(1));
            assertThat(run(LARGE)).isTrue();
            assertThat(lastRound().copies()).isOne();
            assertThat(f.verify(f.packed, false).summary()).endsWith("present version 0; left out by a rule 3");
        });
    }

    @Test
    void aDamagedNoteBeginsTheRoundAgain() throws Exception {
        f.cluster.run(() -> {
            archived(4, SMALL);
            run(1);
            String text = new String(f.packed.storage().get("verification-state"), US_ASCII);
            f.packed
                    .storage()
                    .put(
                            "verification-state",
                            text.replace("reading ", "reading x").getBytes(US_ASCII));
            run(ALL);
            assertThat(lastRun().copies()).isEqualTo(4);
        });
    }

    @Test
    void aRoundEndsAlthoughTheStoreGrowsFasterThanTheBudget() throws Exception {
        f.cluster.run(() -> {
            archived(3, SMALL);
            for (int day = 0; day < 4; day++) {
                run(SMALL + 1000);
                f.pass(DAY);
                archived(2, SMALL);
            }
            assertThat(lastRound().copies()).isEqualTo(3);
        });
    }

    private String trouble() throws IOException {
        return ArchiveProgress.of(f.packed, f.clock).troubles().getOrDefault(ArchiveTrouble.UNVERIFIED, "");
    }

    @Test
    void aSiteIsWarnedAfterAWeekWithoutARunOrWhenARoundTakesTooLong() throws Exception {
        f.cluster.run(() -> {
            archived(10, SMALL);
            assertThat(trouble()).isEmpty();
            run(ALL);
            f.pass(6 * DAY);
            assertThat(trouble()).isEmpty();
            run(new Verification.Budget(ALL, 10 * DAY, 20 * DAY));
            assertThat(lastRun().copies()).as("no round is due").isZero();
            assertThat(trouble()).isEmpty();
            f.pass(8 * DAY);
            assertThat(trouble()).contains("has not run for");
            f.pass(10 * DAY);
            run(new Verification.Budget(SMALL + 1000, 10 * DAY, 20 * DAY));
            assertThat(trouble()).contains("were not verified for");
            run(new Verification.Budget(ALL, 10 * DAY, 20 * DAY));
            assertThat(trouble()).doesNotContain("verif");
        });
    }

    @Test
    void copiesThatPruneHasMovedCostNoMoreRequests() throws Exception {
        f.cluster.run(() -> {
            List<Long> moved = archived(40, SMALL);
            List<Long> dead = archived(2, SMALL);
            dead.addAll(archived(1, LARGE));
            run(ALL);
            dead.addAll(moved.subList(15, 40));
            for (long ino : dead) {
                f.remove(ino);
            }
            f.publish();
            f.prune();
            assertThat(object(moved.getFirst())).doesNotExist();

            f.storage.inspected.clear();
            assertThat(run(ALL)).isTrue();
            assertThat(lastRound().copies()).isEqualTo(15);
            assertThat(f.storage.inspected).hasSizeLessThan(10);
        });
    }

    @Test
    void aVerificationByHandCountsAsARound() throws Exception {
        f.cluster.run(() -> {
            archived(3, SMALL);
            run(new Verification.Options(false, true, null));
            VerifyState.Round byHand = lastRound();
            assertThat(byHand.copies()).isEqualTo(3);

            f.pass(DAY);
            assertThat(run(new Verification.Budget(1, 30 * DAY, 0))).isTrue();
            assertThat(lastRound()).isEqualTo(byHand);
            assertThat(lastRun().copies()).isZero();
        });
    }
}

package org.scoutfs.archive.verify;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.bytes;
import static org.scoutfs.archive.verify.FixityFixture.sha256;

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
import org.scoutfs.archive.AdjustableClock;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.record.ArchiveRecord;
import org.scoutfs.archive.report.ArchiveTrouble;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.status.ArchiveProgress;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.RewrittenObjectException;
import org.scoutfs.archive.store.VerifyState.Part;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.format.RepairMark;
import org.scoutfs.fs.ReadTimes;
import org.scoutfs.vfs.Vfs;

/** Verification in batches and within a budget, with the real engine. */
@SuppressWarnings("NullAway.Init")
class ScheduledVerificationTest {
    private static final int SMALL = 5000;
    private static final int LARGE = PackWriter.FILE_BYTES + 1;
    private static final long ALL = 1L << 40;
    private static final long DAY = TimeUnit.DAYS.toSeconds(1);

    private final AdjustableClock clock = new AdjustableClock();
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
        return run(new ScheduledVerification.Options(budget, 0, null, false, false));
    }

    private boolean run(ScheduledVerification.Options options) throws Exception {
        return new ScheduledVerification(TestContexts.of(f.volume, f.stores(), clock, f.log), f.storage.open(), options)
                .run();
    }

    private VerifyRound round(Part part) throws IOException {
        return Objects.requireNonNull(
                Objects.requireNonNull(ScheduledVerification.saved(f.packed)).round(part), "no " + part);
    }

    private ReadTimes.Times times(long ino) throws Exception {
        return new ReadTimes(f.packed.storage()).of(f.record(ino, f.packed).location());
    }

    private Path object(long ino) throws Exception {
        return TestStores.path(f.packed, f.record(ino, f.packed).location());
    }

    private Verifier verifyAll(ArchiveStore store, boolean repair) throws Exception {
        Verifier verifier = f.verifier(store, repair);
        verifier.verifyAll();
        verifier.finish();
        return verifier;
    }

    @Test
    void aPackIsReadWithOneRequestAndOnlyADamagedFileAlone() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = archived(50, SMALL);
            assertThat(verifyAll(f.packed, false).summary())
                    .startsWith("verified 50 objects, 250000 bytes; damaged or missing 0");
            assertThat(f.storage.reads).hasSize(1);
            byte[] pack = Files.readAllBytes(object(inos.getFirst()));
            pack[SMALL * 3 / 2]++;
            Files.write(object(inos.getFirst()), pack);
            assertThat(verifyAll(f.packed, false).counts().copies()).isEqualTo(49);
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
            long start = clock.seconds();
            for (int copies : new int[] {4, 4, 2, 1, 4}) {
                assertThat(run(4 * SMALL + 1000)).isTrue();
                assertThat(round(Part.RUN).counts().copies()).isEqualTo(copies);
                clock.pass(DAY);
            }
            assertThat(round(Part.READ).beganSeconds()).isEqualTo(start);
            assertThat(round(Part.READ).counts().bytes()).isEqualTo(10 * SMALL + LARGE);
            List<Long> days = new ArrayList<>();
            for (long ino : inos) {
                days.add((times(ino).readSeconds() - start) / DAY);
            }
            assertThat(days).containsExactly(4L, 4L, 4L, 4L, 1L, 1L, 1L, 1L, 2L, 2L, 3L);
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

            assertThat(f.storage.puts).filteredOn("verification"::equals).hasSize(3);
            assertThat(round(Part.READ).counts().copies()).isEqualTo(4100);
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
            assertThat(round(Part.RUN).counts().copies()).isEqualTo(4);
            assertThat(round(Part.READ).counts().copies()).isEqualTo(4100);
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
            assertThat(round(Part.RUN).counts().damaged()).isEqualTo(23);
            assertThat(round(Part.READ).counts().damaged()).isEqualTo(23);
            assertThat(run(new ScheduledVerification.Options(1, 0, null, false, true)))
                    .isTrue();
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
            assertThat(round(Part.READ).counts().cold()).isEqualTo(6);
            assertThat(f.storage.ordered).isEmpty();
            assertThat(times(inos.getFirst())).isEqualTo(new ReadTimes.Times(0, clock.seconds()));
            byte[] bytes = Files.readAllBytes(object(inos.getLast()));
            bytes[0]++;
            Files.write(object(inos.getLast()), bytes);
            assertThat(run(ALL)).as("only a read tells damage from a rewrite").isTrue();
            assertThat(round(Part.READ).counts().cold()).isEqualTo(5);

            assertThat(run(new ScheduledVerification.Options(ALL, 0, null, true, false)))
                    .isFalse();
            assertThat(f.packed.damage().inos()).containsExactly(inos.getLast());
            assertThat(round(Part.READ).counts().copies()).isEqualTo(5);
            assertThat(times(inos.getFirst()).readSeconds()).isPositive();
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
            f.storage.cold = name -> !f.storage.ordered.contains(name);
            ArchiveStore store = f.storage.open();

            ScheduledVerification compared = new ScheduledVerification(
                    TestContexts.of(f.volume, f.stores(), clock, f.log),
                    store,
                    new ScheduledVerification.Options(ALL, 0, null, false, true));
            assertThat(compared.run()).isTrue();
            assertThat(compared.summary()).contains("damaged or missing 0", "made anew 0", "rewritten, not verified 5");
            assertThat(f.lines.toString()).contains("--restore-cold");
            assertThat(store.damage().inos()).isEmpty();
            assertThat(f.storage.ordered).isEmpty();

            assertThat(run(new ScheduledVerification.Options(ALL, 0, null, true, false)))
                    .isTrue();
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
                verifyAll(f.packed, false);
                assertThat(f.record(ino, f.packed)).isEqualTo(record);
                f.set(ino, f.packed.recordName(), record.withSums("", "").text());
                assertThat(run(ALL)).isTrue();
                assertThat(f.record(ino, f.packed)).isEqualTo(record);

                f.set(ino, FileFacts.GIVEN_SUM, sha256(new byte[1]));
                assertThat(run(ALL)).isTrue();
                assertThat(round(Part.READ).counts().wrongSums()).isOne();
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
            assertThat(run(ALL)).isTrue();
            assertThat(round(Part.READ).counts().wrongSums())
                    .as("by the record")
                    .isOne();
        });
    }

    @Test
    void aFileThatARuleKeepsFromAStoreIsNoFaultThere() throws Exception {
        f.cluster.run(() -> {
            long ino = archived(1, SMALL).getFirst();
            f.release(ino);
            assertThat(verifyAll(f.plain, false).damaged()).isOne();
            f.set(ino, Exclusion.mark(f.packed.id() + 1, false).name(), "");
            assertThat(verifyAll(f.plain, false).damaged())
                    .as("with the mark of another store")
                    .isOne();
            f.set(ino, Exclusion.mark(f.plain.id(), false).name(), "");
            assertThat(verifyAll(f.plain, true).damaged()).isZero();
            assertThat(ArchiveRecord.of(f.facts(ino), f.plain)).isNull();
            Files.delete(object(ino));
            assertThat(verifyAll(f.packed, false).damaged()).isOne();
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
            assertThat(round(Part.READ).counts().copies()).isOne();
            assertThat(verifyAll(f.packed, false).summary()).endsWith("present version 0; left out by a rule 3");
        });
    }

    @Test
    void thePositionEndsWithItsHistoryOrWithItsLine() throws Exception {
        f.cluster.run(() -> {
            archived(4, SMALL);
            run(1);
            f.set(Vfs.ROOT_INO, RepairMark.NAME, "1");
            assertThatThrownBy(() -> run(ALL)).hasMessageContaining("the volume was repaired");
            f.archive(f.packed);
            run(ALL);
            assertThat(round(Part.RUN).counts().copies()).isEqualTo(4);
            run(1);
            String text = new String(f.packed.storage().get("verification"), US_ASCII);
            f.packed
                    .storage()
                    .put("verification", text.replace("reading ", "reading x").getBytes(US_ASCII));
            run(ALL);
            assertThat(round(Part.RUN).counts().copies()).isEqualTo(4);
        });
    }

    private String trouble() throws IOException {
        return ArchiveProgress.of(f.packed, clock).troubles().getOrDefault(ArchiveTrouble.UNVERIFIED, "");
    }

    @Test
    void aSiteWithoutALimitIsWarnedOnlyAfterAYearWithoutARun() throws Exception {
        f.cluster.run(() -> {
            archived(10, SMALL);
            assertThat(trouble()).isEmpty();
            run(ALL);
            clock.pass(8 * DAY);
            assertThat(trouble()).isEmpty();
            run(new ScheduledVerification.Options(ALL, 10 * DAY, 20 * DAY, false, false));
            assertThat(round(Part.RUN).counts().copies()).as("no round is due").isZero();
            assertThat(trouble()).isEmpty();
            clock.pass(8 * DAY);
            assertThat(trouble()).contains("has not run for");
            clock.pass(8 * DAY);
            run(1);
            assertThat(trouble()).contains("were not verified for");
            run(ALL);
            assertThat(trouble()).isEmpty();
            run(new ScheduledVerification.Options(1, 0, 0L, false, false));
            clock.pass(300 * DAY);
            assertThat(trouble()).isEmpty();
            clock.pass(100 * DAY);
            assertThat(trouble()).contains("has not run for 400 days");
        });
    }

    @Test
    void pruneKeepsTheTimesOfMovedCopiesAndRemovesThoseOfDeadOnes() throws Exception {
        f.cluster.run(() -> {
            List<Long> moved = archived(40, SMALL);
            List<Long> dead = archived(2, SMALL);
            dead.addAll(archived(1, LARGE));
            run(ALL);
            dead.addAll(moved.subList(15, 40));
            for (long ino : dead) {
                f.remove(ino);
            }
            f.prune();
            assertThat(object(moved.getFirst())).doesNotExist();
            List<String> lists = new ArrayList<>();
            f.packed.storage().forEach(ReadTimes.PREFIX, list -> lists.add(list.name()));
            assertThat(lists).hasSize(1);
            assertThat(times(moved.getFirst()).readSeconds()).isPositive();
            f.storage.inspected.clear();
            assertThat(run(ALL)).isTrue();
            assertThat(round(Part.READ).counts().copies()).isEqualTo(15);
            assertThat(f.storage.inspected).hasSizeLessThan(10);
        });
    }

    @Test
    void aVerificationByHandCountsAsARoundAndIsOverdueAfterAYear() throws Exception {
        f.cluster.run(() -> {
            archived(3, SMALL);
            verifyAll(f.packed, false);
            VerifyRound byHand = round(Part.READ);
            assertThat(byHand.counts().copies()).isEqualTo(3);
            assertThat(problem(byHand.beganSeconds() + 364 * DAY)).isEmpty();
            assertThat(problem(byHand.beganSeconds() + 366 * DAY)).contains("has not run for");

            // A timer that is enabled later keeps that round, and from then on it must not stop.
            assertThat(run(new ScheduledVerification.Options(1, 0, 100_000 * DAY, false, false)))
                    .isTrue();
            assertThat(round(Part.READ)).isEqualTo(byHand);
            verifyAll(f.packed, false);
            assertThat(problem(clock.seconds() + DAY)).isEmpty();
            assertThat(problem(clock.seconds() + 8 * DAY)).startsWith("it has not run for");
        });
    }

    private String problem(long nowSeconds) throws IOException {
        return Objects.requireNonNull(ScheduledVerification.saved(f.packed)).problem(nowSeconds);
    }
}

package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.PackWriter;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.error.FsException;
import org.scoutfs.format.RepairMark;
import org.scoutfs.vfs.Vfs;

/** The upkeep that an agent does by itself. The test takes its steps, and lets the hours pass in between. */
@SuppressWarnings("NullAway.Init")
class ScheduleTest {
    private static final int SMALL = 5000;
    private static final long HOUR = TimeUnit.HOURS.toSeconds(1);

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
        assertThat(f.archive(f.packed) + f.archive(f.plain)).isZero();
        f.publish();
        return inos;
    }

    private void set(Setting setting, long value) throws FsException {
        ArchiveSettings.change(f.volume, f.clock, settings -> settings.with(setting, value));
    }

    /** Takes a step at the beginning of each hour, and one too early in its middle. */
    private void work(Schedule agent, int hours) throws Exception {
        for (int half = 0; half < 2 * hours; half++) {
            agent.step();
            f.pass(HOUR / 2);
        }
    }

    private long lines(String part) {
        return f.lines.toString().lines().filter(line -> line.contains(part)).count();
    }

    private long runs() {
        return lines(f.packed.location() + ": verified ");
    }

    private long prunes() {
        return lines("pruned " + f.packed.location());
    }

    @Test
    void verifiesAndRepairsEachDayWithinTheBudget() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = archived(9, SMALL);
            set(Setting.VERIFY_BUDGET, 3 * SMALL + 1000);
            f.release(inos.getLast());
            Schedule agent = new Schedule(f.context());

            for (int day = 1; day <= 2; day++) {
                f.storage.readBytes.set(0);
                work(agent, 24);
                assertThat(runs()).isEqualTo(day);
                assertThat(f.storage.readBytes.get()).isBetween(3L * SMALL, 3L * SMALL + 1000);
            }
            CopyLocation last = f.record(inos.getLast(), f.packed).location();
            Path pack = TestStores.path(f.packed, last);
            byte[] bytes = Files.readAllBytes(pack);
            bytes[(int) Objects.requireNonNull(last.in()).offset()] ^= 1;
            Files.write(pack, bytes);
            work(agent, 24);

            assertThat(f.lines.toString()).contains("; made anew\n");
            assertThat(f.record(inos.getLast(), f.packed).location()).isNotEqualTo(last);
            assertThat(f.saved().complete()).isNotNull();
            assertThat(f.packed.damage().inos()).isEmpty();
        });
    }

    @Test
    void beginsARoundOnlyAsOftenAsTheSettingsSayButFindsALossEachDay() throws Exception {
        f.cluster.run(() -> {
            long ino = archived(1, SMALL).getFirst();
            set(Setting.VERIFY_EVERY, 96 * HOUR);
            Schedule agent = new Schedule(f.context());
            work(agent, 24);
            VerifyState.Round first = Objects.requireNonNull(f.saved().complete());
            f.storage.reads.clear();

            work(agent, 24);
            assertThat(f.storage.reads).isEmpty();
            Files.delete(TestStores.path(f.packed, f.record(ino, f.packed).location()));
            work(agent, 48);
            assertThat(TestStores.path(f.packed, f.record(ino, f.packed).location()))
                    .exists();
            assertThat(f.saved().complete()).isEqualTo(first);

            work(agent, 1);
            assertThat(f.saved().complete()).isNotEqualTo(first);
        });
    }

    @Test
    void aLossAmongPresentFilesMakesTheNextRunSearchThePast() throws Exception {
        f.cluster.run(() -> {
            List<Long> inos = archived(2, SMALL);
            Path pack = TestStores.path(
                    f.packed, f.record(inos.getFirst(), f.packed).location());
            f.remove(inos.getLast());
            Schedule agent = new Schedule(f.context());
            work(agent, 24);

            Files.delete(pack);
            work(agent, 48);

            assertThat(f.verify(f.packed, false).damaged()).as("%s", f.lines).isZero();
        });
    }

    @Test
    void prunesEachWeek() throws Exception {
        f.cluster.run(() -> {
            archived(1, SMALL);
            Schedule agent = new Schedule(f.context());
            work(agent, 7 * 24);
            assertThat(prunes()).isZero();
            work(agent, 7 * 24);
            assertThat(prunes()).as("%s", f.lines).isOne();
            work(agent, 1);
            assertThat(prunes()).isEqualTo(2);
            assertThat(ArchiveProgress.of(f.packed, f.clock).troubles()).isEmpty();
        });
    }

    @Test
    void anotherAgentGoesOnFromTheNotesAndACommandCounts() throws Exception {
        f.cluster.run(() -> {
            archived(4, SMALL);
            set(Setting.VERIFY_BUDGET, SMALL + 1000);
            for (int agent = 0; agent < 6; agent++) {
                work(new Schedule(f.context()), 12);
            }
            assertThat(runs()).isEqualTo(3);
            assertThat(Objects.requireNonNull(f.saved().reading()).copies()).isEqualTo(3);

            f.pass(5 * 24 * HOUR);
            f.verify(f.packed, false);
            work(new Schedule(f.context()), 12);
            work(new Schedule(f.context()), 11);
            assertThat(runs()).isEqualTo(3);
            assertThat(prunes()).isOne();
        });
    }

    @Test
    void leavesTheStoresAloneUntilAnAgentHasFollowedARepairOfTheVolume() throws Exception {
        f.cluster.run(() -> {
            archived(1, SMALL);
            f.set(Vfs.ROOT_INO, RepairMark.NAME, "1");
            Schedule agent = new Schedule(f.context());
            work(agent, 2);
            assertThat(runs()).isZero();

            f.archive(f.packed);
            work(agent, 1);
            assertThat(runs()).isOne();
        });
    }

    @Test
    void aBucketCostsLittle() throws Exception {
        f.cluster.run(() -> {
            for (int pack = 0; pack < 5; pack++) {
                archived(20, SMALL);
            }
            archived(5, PackWriter.FILE_BYTES + 1);
            f.storage.writtenSeconds = 1;
            assertThat(Verification.Budget.of(ArchiveSettings.read(f.volume), f.packed))
                    .isEqualTo(new Verification.Budget(1 << 30, 30 * 24 * HOUR, 0));
            Schedule agent = new Schedule(f.context());

            f.storage.requests.clear();
            f.storage.readBytes.set(0);
            work(agent, 24);
            assertThat(f.storage.requests).as("the day of a round").hasSizeLessThan(170);
            assertThat(f.storage.readBytes.get()).isLessThan(100 * SMALL + 5 * PackWriter.FILE_BYTES + 20_000);

            f.storage.requests.clear();
            f.storage.readBytes.set(0);
            work(agent, 24);
            assertThat(runs()).isEqualTo(2);
            assertThat(f.storage.requests)
                    .as("any other day")
                    .hasSizeLessThan(110)
                    .noneMatch(request -> request.startsWith("read "));
        });
    }
}

package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.upkeep.PruneFixture.DAY;
import static org.scoutfs.archive.upkeep.PruneFixture.HOUR;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.common.value.TimeSpan;

/** Which states stay, by their times. */
class RetentionTest {
    private static final long YEAR = 365 * DAY;

    private PruneFixture f;
    private long start;

    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new PruneFixture(dir, 4);
        f.pass(2 * YEAR);
        f.awaitMidnight();
        start = f.agent.clock.seconds();
    }

    private void passUntil(long seconds) throws IOException {
        f.pass(start + seconds - f.agent.clock.seconds());
    }

    /** Publishes states a minute apart, each by a clock with an error. */
    private void publish(long... errors) throws Exception {
        for (long error : errors) {
            f.stateSkew = error;
            f.publish();
            f.pass(59);
        }
    }

    /** Returns the numbers of the states that a prune leaves. The witness has to agree. */
    private List<Integer> left(long keepSeconds, long atSeconds) throws Exception {
        passUntil(atSeconds);
        assertThat(f.prune(0, keepSeconds).problems()).as(f::output).isZero();
        return f.stateNumbers();
    }

    @Test
    void olderStatesAreFurtherApart() throws Exception {
        for (long day : new long[] {0, 40, 49}) {
            for (long minute = 0; minute < 180; minute += 20) {
                passUntil(day * DAY + HOUR + minute * 60);
                f.publish();
            }
        }

        // The times are those at which the states have ended, so the last of each hour or day stays.
        assertThat(left(TimeSpan.FOREVER, 50 * DAY)).containsExactly(8, 11, 14, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26);
    }

    @Test
    void theStateOfEveryMomentWithinTheTimeStays() throws Exception {
        for (long seconds : new long[] {100, 200, 300, 1000}) {
            passUntil(seconds);
            f.publish();
        }

        assertThat(left(751, 1050)).containsExactly(1, 2, 3);
        assertThat(left(750, 1050)).containsExactly(2, 3);
        assertThat(left(0, YEAR)).containsExactly(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClockThatWasBehindMakesNoStateOld(boolean fromTheStart) throws Exception {
        publish(fromTheStart ? -YEAR : 0, -YEAR, -YEAR, fromTheStart ? -YEAR : 0);

        assertThat(left(DAY, 600)).hasSize(4);
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, -YEAR})
    void statesWithAWrongTimeAreAsYoungAsTheNextPlausibleOne(long error) throws Exception {
        publish(0, error, error, 0, 0);

        assertThat(left(421, 600)).hasSize(5);
        assertThat(left(420, 600)).containsExactly(3, 4);
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR, -YEAR})
    void statesWithAWrongTimeAreNotThinnedOutWhenThatHasPassed(long error) throws Exception {
        publish(0, error, error, 0, 0);

        assertThat(left(3 * YEAR, 2 * YEAR)).containsExactly(0, 1, 2, 4);
    }

    @Test
    void aLatestStateFromTheFutureEndsNoOther() throws Exception {
        publish(0, YEAR);

        assertThat(left(0, 600)).hasSize(2);
    }

    @Test
    void theLastStateOfAnEarlierHistoryIsNotThinnedOut() throws Exception {
        f.archive();
        publish(0, 0);
        f.goBack();
        publish(0, 0);

        assertThat(left(YEAR, 3 * DAY)).containsExactly(1, 1);
        assertThat(left(DAY, 3 * DAY)).containsExactly(1);
    }

    /** The store is a directory of the same host, so both clocks are wrong. */
    @Test
    void aHistoryThatBeginsWithAClockThatIsBehindEndsNoEarlierOneTooSoon() throws Exception {
        long ino = f.archived(100);
        publish(0);
        f.pass(-YEAR);
        f.volume.unlink(ino);
        f.goBack();
        publish(0);
        passUntil(HOUR);
        publish(0);

        assertThat(left(90 * DAY, 2 * HOUR)).containsExactly(0, 0, 1);
        assertThat(left(90 * DAY, 91 * DAY)).containsExactly(1);
    }

    @Test
    void aClosedHistoryWithoutAPlausibleTimeExpires() throws Exception {
        publish(0);
        f.goBack();
        publish(YEAR, YEAR);
        f.goBack();
        publish(0, 0);

        assertThat(left(DAY, 2 * DAY)).containsExactly(1);
    }
}

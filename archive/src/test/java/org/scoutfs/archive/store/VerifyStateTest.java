package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;

/** A site whose rounds take 355 days, with a limit of a year. Each day reads one byte. */
class VerifyStateTest {
    private static final long DAY = 86_400;
    private static final long ROUND = 355;

    private static VerifyState secondRound(long day, long bytes) {
        return new VerifyState(
                0,
                new VerifyState.Round(day * DAY),
                0,
                new VerifyState.Round(ROUND * DAY, bytes, bytes, 0, 0),
                "present packs/1 0",
                new VerifyState.Round(0, ROUND, ROUND, 0, 0),
                new VerifyState.Pace(1, 365 * DAY, ROUND));
    }

    @Test
    void theAgeIsThatOfTheCopyWhichIsNext() {
        for (long day = ROUND; day < 2 * ROUND; day++) {
            assertThat(secondRound(day, day - ROUND).problem(day * DAY))
                    .as("day %d", day)
                    .isEmpty();
        }
        assertThat(secondRound(ROUND + 100, 50).problem((ROUND + 100) * DAY))
                .startsWith("some copies were not verified for ");
    }

    private static VerifyState firstRun(long budgetBytes) {
        VerifyState.Round run = new VerifyState.Round(DAY);
        return new VerifyState(
                DAY, run, DAY, run, "present ", null, new VerifyState.Pace(budgetBytes, 365 * DAY, 730L << 30));
    }

    @Test
    void aBudgetThatCannotMeetTheLimitShowsAfterTheFirstRun() {
        assertThat(firstRun(2L << 30).problem(DAY)).isEmpty();
        assertThat(firstRun(1L << 30).problem(DAY)).contains("takes 730 days", "raise the budget to at least 2");
    }

    @Test
    void runsThatNeverEndShow() {
        assertThat(VerifyState.begunAt(DAY).problem(8 * DAY)).isEmpty();
        assertThat(VerifyState.begunAt(DAY).problem(9 * DAY)).startsWith("verification has not run for");
    }

    @Test
    void readsBack(@TempDir Path directory) throws IOException {
        Files.createDirectory(directory.resolve("tmp"));
        ObjectStorage storage = new DirectoryStorage(directory, 1);
        for (VerifyState state : List.of(VerifyState.begunAt(1), firstRun(5), secondRound(400, 7))) {
            state.write(storage);
            assertThat(VerifyState.read(storage)).isEqualTo(state);
        }
    }
}

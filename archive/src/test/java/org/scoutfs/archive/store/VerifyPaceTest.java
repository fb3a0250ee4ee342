package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.storage.DirectoryStorage;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.store.VerifyState.Part;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;

/** A site whose rounds take 355 days, with a limit of a year. Each day reads the files of one seq. */
class VerifyPaceTest {
    private static final long DAY = 86_400;
    private static final long ROUND = 355;

    private static VerifyRound round(long beganDay, long seq, long bytes) {
        return new VerifyRound(beganDay * DAY, ROUND, new SeqEntry(seq, 0), new Counts(1, bytes, 0, 0, 0));
    }

    private static VerifyState secondRound(long day, long seq) {
        VerifyPace pace = VerifyPace.NONE;
        for (long first = 0; first < ROUND; first++) {
            pace = pace.withStep(new VerifyPace.Step(first, first * DAY));
        }
        return new VerifyState(
                "",
                365 * DAY,
                0,
                day * DAY,
                Map.of(Part.READ, round(0, ROUND, 0), Part.READING, round(ROUND, seq, 0)),
                pace.afterRound());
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

    @Test
    void aBudgetThatCannotMeetTheLimitShowsAfterTheFirstRun(@TempDir Path directory) throws IOException {
        VerifyState state = new VerifyState("h", 365 * DAY, DAY, DAY, Map.of(Part.SEARCHED, round(1, 0, 730L << 30)));
        assertThat(state.with(VerifyPace.NONE.withBudget(2L << 30, DAY)).problem(DAY))
                .isEmpty();
        assertThat(state.with(VerifyPace.NONE.withBudget(1L << 30, DAY / 2)).problem(DAY))
                .isEmpty();
        Files.createDirectory(directory.resolve("tmp"));
        ObjectStorage storage = new DirectoryStorage(directory, 1);
        VerifyState slow = state.with(VerifyPace.NONE.withBudget(1L << 30, DAY).withStep(new VerifyPace.Step(4, 5)));
        slow.write(storage);
        assertThat(VerifyState.read(storage)).isEqualTo(slow);
        assertThat(slow.problem(DAY)).contains("takes 730 runs", "raise --budget to at least 2");
    }

    @Test
    void aSearchThatNeverEndsShows() {
        VerifyState state = new VerifyState("", 365 * DAY, DAY, 9 * DAY, Map.of(Part.SEARCH, round(1, 0, 0)));
        assertThat(state.problem(9 * DAY)).startsWith("the search for missing objects has not got to its end");
    }
}

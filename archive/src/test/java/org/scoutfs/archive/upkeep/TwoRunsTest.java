package org.scoutfs.archive.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.upkeep.PruneFixture.DAY;
import static org.scoutfs.archive.upkeep.PruneFixture.HOUR;
import static org.scoutfs.archive.upkeep.PruneFixture.LARGE;
import static org.scoutfs.archive.upkeep.PruneFixture.WAIT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.catalog.Segment;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.PruneState;

/** One prune condemns, and one three days later deletes what is still spare. */
class TwoRunsTest {
    private static final long YEAR = 365 * DAY;

    private PruneFixture f;
    private long ino;
    private FakeVolume.Inode removed;

    /** The first state, its segment, and the copy of its file. */
    private List<String> spare;

    @BeforeEach
    void make(@TempDir Path dir) throws Exception {
        f = new PruneFixture(dir, 4);
        f.archived(100);
        ino = f.archived(LARGE);
        f.publish();
        spare = List.of(
                f.names(CatalogState.FOLDER).getFirst(),
                f.names(Segment.FOLDER).getFirst(),
                f.place(ino).object());
        removed = f.volume.inode(ino);
        f.volume.unlink(ino);
        f.publish(f.read(), null);
        f.keepPast(DAY);
        f.pass(2 * DAY);
    }

    private void assertOnlyCondemns() throws Exception {
        Prune.Result result = f.usual();
        assertThat(result.problems()).as(f::output).isZero();
        assertThat(result.condemned().copies()).isOne();
        assertThat(f.names("")).containsAll(spare);
    }

    private void assertDeletes() throws Exception {
        assertThat(f.usual().problems()).as(f::output).isZero();
        assertThat(f.names("")).doesNotContainAnyElementsOf(spare);
        f.assertNothingIsLost();
    }

    private void assertWaitBeginsAgain() throws Exception {
        assertOnlyCondemns();
        f.pass(WAIT - 1);
        assertOnlyCondemns();
        f.pass(1);
        assertDeletes();
    }

    @Test
    void theFirstRunDeletesNothingAndListsWhatIsSpare() throws Exception {
        List<String> before = f.names("");

        Prune.Result result = f.usual();

        assertThat(f.names("")).containsAll(before);
        assertThat(Files.readAllLines(f.path(Condemned.NAME)))
                .map(line -> line.split(" ", 2)[0])
                .containsExactlyInAnyOrderElementsOf(spare);
        assertThat(result.summary(false))
                .startsWith("removed 0 objects, 0 bytes; kept 1; condemned 1 state and 1 object");
        assertThat(result.condemned().dueSeconds()).isEqualTo(f.agent.clock.seconds() + WAIT);
        assertThat(PruneState.read(f.storage).condemned()).isEqualTo(result.condemned());
        assertThat(f.verify(false).damaged()).isZero();
    }

    @Test
    void aRunAfterThreeDaysDeletesAndEndsTheList() throws Exception {
        assertWaitBeginsAgain();

        assertThat(f.names("")).doesNotContain(Condemned.NAME);
        assertThat(PruneState.read(f.storage).condemned().isEmpty()).isTrue();
        assertThat(f.verify(false).damaged()).isZero();
    }

    @Test
    void whatHasBecomeSpareSinceHasItsOwnWait() throws Exception {
        f.usual();
        long other = f.archived(200);
        CopyLocation copy = f.place(other);
        f.volume.unlink(other);
        f.pass(WAIT);

        assertDeletes();

        assertThat(f.contents(copy)).hasSize(200);
    }

    @Test
    void aDryRunBeginsNoWaitAndAnnouncesBothRuns() throws Exception {
        Prune.Result announced = f.run(Prune.Options.USUAL.asDryRun());
        assertThat(announced.summary(true)).contains("would condemn 1 state and 1 object");
        f.pass(WAIT);
        assertOnlyCondemns();
        f.pass(WAIT);

        announced = f.run(Prune.Options.USUAL.asDryRun());

        assertThat(f.names("")).containsAll(spare);
        assertThat(f.usual()).isEqualTo(announced);
    }

    @Test
    void nowDeletesAtOnceButNothingThatIsKept() throws Exception {
        f.keepPast(3 * DAY);
        f.run(TestUpkeep.now());
        assertThat(f.names("")).containsAll(spare);
        f.keepPast(DAY);

        assertThat(f.run(TestUpkeep.now()).condemned().isEmpty()).isTrue();

        assertThat(f.names("")).doesNotContainAnyElementsOf(spare);
    }

    @Test
    void aLongerKeepPastSavesWhatWasCondemnedWhichThenBeginsAgain() throws Exception {
        f.usual();
        f.pass(WAIT);
        f.keepPast(YEAR);

        assertThat(f.usual().condemned().isEmpty()).isTrue();
        f.assertNothingIsLost();

        f.keepPast(DAY);
        assertWaitBeginsAgain();
    }

    @Test
    void aCopyThatAFileHasComeToWantStays() throws Exception {
        f.usual();
        f.volume.inodes.put(ino, removed);
        f.pass(WAIT);

        Prune.Result result = f.usual();

        assertThat(result.states()).isOne();
        assertThat(result.problems()).isZero();
        f.assertNothingIsLost();
    }

    @ParameterizedTest
    @ValueSource(strings = {"lost", "emptied", "cut", "earlier time", "no text"})
    void aListThatIsLostOrDamagedOnlyDelays(String how) throws Exception {
        f.usual();
        Path list = f.path(Condemned.NAME);
        String text = Files.readString(list);
        switch (how) {
            case "lost" -> Files.delete(list);
            case "emptied" -> Files.writeString(list, "");
            case "cut" -> Files.writeString(list, text.substring(0, text.length() - 3) + "\n");
            case "earlier time" -> Files.writeString(list, text.replace(" 1", " 0"));
            default -> Files.write(list, AgentFixture.bytes(1, 5000));
        }
        f.pass(HOUR);

        assertWaitBeginsAgain();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListFromBeforeSomethingWasNeededOnlyDelays(boolean wasNotReplaced) throws Exception {
        f.usual();
        byte[] stale = f.storage.get(Condemned.NAME);
        f.pass(WAIT);
        f.keepPast(YEAR);
        f.storage.before = (method, name) -> {
            if (wasNotReplaced && method.equals("delete") && name.equals(Condemned.NAME)) {
                throw new IOException("timed out");
            }
        };
        f.usual();
        f.storage.before = (_, _) -> {};
        f.storage.put(Condemned.NAME, stale);
        f.keepPast(DAY);

        assertWaitBeginsAgain();
    }

    @Test
    void aListThatExceedsTheMemoryIsReadBack() throws Exception {
        HistoryId history = new HistoryId(1, 0);
        String prefix = "packs/" + "0".repeat(100);
        try (Condemned first = new Condemned(f.volume, f.store, history, 0)) {
            for (int i = 0; i < 120_000; i++) {
                first.add(prefix + i, 0, 1, 0);
            }
            first.write();
        }

        try (Condemned second = new Condemned(f.volume, f.store, history, WAIT)) {
            second.read();
            for (int i = 0; i < 240_000; i += 997) {
                assertThat(second.isDue(prefix + i)).isEqualTo(i < 120_000);
            }
        }
    }

    @Test
    void aListFromBeforeTheVolumeWentBackDoesNotCount() throws Exception {
        f.usual();
        f.pass(WAIT);
        f.goBack();
        f.publish();

        assertWaitBeginsAgain();
    }

    @Test
    void aHostWhoseClockJumpsAheadShortensNoWait() throws Exception {
        f.usual();
        f.agent.clock.skew(YEAR);

        assertWaitBeginsAgain();
    }

    @Test
    void oneRunWhileAllClocksAreAheadLosesNothing() throws Exception {
        f.keepPast(90 * DAY);
        f.usual();
        f.pass(YEAR);
        assertOnlyCondemns();
        f.pass(WAIT - YEAR);

        assertThat(f.usual().condemned().isEmpty()).isTrue();

        assertThat(f.names("")).containsAll(spare);
    }

    @Test
    void aListFromTheFutureDelaysByNoMoreThanTheWait() throws Exception {
        f.pass(YEAR);
        f.usual();
        f.pass(-YEAR);

        assertWaitBeginsAgain();
    }

    @Test
    void anObjectThatCannotBeDeletedStaysCondemned() throws Exception {
        f.usual();
        f.pass(WAIT);
        f.storage.before = (method, name) -> {
            if (method.equals("delete") && name.equals(spare.getLast())) {
                throw new IOException("it is locked");
            }
        };

        Prune.Result result = f.usual();

        assertThat(result.problems()).isOne();
        assertThat(result.condemned().copies()).isOne();
        f.storage.before = (_, _) -> {};
        f.pass(WAIT);
        assertDeletes();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShrunkPackWaitsAndStaysIfTheNewOneDecays(boolean decays) throws Exception {
        List<Long> inos = f.archived(20, 1000);
        String pack = f.place(inos.getFirst()).object();
        inos.subList(4, 20).forEach(f.volume::unlink);
        f.pass(2 * DAY);
        assertThat(f.usual().moved()).isEqualTo(4);
        assertThat(f.path(pack)).exists();
        if (decays) {
            f.flipByte(f.names("packs/").getLast(), 0);
        }
        f.pass(WAIT);

        Prune.Result result = f.usual();

        assertThat(result.moved()).isZero();
        assertThat(result.problems()).isEqualTo(decays ? 1 : 0);
        assertThat(Files.exists(f.path(pack))).isEqualTo(decays);
        f.assertNothingIsLost();
    }
}

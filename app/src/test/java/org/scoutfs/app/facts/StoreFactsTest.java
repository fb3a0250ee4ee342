package org.scoutfs.app.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskOnly;
import org.scoutfs.archive.store.AgentStatus;

class StoreFactsTest {
    private static String text(long files, boolean more) {
        return text(
                TestStatus.progress(0, 1, ArchiveProgress.Agent.RUNNING, Map.of(), AgentStatus.Rates.NONE, null),
                new ArchiveBacklog(1, files, 10 * files, DiskOnly.NONE, 100, more, false));
    }

    private static String text(ArchiveProgress progress, ArchiveBacklog backlog) {
        return switch (new StoreFacts("store", progress, backlog, null).backlogText()) {
            case Fact.Known<String>(String text) -> text;
            case Fact.Unknown<String>(Unanswered why) -> "unknown: " + why.text();
        };
    }

    @Test
    void backlogThatWasNotCountedToItsEndIsNotShownAsExact() {
        assertThat(text(5, false)).isEqualTo("5 files, 50 B");
        assertThat(text(100_000, true)).isEqualTo("at least 100000 files, 977 KiB");
    }

    @Test
    void emptyFilesAtTheHeadOfALongBacklogDoNotHideIt() {
        assertThat(text(0, false)).isEqualTo("nothing");
        assertThat(text(0, true)).isEqualTo("unknown: the agent has yet to check many changed files");
    }

    @Test
    void aStoreWithDamageOrOfWhichNothingIsKnownIsNotCalledWhole() {
        ArchiveBacklog none = new ArchiveBacklog(1, 0, 0, DiskOnly.of(0), 0, false, false);
        ArchiveProgress damaged = TestStatus.progress(
                0,
                1,
                ArchiveProgress.Agent.RUNNING,
                Map.of(ArchiveTrouble.DAMAGED, "/a"),
                AgentStatus.Rates.NONE,
                null);
        assertThat(text(damaged, none)).contains("not known to be whole");
        assertThat(new StoreFacts("store", null, none, null).backlogText().orNull())
                .isNull();
    }

    @Test
    void aStoreThatLacksReleasedFilesIsAProblem() {
        StoreFacts filling = new StoreFacts(
                "/mnt/new",
                TestStatus.progress(0, 1, ArchiveProgress.Agent.RUNNING, Map.of(), AgentStatus.Rates.NONE, null),
                new ArchiveBacklog(1, 1, 10, DiskOnly.NONE, 100, false, true),
                null);
        assertThat(Problem.of(List.of(), List.of(filling), 160))
                .extracting(Problem::alert)
                .containsExactly("ScoutfsArchiveStoreFilling");
    }

    @Test
    void aStoreNamesItsVolumeAlsoInAdvice() {
        StoreFacts damaged = new StoreFacts(
                "/mnt/cold",
                TestStatus.progress(
                        0,
                        1,
                        ArchiveProgress.Agent.RUNNING,
                        Map.of(ArchiveTrouble.DAMAGED, "/a"),
                        AgentStatus.Rates.NONE,
                        null),
                null,
                null);

        assertThat(Problem.of(List.of(), List.of(TestFacts.listed(damaged)), 160)
                        .getFirst()
                        .advice())
                .contains("'scoutfs archive verify -p /mnt/a ");
    }
}

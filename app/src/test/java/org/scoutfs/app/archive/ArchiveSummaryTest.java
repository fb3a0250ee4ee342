package org.scoutfs.app.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.scoutfs.app.facts.ArchiveFigures;
import org.scoutfs.app.facts.Problem;
import org.scoutfs.app.facts.StoreFacts;
import org.scoutfs.app.facts.TestFacts;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskOnly;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.archive.agent.Rates;
import org.scoutfs.archive.store.PruneState;

class ArchiveSummaryTest {
    private static final long NOW = 1_800_000_000;
    private static final DiskState DISK = new DiskState(7, 5L << 30, null, null, new TreeSet<>());
    private static final RecallStatus NOBODY = new RecallStatus(0, List.of(), List.of());

    private static StoreFacts facts(String place, Map<ArchiveTrouble, String> troubles, long files, boolean more) {
        return new StoreFacts(
                place,
                new ArchiveProgress(
                        0,
                        7,
                        ArchiveProgress.Agent.RUNNING,
                        troubles,
                        null,
                        null,
                        PruneState.NONE,
                        null,
                        Rates.NONE,
                        null),
                new ArchiveBacklog(7, files, files << 20, DiskOnly.NONE, files == 0 ? 0 : NOW - 300, more, false),
                DISK);
    }

    private static String text(RecallStatus recalls, StoreFacts... stores) {
        List<StoreFacts> all = List.of(stores);
        return new ArchiveSummary(
                        TestFacts.tables(NOW, stores),
                        new ArchiveFigures(DISK, all),
                        42,
                        recalls,
                        List.of(),
                        Problem.of(List.of(), all, NOW))
                .text();
    }

    @Test
    void showsSizesAndTimesAsPeopleReadThem() {
        assertThat(text(NOBODY, facts("/near", Map.of(), 0, false), facts("/far", Map.of(), 2048, false)))
                .startsWith("STORE  STATE  NOT ARCHIVED ")
                .containsPattern("nothing .* /near\n.* 2048 files, 2.0 GiB .* /far\n")
                .contains("/far: the oldest file that it lacks was changed 5 minutes ago\n")
                .endsWith("""
                    space     the data device is 42 % full
                    contents  about 0 B on disk only, about 5.0 GiB archived; what is offline is not counted
                    rates     archiving 0 B/s, staging 0 B/s
                    waiting   no program of this host waits for a file
                    """);
    }

    @Test
    void saysNothingIsMissingOnlyIfThatIsKnown() {
        String text = text(
                NOBODY,
                facts("/unchecked", Map.of(), 0, true),
                facts("/damaged", Map.of(ArchiveTrouble.DAMAGED, "/a\nb"), 0, false),
                TestFacts.failed("/down", new IOException("gone")));
        assertThat(text.lines().skip(1).limit(3)).allMatch(row -> row.matches("- +- +not known .*"));
        assertThat(text).contains("/a\\x0ab", "/down: ");
    }

    @Test
    void fitsOnAScreenHoweverManyWait() {
        List<String> many = Collections.nCopies(100, "root, 5 files");
        String text = text(
                new RecallStatus(100, many, many),
                facts("/near", Map.of(), 9, false),
                facts("/far", Map.of(), 9, false));
        assertThat(text.lines()).hasSizeLessThan(24).allMatch(line -> line.length() <= 100);
        assertThat(text).contains("--lines");
    }
}

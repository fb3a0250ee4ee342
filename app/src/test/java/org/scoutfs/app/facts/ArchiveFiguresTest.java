package org.scoutfs.app.facts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskOnly;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.archive.rules.ContentSums;
import org.scoutfs.archive.store.AgentStatus;

class ArchiveFiguresTest {
    private static final long MIB = 1 << 20;
    private static final DiskState DISK =
            new DiskState(1, 100 * MIB, new ContentSums(500 * MIB, 5 * MIB), null, new TreeSet<>());

    private static StoreFacts store(long bytes, long diskOnly, boolean more, long rate) {
        return store(new ArchiveBacklog(1, 9, bytes, DiskOnly.of(diskOnly), 1, more, false), rate);
    }

    private static StoreFacts store(ArchiveBacklog backlog, long rate) {
        ArchiveProgress progress = TestStatus.progress(
                1, 1, ArchiveProgress.Agent.RUNNING, Map.of(), new AgentStatus.Rates(rate, 3 * MIB, 0, 0), null);
        return new StoreFacts("store", progress, backlog, DISK);
    }

    private static ArchiveFigures of(StoreFacts... stores) {
        return ArchiveFigures.of(List.of(stores)).getFirst();
    }

    @Test
    void whatOneStoreHasIsArchivedAndTheSlowestStoreDecidesTheTime() {
        StoreFacts retiring = store(new ArchiveBacklog(1, 0, 0, null, 0, false, false), 0);
        StoreFacts added = store(600 * MIB, 20 * MIB, false, MIB);
        ArchiveFigures figures = of(retiring, added, store(20 * MIB, 20 * MIB, false, 10 * MIB));

        assertThat(figures.contentsText()).isEqualTo("25 MiB on disk only, 75 MiB archived, 500 MiB offline");
        assertThat(figures.flowText())
                .isEqualTo("archiving 10 MiB/s, staging 3.0 MiB/s; the backlog takes about 10 minutes");
        assertThat(figures.numbers()).containsEntry("archived_bytes", 75 * MIB).containsEntry("backlog_seconds", 600L);
    }

    @Test
    void aBacklogThatWasNotCountedToItsEndGivesLimits() {
        ArchiveFigures figures = of(store(20 * MIB, 20 * MIB, true, MIB));

        assertThat(figures.contentsText()).startsWith("at least 25 MiB on disk only, at most 75 MiB archived");
        assertThat(figures.flowText()).endsWith("takes at least 20 seconds");
    }

    @Test
    void figuresFromASampleSaySo() {
        ArchiveFigures figures =
                of(store(new ArchiveBacklog(1, 5000, 20 * MIB, DiskOnly.of(20 * MIB), 1, false, false), MIB));

        assertThat(figures.contentsText()).startsWith("about 25 MiB on disk only, about 75 MiB archived");
    }

    @Test
    void whatIsNotKnownIsNotShownAsZero() {
        DiskState uncounted = new DiskState(1, 100 * MIB, null, null, new TreeSet<>());
        ArchiveFigures figures = of(new StoreFacts("store", null, null, uncounted));

        assertThat(figures.contentsText()).isEqualTo("100 MiB on disk; what is offline is not counted");
        assertThat(figures.numbers())
                .doesNotContainKeys("disk_only_bytes", "archived_bytes", "offline_bytes", "backlog_seconds");
        assertThat(of(store(MIB, MIB, false, 0)).backlogSeconds()).isNull();
    }

    @Test
    void aFewSmallCopiesGiveNoEstimateForLargeFiles() {
        assertThat(of(store(600 * MIB, 0, false, 1)).flowText()).doesNotContain("backlog");
    }

    @Test
    void nothingIsArchivedWithoutAnAgent() {
        ArchiveProgress last = TestStatus.progress(
                1, 1, ArchiveProgress.Agent.MISSING, Map.of(), new AgentStatus.Rates(MIB, MIB, 0, 0), null);
        assertThat(of(new StoreFacts("store", last, null, DISK)).numbers())
                .containsEntry("archiving_bytes_per_second", 0L)
                .containsEntry("staging_bytes_per_second", MIB);
    }
}

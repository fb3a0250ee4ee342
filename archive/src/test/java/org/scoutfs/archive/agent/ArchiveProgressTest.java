package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.TestStatus.report;
import static org.scoutfs.archive.TestStatus.trouble;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.agent.ArchiveProgress.Agent;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.UnreadMedium;
import org.scoutfs.archive.store.VerifyState;
import org.scoutfs.libc.NameText;

/** Others see whether somebody archives, and do not disturb him. */
class ArchiveProgressTest {
    private static final long FSID = 7;

    @TempDir
    private Path dir;

    private Agent agent() throws IOException {
        return ArchiveProgress.of(dir.toString()).agent();
    }

    @Test
    void agentIsMissedUnlessItWasToEnd() throws Exception {
        TestStores.createVersion1(dir, 1, FSID);
        assertThat(ArchiveProgress.of(dir.toString()))
                .usingRecursiveComparison()
                .ignoringFields("store", "space", "reports", "trend")
                .isEqualTo(TestStatus.progress(0, FSID, Agent.MISSING, Map.of(), AgentStatus.Rates.NONE, null));
        assertThat(ArchiveProgress.of(dir.toString()).space())
                .extracting(ArchiveStore.Space::sizeBytes)
                .isEqualTo(Files.getFileStore(dir).getTotalSpace());

        ArchiveStore store = ArchiveStore.open(dir, 1);
        try (ObjectStorage.Held _ = store.tryLock()) {
            assertThat(agent()).isEqualTo(Agent.RUNNING);
        }
        assertThat(agent()).isEqualTo(Agent.MISSING);

        store.statuses().save("f.1.r.1", report(100, true, true));
        store.statuses().save("f.1.r.2", report(300, false, false));
        assertThat(agent()).isEqualTo(Agent.DONE);
        store.statuses().save("f.1.r.3", report(200, true, false));
        assertThat(agent()).isEqualTo(Agent.MISSING);
    }

    @Test
    void whatKeepsAgentsFromTheirWorkIsTold() throws Exception {
        TestStores.createVersion1(dir, 1, FSID);
        ArchiveStore store = ArchiveStore.open(dir, 1);
        long now = System.currentTimeMillis() / 1000;
        store.statuses()
                .save("f.1.r.1", report(100, false, false, trouble(ArchiveTrouble.LOST, "of an agent that has died")));
        assertThat(ArchiveProgress.of(dir.toString()).troubles()).isEmpty();

        store.statuses()
                .save("f.1.r.2", report(now, false, false, trouble(ArchiveTrouble.STORE, "No space left on device")));
        store.statuses()
                .save("f.1.r.3", report(100, false, true, trouble(ArchiveTrouble.ARCHIVING, "/a: no permission")));
        assertThat(ArchiveProgress.of(dir.toString()).troubles())
                .containsExactly(
                        Map.entry(ArchiveTrouble.STORE, "No space left on device"),
                        Map.entry(ArchiveTrouble.ARCHIVING, "/a: no permission"));
    }

    @Test
    void upkeepThatNeverBeginsIsOverdueButNotAtOnce() throws Exception {
        ArchiveStore store = storeOfAge(6);
        assertThat(troubles()).isEmpty();

        VerifyState.begunAt(daysAgo(8)).write(store.storage());
        assertThat(troubles()).containsOnlyKeys(ArchiveTrouble.UNVERIFIED);

        VerifyState.begunAt(daysAgo(16)).write(store.storage());
        assertThat(troubles()).containsOnlyKeys(ArchiveTrouble.UNVERIFIED, ArchiveTrouble.UNPRUNED);
    }

    @Test
    void aPruneThatKeepsFailingIsOverdueWithItsReason() throws Exception {
        ArchiveStore store = storeOfAge(100);
        PruneState.Condemned nothing = PruneState.Condemned.NOTHING;

        new PruneState(daysAgo(0), daysAgo(8), "a store is away", nothing).write(store.storage());
        assertThat(troubles()).doesNotContainKey(ArchiveTrouble.UNPRUNED);

        new PruneState(daysAgo(0), daysAgo(16), "a store is away", nothing).write(store.storage());
        assertThat(troubles().get(ArchiveTrouble.UNPRUNED)).contains("a store is away");
    }

    private ArchiveStore storeOfAge(long days) throws IOException {
        new NewStore(1, FSID, false).create(new DirectoryStorage(dir, 1));
        ArchiveStore store = ArchiveStore.open(dir, 1);
        VerifyState.begunAt(daysAgo(days)).write(store.storage());
        return store;
    }

    private static long daysAgo(long days) {
        return Instant.now().minus(Duration.ofDays(days)).getEpochSecond();
    }

    private Map<ArchiveTrouble, String> troubles() throws IOException {
        return ArchiveProgress.of(dir.toString()).troubles();
    }

    @Test
    void theRatesOfAgentsThatHaveJustReportedAreAddedUp() {
        List<AgentStatuses.Status> all = Stream.of(
                        report(1000, false, false),
                        report(990, false, false),
                        report(900, false, false),
                        report(1000, false, true))
                .map(report -> new AgentStatuses.Status(
                        "agent", report.with(report.seconds(), new AgentStatus.Rates(5, 7, 0, 0)), 0))
                .toList();

        assertThat(ArchiveProgress.Reports.of(all, 1000).rate(AgentStatus.Rates::archiving))
                .isEqualTo(10);
        assertThat(ArchiveProgress.Reports.of(all, 1000).rate(AgentStatus.Rates::staging))
                .isEqualTo(14);
    }

    @Test
    void aReportIsReadAsItWasWritten() throws Exception {
        ArchiveStore store = storeOfAge(0);
        String odd = NameText.decode(new byte[] {'"', '\n', (byte) 0xff});
        AgentStatus report = new AgentStatus(
                1,
                new AgentStatus.Origin("host", 2),
                true,
                true,
                new AgentStatus.Rates(3, 4, 5, 6),
                new AgentStatus.Cold(7, 8, 9),
                new AgentStatus.Duties(
                        true,
                        new AgentStatus.Catalog("state", 10, 11, "progress", "remark"),
                        new AgentStatus.Drives("{}", new UnreadMedium("A1", 12))),
                Map.of("files", 13L),
                List.of(trouble(ArchiveTrouble.LOST, odd)),
                List.of("/cold"));

        store.statuses().save("agent", report);

        assertThat(store.statuses().reports()).containsExactly(report);
    }

    @Test
    void aReportThatCannotBeReadIsUnknown() throws Exception {
        ArchiveStore store = storeOfAge(0);
        store.statuses().save("earlier", report(100, true, true));
        String sound = Files.readString(dir.resolve("status/earlier"));
        for (String text : List.of(
                "",
                "null",
                "{}",
                "[]",
                "time 1\nonce true\n",
                sound.substring(0, 50),
                sound.replace("\"troubles\":[]", "\"troubles\":[{}]"))) {
            Files.writeString(dir.resolve("status/later"), text);

            assertThat(ArchiveProgress.of(dir.toString()).reports().unreadable())
                    .as(text)
                    .containsExactly("later");
            assertThat(agent()).isEqualTo(Agent.MISSING);
        }
    }

    @Test
    void emptyPlaceIsNoStore() {
        assertThatThrownBy(this::agent).isInstanceOf(IOException.class).hasMessageContaining("not an archive store");
    }

    @Test
    void objectsThatComeFromColdStorageAreCounted() throws Exception {
        TestStores.createVersion1(dir, 1, FSID);
        ArchiveStore store = ArchiveStore.open(dir, 1);
        assertThat(ArchiveProgress.of(dir.toString()).reports().cold().objects())
                .isZero();
        long now = System.currentTimeMillis() / 1000;
        store.statuses()
                .save("f.1.r.1", report(now, false, false, new AgentStatus.Cold(2, 500, 900), AgentStatus.Duties.NONE));
        store.statuses()
                .save("f.1.r.2", report(now, false, false, new AgentStatus.Cold(1, 400, 800), AgentStatus.Duties.NONE));
        store.statuses()
                .save("f.1.r.3", report(100, false, false, new AgentStatus.Cold(7, 1, 9000), AgentStatus.Duties.NONE));
        assertThat(ArchiveProgress.of(dir.toString()).reports().cold()).isEqualTo(new AgentStatus.Cold(3, 400, 900));
    }
}

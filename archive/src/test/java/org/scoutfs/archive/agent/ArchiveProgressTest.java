package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.agent.ArchiveProgress.Agent;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.NewStore;
import org.scoutfs.archive.store.PruneState;
import org.scoutfs.archive.store.VerifyState;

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
                .ignoringFields("store", "space")
                .isEqualTo(new ArchiveProgress(
                        0, FSID, Agent.MISSING, Map.of(), null, null, PruneState.NONE, null, Rates.NONE, null));
        assertThat(ArchiveProgress.of(dir.toString()).space())
                .extracting(ArchiveStore.Space::sizeBytes)
                .isEqualTo(Files.getFileStore(dir).getTotalSpace());

        ArchiveStore store = ArchiveStore.open(dir, 1);
        try (ObjectStorage.Held _ = store.tryLock()) {
            assertThat(agent()).isEqualTo(Agent.RUNNING);
        }
        assertThat(agent()).isEqualTo(Agent.MISSING);

        store.statuses().save("f.1.r.1", "time 100\narchives true\nonce true\n");
        store.statuses().save("f.1.r.2", "time 300\narchives false\nonce false\n");
        assertThat(agent()).isEqualTo(Agent.DONE);
        store.statuses().save("f.1.r.3", "time 200\narchives true\n");
        assertThat(agent()).isEqualTo(Agent.MISSING);
    }

    @Test
    void whatKeepsAgentsFromTheirWorkIsTold() throws Exception {
        TestStores.createVersion1(dir, 1, FSID);
        ArchiveStore store = ArchiveStore.open(dir, 1);
        long now = System.currentTimeMillis() / 1000;
        store.statuses().save("f.1.r.1", "time 100\nonce false\nlost_problem of an agent that has died\n");
        assertThat(ArchiveProgress.of(dir.toString()).troubles()).isEmpty();

        store.statuses().save("f.1.r.2", "time " + now + "\nonce false\nstore_problem No space left on device\n");
        store.statuses().save("f.1.r.3", "time 100\nonce true\narchiving_problem /a: no permission\n");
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
        List<Map<String, String>> reported = Stream.of(
                        "time 1000\n", "time 990\n", "time 900\n", "time 1000\nonce true\n")
                .map(head -> new AgentStatuses.Status("agent", head + new Rates(5, 7).lines(), 0).values())
                .toList();

        assertThat(Rates.of(reported, 1000)).isEqualTo(new Rates(10, 14));
    }

    @Test
    void emptyPlaceIsNoStore() {
        assertThatThrownBy(this::agent).isInstanceOf(IOException.class).hasMessageContaining("not an archive store");
    }

    @Test
    void objectsThatComeFromColdStorageAreCounted() throws Exception {
        TestStores.createVersion1(dir, 1, FSID);
        ArchiveStore store = ArchiveStore.open(dir, 1);
        assertThat(ArchiveProgress.of(dir.toString()).cold()).isNull();
        long now = System.currentTimeMillis() / 1000;
        store.statuses().save("f.1.r.1", "time " + now + "\ncold_objects 2\ncold_since 500\ncold_until 900\n");
        store.statuses().save("f.1.r.2", "time " + now + "\ncold_objects 1\ncold_since 400\ncold_until 800\n");
        store.statuses().save("f.1.r.3", "time 100\ncold_objects 7\ncold_since 1\ncold_until 9000\n");
        assertThat(ArchiveProgress.of(dir.toString()).cold()).isEqualTo(new ArchiveProgress.Cold(3, 400, 900));
    }
}

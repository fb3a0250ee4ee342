package org.scoutfs.app.facts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.app.facts.TestFacts.agent;
import static org.scoutfs.app.facts.TestFacts.listed;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.agent.DiskOnly;
import org.scoutfs.archive.hosts.Roster;
import org.scoutfs.archive.hosts.StoreView.Access;
import org.scoutfs.archive.store.AgentStatus;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.upkeep.ProtectionCheck;
import org.scoutfs.archive.upkeep.StoreMarks;
import org.scoutfs.common.system.HostName;

class StoreTableTest {
    private static final long NOW = 1_000_000;
    private static final StoreFacts SOUND = new StoreFacts(
            "/cold",
            TestStatus.progress(
                    1,
                    7,
                    ArchiveProgress.Agent.RUNNING,
                    Map.of(),
                    AgentStatus.Rates.NONE,
                    new ArchiveStore.Space(8L << 40, 3L << 40)),
            new ArchiveBacklog(7, 0, 0, DiskOnly.of(0), 0, false, false),
            null);

    private static List<String> lines(StoreFacts store) {
        return TestFacts.status(NOW, store).tables().getFirst().lines();
    }

    private static List<Problem> problems(StoreFacts store) {
        return Problem.of(List.of(), List.of(store), NOW);
    }

    @Test
    void showsAStoreByItsName() {
        StoreFacts store = listed(SOUND, agent("host1", Access.WRITES, ""), agent("host2", Access.READS, ""));

        assertThat(lines(store))
                .containsExactly(
                        "STORE  STATE   NOT ARCHIVED  AGENT     HOLDS    ROOM     VERIFIED  REACHED BY    PLACE",
                        "cold   active  nothing       on host1  2.0 TiB  3.0 TiB  never     host1, host2  /cold");
        assertThat(problems(store)).isEmpty();
    }

    @Test
    void theHostsAreUnknownWhileNoAgentReports() {
        assertThat(lines(listed(SOUND)))
                .anyMatch(line -> line.matches("cold .* running .* not known +/cold"))
                .endsWith("  cold: no agent reports on the store");
    }

    @Test
    void aHostThatCannotUseTheStoreIsNamedButItsErrorIsPrivate() {
        for (Access access : List.of(Access.NONE, Access.REPLICA, Access.READS)) {
            StoreFacts store = listed(SOUND, agent("host1", Access.WRITES, ""), agent("host2", access, "secret"));

            assertThat(problems(store)).singleElement().satisfies(problem -> {
                assertThat(problem.alert()).isEqualTo("ScoutfsArchiveHostCutOff");
                assertThat(problem.what())
                        .startsWith("on host2, the store cold ")
                        .endsWith("secret");
                assertThat(problem.publicWhat()).startsWith("host2 ").doesNotContain("secret");
            });
            assertThat(lines(store).get(1)).contains(access.reaches() ? "host1, host2" : "host1; not host2");
        }
    }

    @Test
    void aCloneIsUrgentAndNamesBothHosts() {
        StoreFacts store = listed(SOUND, agent("host1", Access.WRITES, ""), agent("host2", Access.CLONE, "lacks"));

        assertThat(problems(store)).singleElement().satisfies(problem -> {
            assertThat(problem.urgent()).isTrue();
            assertThat(problem.publicWhat()).startsWith("on host2, ").contains("written to it on host1");
        });
        assertThat(store.faults()).isEqualTo(Map.of("host2", StoreHosts.Fault.CLONE));
    }

    @Test
    void aStoreThatOnlyThisHostLacksIsNotCalledDestroyed() {
        StoreFacts store =
                listed(TestFacts.failed("/cold", new IOException("secret")), agent("host2", Access.WRITES, ""));

        assertThat(problems(store).getFirst().advice()).contains("host2").doesNotContain("lose");
        assertThat(lines(store)).endsWith("  cold: reading the state of the store has failed");
    }

    @Test
    void theAgentOfThisHostDoesNotRepeatThatTheStoreIsGone() {
        StoreFacts store =
                listed(TestFacts.failed("/cold", new IOException("gone")), agent(HostName.now(), Access.NONE, "gone"));

        assertThat(problems(store))
                .singleElement()
                .extracting(Problem::advice)
                .asString()
                .contains("store lose");
    }

    @Test
    void showsTheProgressOfARetirement() {
        assertThat(retiring(new StoreMarks("40 %", NOW, ProtectionCheck.NONE)))
                .contains("  old: retiring into new for 10 minutes; 40 %");
        assertThat(retiring(new StoreMarks("40 %", NOW - 300, ProtectionCheck.NONE)))
                .anyMatch(line -> line.endsWith("as of 5 minutes ago"));
        assertThat(retiring(StoreMarks.NONE)).anyMatch(line -> line.contains("retire' is not running"));
    }

    private static List<String> retiring(StoreMarks marks) {
        KnownStore old = new KnownStore(1, "old", "/cold", KnownStore.State.RETIRING, 2, NOW - 600);
        ArchiveSettings settings = ArchiveSettings.NONE.with(old).with(TestFacts.active(2, "new", "/new"));
        return lines(listed(SOUND, old, new VolumeArchive("/mnt/a", settings, Roster.EMPTY, Map.of(1L, marks))));
    }
}

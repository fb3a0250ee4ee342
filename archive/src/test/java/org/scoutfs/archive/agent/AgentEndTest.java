package org.scoutfs.archive.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.FakeVolume;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.store.AgentStatuses;
import org.scoutfs.archive.store.ArchiveStore;

/** What an agent leaves behind, and how it ends. */
class AgentEndTest {
    @TempDir
    private Path dir;

    private AgentFixture f;

    @BeforeEach
    void make() throws IOException {
        f = new AgentFixture(dir, true);
    }

    @Test
    @Timeout(60)
    void aThreadThatDiesEndsTheAgent() throws Exception {
        long ino = f.released(bytes(1, 100));
        f.volume.somebodyReads(ino, 0);
        f.volume.meanwhile = (call, _) -> {
            if (call == FakeVolume.Call.STAGE) {
                throw new IllegalStateException("a bug");
            }
        };
        AgentOptions options = new AgentOptions("/mnt", true, false, false, 1, 1, 1000, 1, 60_000, true);
        Agent agent = TestContexts.agent(List.of(f.store()), same -> same, options, f.realTime, f.log, _ -> f.volume);
        assertThatThrownBy(agent::run)
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("its thread archive-stage-", "has died", "a bug");
    }

    @Test
    void objectsOfFormerMountsGoAndTheirRecallTimesStay() throws Exception {
        ArchiveStore former = f.store();
        former.uses().add(7, 500);
        former.statuses().save("former", TestStatus.report(1, false, false));
        former.statuses().save("other", TestStatus.report(2, false, false));
        Files.setLastModifiedTime(f.root.resolve("status/former"), FileTime.fromMillis(0));
        ArchiveStore own = f.store();
        own.statuses().save("own", TestStatus.report(3, false, false));

        own.statuses().removeFormer("own");

        assertThat(own.statuses().list())
                .extracting(AgentStatuses.Status::agent)
                .containsExactly("other", "own");
        assertThat(f.root.resolve("uses/former")).doesNotExist();
        ArchiveStore next = f.store();
        next.uses().load();
        assertThat(next.uses().last(7)).isEqualTo(500);
    }
}

package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestStores;

/** A volume comes back as a whole, as far as its store has it. */
class BulkStageTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    @Test
    void allThatTheStoreHasComesBack() throws Exception {
        AgentFixture f = new AgentFixture(dir);
        long one = f.released(bytes(1, 5000));
        long lost = f.released(bytes(2, 6000));
        long other = f.released(bytes(3, 7000));
        Files.delete(TestStores.path(f.store(), f.record(lost).location()));
        assertThat(stageAll(f)).isEqualTo(1);
        assertThat(f.volume.inode(one).bytes).isEqualTo(bytes(1, 5000));
        assertThat(f.volume.inode(other).bytes).isEqualTo(bytes(3, 7000));
        assertThat(f.lines.toString()).contains("inode " + lost + ": object ", " is missing");
    }

    @Test
    void contentsThatACrashLeftOfflineAreStagedAgain() throws Exception {
        AgentFixture f = new AgentFixture(dir);
        var file = f.volume.inode(f.released(bytes(1, 5000)));
        f.volume.beforeSync = () -> {
            if (file.offline.isEmpty()) {
                file.offline.set(0, file.blocks());
                f.volume.beforeSync = () -> {};
            }
        };

        assertThat(stageAll(f)).isZero();

        assertThat(file.offline.isEmpty()).isTrue();
    }

    private static long stageAll(AgentFixture f) throws Exception {
        try (BulkStage stage = new BulkStage(f.staging().context(), false)) {
            stage.addAll();
            return stage.finish();
        }
    }

    @Test
    void stagingInABatchEndsTheAlarmAboutLostContents() throws Exception {
        RecallFixture f = new RecallFixture(dir, false);
        f.run(() -> {
            List<Long> inos = f.released(3, 100);
            f.log.troubles().report(ArchiveTrouble.LOST, inos.getFirst(), "its cartridge was lost for a while");
            try (BulkStage stage = new BulkStage(f.staging(f.volume).context(), false)) {
                stage.addAll();
                assertThat(stage.finish()).isZero();
            }
            assertThat(f.online(inos)).isEqualTo(inos);
            assertThat(f.log.troubles().of(ArchiveTrouble.LOST)).isEmpty();
        });
    }
}

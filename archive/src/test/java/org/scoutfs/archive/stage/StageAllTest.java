package org.scoutfs.archive.stage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;

/** A volume comes back as a whole, as far as its store has it. */
class StageAllTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    @Test
    void allThatTheStoreHasComesBack() throws Exception {
        AgentFixture f = new AgentFixture(dir);
        long one = f.released(bytes(1, 5000));
        long lost = f.released(bytes(2, 6000));
        long other = f.released(bytes(3, 7000));
        Files.delete(f.store().path(f.record(lost).object()));
        assertThat(new StageAll(f.volume, f.sources(), f.clock, f.log).run()).isEqualTo(1);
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

        assertThat(new StageAll(f.volume, f.sources(), f.clock, f.log).run()).isZero();

        assertThat(file.offline.isEmpty()).isTrue();
    }
}

package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestStatus;
import org.scoutfs.archive.TestStores;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.upkeep.Verification;

/** An agent says that programs get errors only while they would. */
class LostFilesTest {
    @Test
    void theReportEndsWhenTheCopyWasReadAsSound(@TempDir Path directory) throws Exception {
        RecallFixture f = new RecallFixture(directory);
        f.run(() -> {
            List<Long> inos = f.released(2, 5000);
            Path pack = TestStores.path(f.store, f.place(inos.getFirst()));
            Path away = Files.move(pack, directory.resolve("away"));
            RecallQueue queue = TestContexts.queue(f.staging);
            RequestedRecalls requests = new RequestedRecalls(queue, () -> true);
            for (long ino : inos) {
                assertThat(f.serve(new ProgramRecalls(queue, true), f.program(0, List.of(ino))))
                        .isEqualTo("EIO");
            }
            requests.round();
            assertThat(f.log.troubles().of(ArchiveTrouble.LOST)).isEqualTo(inos);

            Files.move(away, pack);
            TestUpkeep.verify(
                    f.staging.context(), f.store, new Verification.Options(false, true, null), inos.getFirst());
            f.pause(10);
            requests.round();
            assertThat(f.log.troubles().of(ArchiveTrouble.LOST)).containsExactly(inos.getLast());
        });
    }

    @Test
    void aCopyThatCannotBeMarkedKeepsTheReportUntilItsFileIsRemoved(@TempDir Path directory) throws Exception {
        AgentFixture f = new AgentFixture(directory);
        long ino = f.released(AgentFixture.bytes(1, 5000));
        Files.delete(TestStores.path(f.store(), f.record(ino).location()));
        RecallQueue queue = TestContexts.queue(f.staging());
        RequestedRecalls requests = new RequestedRecalls(queue, () -> true);
        f.volume.somebodyReads(ino, 0);
        new ProgramRecalls(queue, true).serve();
        requests.round();
        assertThat(f.log.troubles().of(ArchiveTrouble.LOST)).containsExactly(ino);

        f.volume.inodes.remove(ino);
        f.clock.pass(10);
        requests.round();
        assertThat(TestStatus.troubles(f.log)).isEmpty();
    }
}

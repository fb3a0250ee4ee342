package org.scoutfs.archive.prune;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.release.Releaser;

/** What nobody can need goes, and no file loses its contents by it. */
class PackPrunerTest {
    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path dir;

    @SuppressWarnings("NullAway.Init")
    private AgentFixture f;

    private final List<Long> inos = new ArrayList<>();

    @BeforeEach
    void make() throws Exception {
        f = new AgentFixture(dir, true);
        for (int i = 0; i < 10; i++) {
            inos.add(f.volume.create(bytes(i, 1000 + i)));
        }
        f.archiver().pass(false);
        for (long ino : inos) {
            f.release(ino);
        }
    }

    private String prune(KeptObjects history) throws Exception {
        // files are as old as this machine's clock says
        f.clock.pass(System.currentTimeMillis() / 1000);
        PackPruner pruner = new PackPruner(f.volume, f.store(), f.clock, f.log, history, 0, false);
        pruner.prune();
        return pruner.summary();
    }

    private List<Path> packs() throws Exception {
        try (var files = Files.walk(f.root.resolve("packs"))) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    @Test
    void aPackWithoutLivingFilesIsRemoved() throws Exception {
        inos.forEach(f.volume::unlink);
        KeptObjects one = new KeptObjects();
        one.add(inos.get(3), 1);
        assertThat(prune(one)).startsWith("removed 0 objects");
        assertThat(packs()).hasSize(1);
        assertThat(prune(new KeptObjects())).startsWith("removed 10 objects");
        assertThat(packs()).isEmpty();
    }

    @Test
    void whatLivesInAPackThatIsMostlyDeadMoves() throws Exception {
        Path old = packs().getFirst();
        inos.subList(0, 9).forEach(f.volume::unlink);
        long left = inos.getLast();
        assertThat(prune(new KeptObjects())).contains("kept 1; moved 1 into fuller packs");
        // an agent that has just read the old record still finds its object
        assertThat(packs()).hasSize(2).contains(old);
        assertThat(f.root.resolve(
                        Objects.requireNonNull(f.record(left).place().in()).object()))
                .isNotEqualTo(old)
                .exists();
        assertThat(prune(new KeptObjects())).doesNotContain("; moved");
        assertThat(old).doesNotExist();
        f.staging().stageNow(left);
        assertThat(f.volume.inode(left).bytes).isEqualTo(bytes(9, 1009));
    }

    @Test
    void manySmallPacksBecomeOneAndThatOneStays() throws Exception {
        for (int i = 1; i < PackPruner.SMALL_PACKS; i++) {
            assertThat(prune(new KeptObjects())).isEqualTo("removed 0 objects, 0 bytes; kept " + inos.size());
            inos.add(f.volume.create(bytes(inos.size(), 1000)));
            f.archiver().pass(false);
        }
        assertThat(packs()).hasSize(PackPruner.SMALL_PACKS);
        assertThat(prune(new KeptObjects())).contains("moved " + inos.size() + " into fuller packs");
        prune(new KeptObjects());
        assertThat(packs()).hasSize(1);
        assertThat(prune(new KeptObjects())).isEqualTo("removed 0 objects, 0 bytes; kept " + inos.size());
        assertThat(f.release(inos.getLast())).isEqualTo(Releaser.Outcome.RELEASED);
    }

    @Test
    void largeObjectsGoWithTheirFiles() throws Exception {
        long large = f.volume.create(bytes(1, AgentFixture.PART + 1));
        long other = f.volume.create(bytes(2, AgentFixture.PART + 1));
        f.archiver().pass(false);
        f.volume.unlink(large);
        assertThat(prune(new KeptObjects())).startsWith("removed 1 objects, ");
        assertThat(f.release(other)).isEqualTo(Releaser.Outcome.RELEASED);
    }
}

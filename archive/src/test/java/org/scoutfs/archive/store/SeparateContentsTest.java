package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.AgentFixture.bytes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.AgentFixture;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectException;
import org.scoutfs.archive.space.Releaser;

/** A store whose contents are in another place than its control data. */
class SeparateContentsTest {
    @TempDir
    private Path dir;

    private AgentFixture f;
    private Path control;
    private Path contents;

    @BeforeEach
    void make() throws IOException {
        f = new AgentFixture(dir, true);
        control = dir.resolve("warm");
        contents = dir.resolve("cold 100%");
        new NewStore(8, f.volume.fsid(), true)
                .create(new DirectoryStorage(control, 1), new DirectoryStorage(contents, 1));
    }

    private static List<String> tops(Path root) throws IOException {
        Set<String> names = new TreeSet<>();
        new DirectoryStorage(root, 1).forEach("", object -> {
            names.add(object.name().split("/", 2)[0]);
            return true;
        });
        return List.copyOf(names);
    }

    @Test
    void onlyContentsGoThereAndAPlaceThatIsNotMountedLosesNothing() throws Exception {
        ArchiveStore store = ArchiveStore.open(control, 1);
        long small = f.volume.create(bytes(1, 100));
        f.volume.create(bytes(2, 2 << 20));
        f.archiver(store).pass(false);
        assertThat(tops(contents)).containsExactly("objects", "packs");
        assertThat(tops(control)).containsExactly("history", "position", "store", "tables");
        new Releaser(TestContexts.of(f.volume, List.of(store), f.clock, f.log), _ -> false, false).release(small, 0);

        Path away = Files.move(contents, dir.resolve("away"));
        assertThatThrownBy(() -> f.staging(List.of(store), false).stageNow(small))
                .isNotInstanceOf(ObjectException.class)
                .hasMessageContaining("is not mounted there");

        Files.move(away, contents);
        f.staging(List.of(store), false).stageNow(small);
        assertThat(f.volume.inode(small).bytes).isEqualTo(bytes(1, 100));
    }

    @Test
    void aCopyWithoutEmptyFoldersCanBeWritten() throws Exception {
        Files.delete(control.resolve("tmp"));
        Files.delete(contents.resolve("tmp"));
        f.volume.create(bytes(1, 100));
        f.archiver(ArchiveStore.open(control, 1)).pass(false);
        assertThat(tops(contents)).contains("packs");
        assertThat(tops(control)).contains("position");
    }

    @Test
    void thePlacesMustBeApart() {
        NewStore made = new NewStore(9, 9, true);
        assertThatThrownBy(() -> made.create(
                        new DirectoryStorage(dir.resolve("a"), 1), new DirectoryStorage(dir.resolve("a/b"), 1)))
                .isInstanceOf(PlaceInUseException.class);
    }
}

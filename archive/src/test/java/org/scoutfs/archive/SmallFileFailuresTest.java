package org.scoutfs.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.copy.CopyOptions;
import org.scoutfs.archive.space.BulkStage;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.space.Releaser.Outcome;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;

/** Each job learns from one read of a pack what is wrong with each of its small files. */
class SmallFileFailuresTest {
    private static final int FILES = 12;
    private static final int SIZE = 3000;

    private final List<Long> files = new ArrayList<>();
    private final AtomicInteger refusals = new AtomicInteger();

    private AgentFixture f;
    private TestStorage storage;
    private ArchiveStore first;
    private ArchiveStore second;

    @BeforeEach
    void archiveIntoTheFirstStore(@TempDir Path directory) throws Exception {
        f = new AgentFixture(directory, true);
        f.volume.batches = true;
        storage = new TestStorage(f.root);
        first = storage.open();
        TestStores.createPacked(directory.resolve("second"), 8, f.volume.fsid());
        second = ArchiveStore.open(directory.resolve("second"), 1);
        for (int i = 0; i < FILES; i++) {
            files.add(f.volume.create(AgentFixture.bytes(i, SIZE)));
        }
        assertThat(archive(first)).isZero();
    }

    private long archive(ArchiveStore into) throws Exception {
        return f.archiver(into, List.of(first, second), new CopyOptions(0, true, 1))
                .pass(true);
    }

    private List<Outcome> release(ArchiveStore... stores) throws Exception {
        Releaser releaser = new Releaser(f.context(List.of(stores)), _ -> false, false);
        return releaser.releaseAll(releaser.statuses().read(files), _ -> 0, Long.MAX_VALUE).stream()
                .map(Releaser.Result::outcome)
                .toList();
    }

    private long stage(ArchiveStore... stores) throws Exception {
        try (BulkStage stage = new BulkStage(f.context(List.of(stores)), false)) {
            for (long ino : files) {
                stage.add(ino, null);
            }
            return stage.finish();
        }
    }

    private CopyLocation location(ArchiveStore store, int file) {
        return Objects.requireNonNull(
                        ArchiveRecord.parse(f.volume.inode(files.get(file)).record(store.recordName())))
                .location();
    }

    private void damage(ArchiveStore store, int file) throws IOException {
        Path pack = TestStores.path(store, location(store, file));
        byte[] bytes = Files.readAllBytes(pack);
        bytes[(int) location(store, file).in().offset()]++;
        Files.write(pack, bytes);
    }

    private boolean refuse(String object) {
        return refusals.incrementAndGet() > 0;
    }

    @Test
    void aReleaseKeepsExactlyTheFilesWithADamagedCopyOrOtherBytes() throws Exception {
        assertThat(archive(second)).isZero();
        damage(first, 2);
        damage(second, 5);
        f.volume.inode(files.get(7)).bytes[SIZE - 1]++;
        storage.reads.clear();
        storage.inspected.clear();

        List<Outcome> outcomes = release(first, second);

        for (int i = 0; i < FILES; i++) {
            assertThat(outcomes.get(i)).isEqualTo(List.of(2, 5, 7).contains(i) ? Outcome.REFUSED : Outcome.RELEASED);
        }
        assertThat(first.damage().inos()).containsExactly(files.get(2));
        assertThat(second.damage().inos()).containsExactly(files.get(5));
        assertThat(storage.reads).as("the pack, and its damaged copy").hasSize(2);
        assertThat(storage.inspected).hasSize(1);
    }

    @Test
    void noFileIsReleasedOntoAPackThatIsNotDurableOrCannotBeRead() throws Exception {
        storage.durable = false;
        assertThat(release(first)).containsOnly(Outcome.REFUSED);

        storage.durable = true;
        storage.unreadable = _ -> true;
        assertThat(release(first)).containsOnly(Outcome.REFUSED);
        assertThat(first.damage().inos()).isEmpty();
    }

    @Test
    void aStopRequestDuringTheCheckReleasesNothing() throws Exception {
        storage.delay = _ -> f.stop = true;

        assertThat(release(first)).containsOnly(Outcome.KEPT);
    }

    @Test
    void stagingNotesADamagedCopyThatAnotherStoreReplaces() throws Exception {
        assertThat(archive(second)).isZero();
        assertThat(release(first, second)).containsOnly(Outcome.RELEASED);
        damage(first, 2);

        assertThat(stage(first, second)).isZero();

        assertThat(first.damage().inos()).containsExactly(files.get(2));
        assertThat(f.lines.toString()).containsOnlyOnce("is damaged, so another store is used");
        assertThat(f.volume.inode(files.get(2)).bytes).isEqualTo(AgentFixture.bytes(2, SIZE));
    }

    @Test
    void eachFileOfALostPackFailsAndIsNoted() throws Exception {
        assertThat(release(first)).containsOnly(Outcome.RELEASED);
        Files.delete(TestStores.path(first, location(first, 0)));

        assertThat(stage(first)).isEqualTo(FILES);
        assertThat(first.damage().inos()).containsExactlyInAnyOrderElementsOf(files);
    }

    @Test
    void stagingAsksAStoreThatIsGoneOnlyOnce() throws Exception {
        assertThat(release(first)).containsOnly(Outcome.RELEASED);
        storage.unreadable = this::refuse;
        Files.delete(f.root.resolve("store"));

        assertThatThrownBy(() -> stage(first)).isInstanceOf(IOException.class);
        assertThat(refusals).hasValue(1);
    }

    @Test
    void copyingFromAColdPackAsksForItOnlyOnce() throws Exception {
        assertThat(release(first)).containsOnly(Outcome.RELEASED);
        storage.cold = this::refuse;

        archive(second);

        assertThat(storage.ordered).containsExactly(location(first, 0).object());
        assertThat(refusals).as("in each of the two attempts of a single run").hasValueLessThanOrEqualTo(2);

        storage.cold = _ -> false;
        assertThat(archive(second)).isZero();
        assertThat(stage(second)).isZero();
    }
}

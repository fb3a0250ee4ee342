package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.catalog.HistoryId;
import org.scoutfs.archive.catalog.TestCatalogs;
import org.scoutfs.archive.volume.CommittedChanges;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.catalog.CatalogRecord;
import org.scoutfs.format.InodeItem;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.SimpleCredentials;
import org.scoutfs.vfs.Vfs;

/** The catalog misses no change of a file that is staged or released at the same time. */
class StagedCatalogTest {
    private final RecallFixture f;
    private final Catalog catalog;

    private interface Steps {
        void run(CatalogKeeper keeper, List<Long> files) throws Exception;
    }

    StagedCatalogTest(@TempDir Path directory) throws Exception {
        f = new RecallFixture(directory);
        catalog = new Catalog(f.store.storage(), f.node.host.random()::nextLong);
    }

    /** Runs steps with released files of which the catalog has a state. */
    private void run(Steps steps) throws Exception {
        f.run(() -> {
            List<Long> files = f.files(Vfs.ROOT_INO, 20, 100);
            f.archiveAndRelease();
            f.volume.sync();
            try (CommittedChanges changes = Objects.requireNonNull(f.volume.changes());
                    CatalogKeeper keeper = TestCatalogs.keeper(catalog, changes, f.node.host.clock())) {
                assertThat(TestCatalogs.update(keeper)).isNotNull();
                steps.run(keeper, files);
            }
        });
    }

    private void stage(List<Long> files) throws Exception {
        f.request(1000, files);
        new RequestedRecalls(TestContexts.queue(f.staging), () -> true).round();
        assertThat(f.online(files)).isEqualTo(files);
        f.volume.sync();
    }

    private CatalogInode inState(@Nullable CatalogState state, long ino) throws Exception {
        return Objects.requireNonNull(
                catalog.lookup(Objects.requireNonNull(state)).inode(ino));
    }

    /** Records and pins leave the ctime alone. */
    @ParameterizedTest
    @ValueSource(strings = {"user.note", "scoutfs.hide.archive.other", "scoutfs.hide.indx.mark.pin.242.1"})
    void anAttributeThatComesAndGoesBesideStagingIsFollowed(String name) throws Exception {
        run((keeper, files) -> {
            long ino = files.getFirst();
            int before = inState(catalog.latest(), ino).xattrs().size();
            f.indexes().change(List.of(new AttributeChange(ino, name, "")), VolumeIndexes.Failed.THROW);
            stage(files);
            assertThat(keeper.read()).isEqualTo(CatalogKeeper.Read.CHANGED);
            assertThat(inState(keeper.publish(), ino).xattrs()).hasSize(before + 1);

            f.indexes().change(List.of(AttributeChange.remove(ino, name)), VolumeIndexes.Failed.THROW);
            f.volume.sync();
            assertThat(inState(TestCatalogs.update(keeper), ino).xattrs()).hasSize(before);
        });
    }

    /** The history of a path tells a rename from a removal by this version. */
    @Test
    void aRenamedFileGetsAnotherVersion() throws Exception {
        run((keeper, files) -> {
            long before = inState(catalog.latest(), files.getFirst()).item().version();
            f.vfs.rename(
                    SimpleCredentials.root(),
                    Vfs.ROOT_INO,
                    NameText.encode("f0"),
                    Vfs.ROOT_INO,
                    NameText.encode("g"),
                    0);
            f.volume.sync();

            assertThat(inState(TestCatalogs.update(keeper), files.getFirst())
                            .item()
                            .version())
                    .isNotEqualTo(before);
        });
    }

    @Test
    void aCompleteStateHasAllFilesAgain() throws Exception {
        run((keeper, files) -> {
            stage(files);
            try (CommittedChanges changes = Objects.requireNonNull(f.volume.changes());
                    CatalogKeeper anew =
                            TestCatalogs.keeper(catalog, new HistoryId(2, 0), null, changes, f.node.host.clock())) {
                assertThat(inState(TestCatalogs.update(anew), files.getFirst())
                                .item()
                                .onlineBlocks())
                        .isOne();
            }
        });
    }

    @Test
    void aRecordThatWasReplacedComesFromTheVolumeAtItsNextChange() throws Exception {
        run((keeper, files) -> {
            long ino = files.getFirst();
            InodeItem other = inState(catalog.latest(), ino).item();
            other.setSize(7);
            stage(files);
            assertThat(keeper.read()).isEqualTo(CatalogKeeper.Read.CHANGED);
            keeper.replace(new CatalogRecord(
                    ino, CatalogRecord.Kind.INODE, 0, CatalogInode.of(other).encode()));
            assertThat(inState(keeper.publish(), ino).item().size()).isEqualTo(7);

            f.release(ino);
            f.volume.sync();
            assertThat(inState(TestCatalogs.update(keeper), ino).item().size()).isEqualTo(100);
        });
    }
}

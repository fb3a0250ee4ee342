package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.store.StoresFixture.A;
import static org.scoutfs.archive.store.StoresFixture.B;
import static org.scoutfs.archive.volume.EmbeddedVolume.CALLER;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.agent.ArchiveBacklog;
import org.scoutfs.archive.agent.StrandedFiles;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.hosts.Stamps;
import org.scoutfs.archive.rules.Exclusion;
import org.scoutfs.archive.rules.Reviewer;
import org.scoutfs.archive.rules.RuleBook;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.bulk.FileFacts;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.format.Marks;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.Vfs;

/** An agent follows what happens to the stores of its volume. */
@Tag("slow")
class StoreLifeTest {
    private StoresFixture f;
    private RuledVolume v;

    @BeforeEach
    void make(@TempDir Path directory) throws Exception {
        f = new StoresFixture(directory);
        v = f.v;
    }

    @AfterEach
    void close() {
        f.close();
    }

    @Test
    void anAgentFollowsNewStoresAndSettingsWithoutARestart() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            long file = v.create("/f", 100);
            v.awaitCopies(file, A);

            f.add(B);
            v.awaitCopies(file, A, B);
            assertThat(v.online(file)).isOne();
            f.change(settings -> settings.with(Setting.RELEASE_AFTER, 0L));

            v.awaitReleased(file);
            v.read(file);
            assertThat(ArchiveSettings.read(f.store(B))).isEqualTo(ArchiveSettings.read(v.volume));
        });
    }

    @Test
    void aChangeOfTrafficEndsNoSessionAndSoNoTransfer() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            v.awaitCopies(v.create("/f", 100), A);
            Traffic traffic = new Traffic(1 << 20, 2 << 20, true);

            f.change(settings -> settings.with(settings.store(A).withTraffic(traffic)));
            v.pause(10);

            assertThat(ArchiveSettings.read(v.volume).traffic(A)).isEqualTo(traffic);
            assertThat(v.lines.toString()).containsOnlyOnce("this agent archives");
        });
    }

    @Test
    void aStoreThatARestoredVolumeHasYetToAdoptIsStillNeeded() throws Exception {
        f.run(() -> {
            f.add(A, B);
            long former = ~v.volume.fsid();
            f.store(B).giveTo(former);
            assertThat(f.context().stores().wanted(v.volume))
                    .as("a store that is only lent")
                    .containsExactly(A);
            Ownership.markSuccessor(v.volume, former);
            f.start();

            long file = v.create("/f", 100);
            v.awaitCopies(file, A);

            assertThat(f.status(file).wanted()).containsExactlyInAnyOrder(A, B);
            assertThat(v.lines.toString()).contains("archive store accept");
        });
    }

    @Test
    void aStoreThatHangsHoldsUpNothingOfTheOther() throws Exception {
        f.run(() -> {
            f.add(A, B);
            f.start();
            List<Long> files = List.of(v.create("/small", 100), v.create("/large", 2 << 20));
            for (long file : files) {
                v.awaitCopies(file, A, B);
                f.release(file);
            }

            f.hanging.add(A);

            for (long file : files) {
                long start = v.now();
                v.read(file);
                assertThat(v.now() - start).as("%s", v.lines).isLessThanOrEqualTo(10);
            }
            long later = v.create("/later", 100);
            v.awaitCopies(later, B);
            f.awaitState(B);
            f.hanging.clear();
            v.awaitCopies(later, A, B);
        });
    }

    @Test
    void aChangeOfTheSettingsDoesNotWaitForAStoreThatHangs() throws Exception {
        f.run(() -> {
            f.add(A, B);
            f.start();
            long file = v.create("/f", 100);
            v.awaitCopies(file, A, B);
            f.release(file);
            f.hanging.add(A);

            f.change(settings -> settings.with(Setting.KEEP_PAST, 5L));
            v.await("the change", () -> v.lines.toString().contains("settings of the volume have changed"));

            long start = v.now();
            v.read(file);
            assertThat(v.now() - start).as("%s", v.lines).isLessThanOrEqualTo(7);
            long later = v.create("/later", 100);
            v.awaitCopies(later, B);
            f.hanging.clear();
            v.awaitCopies(later, A, B);
            assertThat(v.lines.toString()).doesNotContain("has died");
        });
    }

    @Test
    void aStoreThatComesBackAndHangsAgainHoldsUpNoReader() throws Exception {
        f.run(() -> {
            f.add(A, B);
            f.start();
            long file = v.create("/f", 100);
            v.awaitCopies(file, A, B);
            f.release(file);
            v.stop();
            f.hanging.add(A);
            f.start();
            v.await("the start", () -> v.lines.toString().contains("continuing without the store"));

            f.hangsAtOpen(A, 3);
            v.await("the next session", () -> f.hanging.contains(A));

            long start = v.now();
            v.read(file);
            assertThat(v.now() - start).as("%s", v.lines).isLessThanOrEqualTo(10);
        });
    }

    @Test
    void pinsOfAnEarlierReleaseAreChangedOnceSoThatTheCatalogGetsThem() throws Exception {
        f.run(() -> {
            long file = v.create("/f", 0);
            v.mark(file, IndexMark.Kind.PIN, v.now() + 86_400, 0);
            v.indexes().refresh();
            List<Long> seqs = new ArrayList<>(List.of(v.volume.changeSeq(file)));

            for (int i = 0; i < 2; i++) {
                Reviewer _ = new Reviewer(
                        v.volume, RuleBook.of(v.volume, v.log), f.context().stores(), v.log);
                v.indexes().refresh();
                seqs.add(v.volume.changeSeq(file));
            }

            assertThat(seqs.get(1)).isGreaterThan(seqs.get(0)).isEqualTo(seqs.get(2));
        });
    }

    @Test
    void afterALossNewRulesSendItsFilesElsewhereAndThoseThatOnlyItHadAreNamed() throws Exception {
        f.run(() -> {
            f.add(A, B);
            v.setRules("[[rule]];stores = ['tape']");
            f.start();
            long online = v.create("/online", 100);
            long released = v.create("/released", 100);
            v.awaitCopies(online, A);
            v.awaitCopies(released, A);
            f.release(released);

            f.switchOff(A);
            f.set(A, KnownStore.State.LOST);
            v.setRules("[[rule]];stores = ['disk']");

            v.awaitCopies(online, A, B);
            assertThat(f.status(online).copies())
                    .extracting(ArchiveRecord::store)
                    .containsExactly(B);
            v.await("the search", () -> v.log.troubles().of(ArchiveTrouble.LOST).contains(released));
            assertThat(StrandedFiles.read(v.volume, ArchiveSettings.read(v.volume))
                            .first())
                    .containsExactly(released);
            assertThat(f.status(released).copies()).isEmpty();
            assertThatThrownBy(() -> v.read(released)).isInstanceOf(FsException.class);
            f.release(online);

            v.vfs.unlink(CALLER, Vfs.ROOT_INO, RuledVolume.name("/released"));
            v.await(
                    "the end of the report",
                    () -> StrandedFiles.read(v.volume, ArchiveSettings.read(v.volume))
                                    .count()
                            == 0);
        });
    }

    @Test
    void verifyFailsForAReleasedFileThatARuleKeepsOutOfTheOnlyStoreLeft() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            long file = v.create("/f", 100);
            v.awaitCopies(file, A);
            f.release(file);
            v.setRules("[[rule]];archive = false");
            f.add(B);
            v.await("the mark", () -> Exclusion.isMarked(v.facts(file), B));
            assertThat(damaged(B)).isZero();

            f.set(A, KnownStore.State.LOST);

            assertThat(damaged(B)).isOne();
        });
    }

    private long damaged(long store) throws Exception {
        return f.verify(store, false).damaged();
    }

    @Test
    void aCopyThatIsKnownToBeDamagedDoesNotCountUntilItIsRepaired() throws Exception {
        f.run(() -> {
            f.add(A, B);
            f.start();
            long file = v.create("/f", 2 << 20);
            v.awaitCopies(file, A, B);
            Files.delete(f.path(A)
                    .resolve(ArchiveRecord.of(v.facts(file), f.store(A))
                            .location()
                            .object()));

            assertThat(damaged(A)).isOne();

            assertThat(f.status(file).copies()).extracting(ArchiveRecord::store).containsExactly(B);
            assertThat(new Releaser(f.context(), _ -> false, false)
                            .release(file, 0)
                            .outcome())
                    .isEqualTo(Releaser.Outcome.REFUSED);
            f.verify(A, true, file);
            assertThat(f.status(file).copies()).hasSize(2);
            f.release(file);
        });
    }

    @Test
    void theBacklogCountsFilesThatNewRulesMakeDue() throws Exception {
        f.run(() -> {
            f.add(A, B);
            v.setRules("[[rule]];stores = ['tape']");
            f.start();
            long file = v.create("/f", 100);
            v.awaitCopies(file, A);
            v.pause(90);
            ArchiveStore lacking = f.store(B);
            v.stop();
            v.setRules("");
            assertThat(ArchiveBacklog.of(v.volume, lacking).more())
                    .as("before the review")
                    .isTrue();

            Reviewer reviewer = new Reviewer(
                    v.volume, RuleBook.of(v.volume, v.log), f.context().stores(), v.log);
            while (reviewer.step()) {
                reviewer.publish();
            }
            reviewer.save();
            v.indexes().refresh();

            assertThat(ArchiveBacklog.of(v.volume, lacking).files()).isOne();
        });
    }

    @ParameterizedTest
    @CsvSource({"/scratch/d/f, /f, true", "/scratch/d, /d, true", "/scratch/d, /scratch/e, false"})
    void theBacklogIsIncompleteUntilAMoveOutOfARuleIsReviewed(String from, String to, boolean due) throws Exception {
        f.run(() -> {
            f.add(A, B);
            v.setRules("[[rule]];path = '/scratch';stores = ['tape']");
            f.start();
            v.awaitCopies(v.create("/scratch/d/f", 100), A);
            v.pause(90);
            v.stop();

            v.move(from, to);
            v.volume.sync();
            v.pause(30);

            assertThat(ArchiveBacklog.of(v.volume, f.store(B)).more()).isEqualTo(due);
        });
    }

    @Test
    void filesAreArchivedAgainAfterTheStoreWentBack() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            v.awaitCopies(v.create("/before", 100), A);
            Path replica = f.path(A).resolveSibling("replica");
            try (Stream<Path> all = Files.walk(f.path(A))) {
                for (Path path : all.toList()) {
                    Files.copy(path, replica.resolve(f.path(A).relativize(path)));
                }
            }
            long file = v.create("/after", 100);
            v.awaitCopies(file, A);
            v.pause(10);
            CopyLocation lost = ArchiveRecord.of(v.facts(file), f.store(A)).location();

            f.switchOff(A);
            Files.move(replica, f.path(A));
            v.await("the refusal", () -> v.lines.toString().contains("scoutfs archive store accept"));
            assertThat(ArchiveRecord.of(v.facts(file), f.store(A)).location()).isEqualTo(lost);
            new Stamps(v.volume, f.store(A), v.host()).accept();

            v.await(
                    "a new copy",
                    () -> ArchiveRecord.copies(v.facts(file)).stream()
                            .anyMatch(copy -> !copy.location().equals(lost)));
            assertThat(v.lines.toString()).contains("gone back in time");
            assertThat(f.verify(A, false).counts().damaged()).isZero();
            assertThat(v.lines.toString()).as("the replica lacks a state too").contains("1 state of the catalog");
        });
    }

    @Test
    void pinsAreInTheCatalogAndOtherMarksAreNot() throws Exception {
        f.run(() -> {
            f.add(A);
            f.start();
            long file = v.create("/f", 100);
            v.awaitCopies(file, A);
            IndexMark pin = new IndexMark(IndexMark.Kind.PIN, v.now() + 86_400, 1000);
            v.set(file, pin.name(), "");

            CatalogState state = f.awaitState(A);

            assertThat(new Catalog(f.store(A).storage())
                            .lookup(state)
                            .inode(file)
                            .xattrs())
                    .map(xattr -> NameText.decode(xattr.name()))
                    .filteredOn(Marks::isMark)
                    .containsExactly(pin.name());
        });
    }

    @Test
    void aVolumeThatWentBackToASnapshotKeepsTheLongerPastOfItsStore() throws Exception {
        f.run(() -> {
            f.add(A);
            f.change(settings -> settings.with(Setting.KEEP_PAST, 86_400L));
            String snapshot = v.facts(Volume.ROOT).attribute(FileFacts.ARCHIVE_SETTINGS);
            f.change(settings -> settings.with(Setting.KEEP_PAST, 90 * 86_400L));
            ArchiveSettings.copy(v.volume, f.store(A));
            v.set(Volume.ROOT, FileFacts.ARCHIVE_SETTINGS, snapshot);
            f.start();
            v.awaitCopies(v.create("/file", 100), A);
            assertThat(ArchiveSettings.read(v.volume).value(Setting.KEEP_PAST)).isEqualTo(90 * 86_400L);
            assertThat(v.lines.toString()).contains("keep-past is raised from 1 day to 90 days");
        });
    }
}

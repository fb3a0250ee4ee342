package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.tape.AgedSite.DAY;
import static org.scoutfs.archive.tape.RepackSite.LIMITS;
import static org.scoutfs.archive.tape.TapeFixture.MIB;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogKeeper;
import org.scoutfs.archive.store.DamageNotes;
import org.scoutfs.archive.upkeep.Prune;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.archive.volume.VolumeFile;
import org.scoutfs.archive.volume.VolumeIndexes;
import org.scoutfs.bulk.AttributeChange;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.Timing;
import org.scoutfs.vfs.Vfs;

/** What prune notes on a tape store, and what repack makes of it. */
class TapePruneTest {
    @TempDir
    private Path directory;

    private TapeFixture site;
    private RepackSite jobs;
    private long kept;
    private Address removed;

    /** A large file is removed, and a small one stays. */
    private void run(TapeFixture.Step test) throws Exception {
        site = new TapeFixture(directory, Timing.NONE, 2);
        jobs = new RepackSite(site);
        site.run(() -> {
            site.addStore("A", 2, 40 * MIB, LIMITS);
            kept = site.create("kept", 100);
            long large = site.create("large", 4 * MIB + 7);
            site.archive();
            removed = site.origin(large, 0);
            jobs.remove("large", large);
            // else a segment of the next state has the file
            new Catalog(jobs.store().storage()).requestRebuild();
            test.run();
        });
    }

    private boolean has(Address origin) throws IOException {
        return !TapeStores.data(jobs.store()).pieces(origin).isEmpty();
    }

    @Test
    void repackLeavesOutWhatNeitherFilesNorStatesNeed() throws Exception {
        run(() -> {
            assertThat(jobs.prune(false).objects())
                    .as("the latest state has it")
                    .isZero();
            site.archive();
            site.release(List.of(kept));
            long reads = site.library.drive(0).count(SimulatedDrive.READ);

            assertThat(jobs.prune(true).bytes()).isEqualTo(4 * MIB + 7);
            assertThat(TapeStores.deadCopies(jobs.store()).of(removed.tarFileName()))
                    .isEmpty();
            assertThat(jobs.prune(false).summary(false))
                    .isEqualTo("removed 1 objects, 4194311 bytes, and 1 state; kept 1");
            assertThat(jobs.prune(false).objects()).isZero();

            assertThat(site.library.drive(0).count(SimulatedDrive.READ)).isEqualTo(reads);
            assertThat(TapeStores.deadCopies(jobs.store()).neededBytes(jobs.record("A0")))
                    .isEqualTo(100);
            assertThat(jobs.job("repack", "A0")).contains("copied 100.00 B").endsWith("ok");
            assertThat(has(removed)).isFalse();
            assertThat(jobs.names("tape/dead/")).isEmpty();
            assertThat(jobs.names("tape/pieces/")).hasSize(1);

            // the origin is on no cartridge any more
            assertThat(jobs.prune(false).summary(false)).isEqualTo("removed 0 objects, 0 bytes; kept 1");
            jobs.assertStaged(List.of(kept));
        });
    }

    private Set<Long> noted() throws IOException {
        return TapeStores.deadCopies(jobs.store()).of(removed.tarFileName());
    }

    @Test
    void aCopyIsNotedOnlyByARunThreeDaysAfterItWasCondemned() throws Exception {
        run(() -> {
            site.archive();

            assertThat(jobs.prune(Prune.Options.USUAL, 2 * DAY).condemned().copies())
                    .isOne();
            assertThat(jobs.prune(Prune.Options.USUAL, 4 * DAY).objects()).isZero();
            assertThat(noted()).isEmpty();
            assertThat(TapeStores.deadCopies(jobs.store()).neededBytes(jobs.record("A0")))
                    .isGreaterThan(4 * MIB);

            assertThat(jobs.prune(Prune.Options.USUAL, 6 * DAY).objects()).isOne();
            assertThat(noted()).contains(removed.offset());
            assertThat(jobs.prune(Prune.Options.USUAL, 7 * DAY).condemned().copies())
                    .isZero();
            assertThat(noted()).contains(removed.offset());
        });
    }

    @Test
    @Tag("slow")
    void aRepackTakesACondemnedCopyAlong() throws Exception {
        run(() -> {
            site.archive();
            jobs.prune(Prune.Options.USUAL, 2 * DAY);

            assertThat(jobs.job("repack", "A0")).endsWith("ok");

            assertThat(has(removed)).isTrue();
            assertThat(jobs.prune(Prune.Options.USUAL, 6 * DAY).objects()).isOne();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"was needed", "list is lost", "volume went back"})
    @Tag("slow")
    void theWaitOfACopyBeginsAgain(String why) throws Exception {
        run(() -> {
            site.archive();
            jobs.prune(Prune.Options.USUAL, 2 * DAY);
            switch (why) {
                case "was needed" -> jobs.prune(new Prune.Options(0, 90 * DAY, false, false, false, false), 3 * DAY);
                case "list is lost" -> jobs.store().storage().delete(List.of("upkeep/condemned"));
                default -> {
                    site.volume.setRootMark(CatalogKeeper.ROOT_MARKS + "catalog", null);
                    beginHistory();
                }
            }

            assertThat(jobs.prune(Prune.Options.USUAL, 6 * DAY).objects()).isZero();
            assertThat(jobs.prune(Prune.Options.USUAL, 8 * DAY).objects()).isZero();

            assertThat(jobs.prune(Prune.Options.USUAL, 10 * DAY).objects()).isOne();
        });
    }

    @Test
    @Tag("slow")
    void aLongerKeepPastSavesANotedCopyFromRepack() throws Exception {
        run(() -> {
            site.archive();
            assertThat(jobs.prune(false).objects()).isOne();
            jobs.keepPast(90 * DAY);

            assertThat(jobs.job("repack", "A0")).endsWith("failed");
            assertThat(jobs.job("repack", "A0")).endsWith("ok");

            assertThat(has(removed)).isTrue();
        });
    }

    @Test
    @Tag("slow")
    void notesOfAnotherHistoryDoNotCount() throws Exception {
        run(() -> {
            site.archive();
            assertThat(jobs.prune(false).objects()).as("%s", site.lines).isOne();
            beginHistory();

            assertThat(jobs.job("repack", "A0")).endsWith("ok");
            assertThat(has(removed)).isTrue();
        });
    }

    @Test
    @Tag("slow")
    void aFileIsArchivedAgainInANewHistoryIfALaterPieceIsGone() throws Exception {
        run(() -> {
            site.create("a", 100);
            long large = site.create("b", 4 * MIB + 7);
            site.archive();
            Address before = site.origin(large, 0);
            jobs.store().storage().delete(List.of("tape/pieces/" + before.tarFileName()));
            beginHistory();

            assertThat(site.origin(large, 0)).isNotEqualTo(before);
        });
    }

    /** As after a return to a snapshot. */
    private void beginHistory() throws Exception {
        try (VolumeFile root = site.volume.open(Vfs.ROOT_INO, Volume.Access.READ)) {
            root.setRecord(
                    "scoutfs.hide.archive_history."
                            + TapeStores.data(jobs.store()).store(),
                    "snapshot");
        }
        site.archive();
    }

    @Test
    @Tag("slow")
    void aCopyStaysUntilItsFileHasARecordOfAnother() throws Exception {
        run(() -> {
            Address first = site.origin(kept, 0);
            // as after a kill between the tape and the record
            site.indexes()
                    .change(
                            List.of(AttributeChange.remove(kept, jobs.store().recordName())),
                            VolumeIndexes.Failed.THROW);
            jobs.store().storage().delete(jobs.names("catalog/"));
            assertThat(jobs.prune(new Prune.Options(0, 0, false, true, true, true), 0)
                            .problems())
                    .as("%s", site.lines)
                    .isZero();
            assertThat(TapeStores.deadCopies(jobs.store()).of(first.tarFileName()))
                    .doesNotContain(first.offset());

            site.write(kept, 0, 10);
            site.archive();
            jobs.prune(false);
            assertThat(TapeStores.deadCopies(jobs.store()).of(first.tarFileName()))
                    .contains(first.offset());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void aWrongNoteErasesNothingAndRaisesTheAlert(boolean ofFile) throws Exception {
        run(() -> {
            site.release(List.of(kept));
            Address wanted = ofFile ? site.origin(kept, 0) : removed;
            jobs.withVolume = ofFile;
            TapeStores.deadCopies(jobs.store()).put(wanted.tarFileName(), Set.of(wanted.offset()));
            assertThat(jobs.job("repack", "A0"))
                    .contains("cartridge A0 was about to be destroyed")
                    .endsWith("failed");
            assertThat(jobs.store().damage().inos()).containsExactly(DamageNotes.DISAGREEMENT);
            assertThat(jobs.job("repack", "A0")).contains("is free").endsWith("ok");
            assertThat(has(wanted)).isTrue();
            jobs.assertStaged(List.of(kept));
            jobs.prune(false);
            assertThat(jobs.store().damage().inos()).isEmpty();
        });
    }
}

package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.tape.RepackSite.LIMITS;
import static org.scoutfs.archive.tape.TapeFixture.MIB;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.ArchiveTrouble;
import org.scoutfs.archive.TestContexts;
import org.scoutfs.archive.TestUpkeep;
import org.scoutfs.archive.agent.ArchiveProgress;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.archive.upkeep.Findings;
import org.scoutfs.archive.upkeep.Verification;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.Timing;

/** {@code scoutfs archive verify --cartridge}, and {@code archive verify} on and beside tape. */
@Tag("slow")
class CartridgeCheckTest {
    @TempDir
    private Path directory;

    private TapeFixture site;
    private RepackSite jobs;
    private long small;
    private long large;

    private void run(boolean withDisk, TapeFixture.Step test) throws Exception {
        site = new TapeFixture(directory, Timing.NONE, 1);
        jobs = new RepackSite(site);
        site.run(() -> {
            site.addStore("A", 2, 40 * MIB, LIMITS);
            if (withDisk) {
                site.addDirectoryStore("disk");
            }
            large = site.create("large\n", 4 * MIB + 7);
            small = site.create("small", 100);
            site.archive();
            test.run();
        });
    }

    @Test
    void damagedControlDataIsMadeAnewAlsoAmidResets() throws Exception {
        run(false, () -> {
            site.release(List.of(small, large));
            CartridgeRecord before = jobs.record("A0");
            for (String folder : List.of("tape/archives/", "tape/pieces/")) {
                for (String name : jobs.names(folder)) {
                    jobs.store().storage().put(name, new byte[] {'?'});
                }
            }
            jobs.store().storage().put("tape/cartridges/A0", new byte[] {'?'});
            site.library.drive(0).failAfter(60, SimulatedDrive.Fault.RESET);

            assertThat(jobs.job("verify", "--older-than", "0"))
                    .contains("indexes made anew")
                    .endsWith("sound\nok");

            assertThat(site.library.drive(0).hasPendingFault()).isFalse();
            assertThat(jobs.record("A0").last()).isEqualTo(before.last());
            assertThat(jobs.record("A0").bytes()).isEqualTo(before.bytes());
            assertThat(jobs.job("verify", "--older-than", "3600")).contains("no cartridge is due");
            jobs.store().storage().delete(jobs.names("tape/pieces/"));
            assertThat(jobs.job("verify", "A0")).doesNotContain("made anew").endsWith("ok");
            jobs.assertStaged(List.of(small, large));
        });
    }

    @Test
    void aFailedRecallNamesItsCartridgeOnce() throws Exception {
        run(false, () -> {
            site.release(List.of(large));
            site.cartridges
                    .get("A0")
                    .corrupt(jobs.pieces(large).getFirst().archive().position() + 20, 0);
            site.start(0);

            assertThat(site.read(0, large)).isNotEqualTo("right");

            site.stopAgents();
            assertThat(site.lines.toString())
                    .containsPattern("cartridge A0 of \\S+, tape file \\d+: part")
                    .doesNotContainPattern("cartridge A0 of \\S+ cartridge A0");
        });
    }

    @Test
    void damageNamesItsFilesAndSoundReadingClearsSuspicion() throws Exception {
        run(false, () -> {
            long block = jobs.pieces(large).getFirst().archive().position() + 20;
            site.cartridges.get("A0").corrupt(block, 0);

            assertThat(jobs.job("verify", "A0"))
                    .contains("large%0a (inode", "damaged files 1")
                    .doesNotContain("small")
                    .endsWith("failed");
            assertThat(jobs.record("A0").problem()).endsWith("has the wrong SHA-256");
            assertThat(site.tryRelease(small)).isNotEqualTo(Releaser.Outcome.RELEASED);
            assertThat(verify(0, false).summary()).contains("damaged or missing 1", "on suspect cartridges 1");

            site.cartridges.get("A0").corrupt(block, 0);
            assertThat(jobs.job("lose", "A0")).endsWith("ok");
            assertThat(jobs.job("verify", "A0")).contains("--state found").endsWith("failed");
            assertThat(jobs.job("undo-lose", "A0")).endsWith("ok");
            assertThat(jobs.record("A0").state()).isEqualTo(State.SUSPECT);
            assertThat(jobs.job("verify", "A0")).endsWith("ok");
            site.release(List.of(small));

            site.cartridges.get("A0").damage(0);
            assertThat(jobs.job("verify", "A0"))
                    .contains("its label", "damaged files 0")
                    .endsWith("failed");
        });
    }

    private Findings verify(int store, boolean repair) throws Exception {
        return verify(store, new Verification.Options(repair, false, null));
    }

    private Findings verify(int store, Verification.Options options) throws Exception {
        List<ArchiveStore> stores = site.stores();
        return TestUpkeep.verify(TestContexts.of(site.volume, stores, site.host, site.log), stores.get(store), options);
    }

    @Test
    void archiveVerifyComparesWithTheIndexesAndTheAlertFollowsTheCartridges() throws Exception {
        run(false, () -> {
            long reads = site.library.drive(0).count(SimulatedDrive.READ);
            assertThat(verify(0, false).summary()).contains("missing 0", "compared with the indexes 2");
            for (String index : jobs.names("tape/archives/")) {
                Files.setLastModifiedTime(site.places.getFirst().resolve(index), FileTime.fromMillis(0));
            }
            site.pause(200);
            Verification.Budget budget = new Verification.Budget(MIB, 0, 100);
            assertThat(verify(0, new Verification.Options(true, false, budget)).damaged())
                    .isZero();
            assertThat(site.library.drive(0).count(SimulatedDrive.READ)).isEqualTo(reads);
            assertThat(unverified()).contains("A0 was not verified");
            assertThat(copyOf(large)).isEqualTo(new TapeCopy(List.of("A0"), false, false, 0));

            assertThat(jobs.job("verify", "--older-than", "100")).endsWith("ok");
            assertThat(unverified()).isNull();
            assertThat(copyOf(large).verifiedSeconds()).isPositive();

            // only the large file has a later piece
            jobs.store().storage().delete(jobs.names("tape/pieces/"));
            assertThat(verify(0, true).damaged()).isOne();
            assertThat(site.lines.toString()).contains("made anew by 'scoutfs tape repack'");
            assertThat(jobs.job("verify", "A0")).endsWith("ok");
            assertThat(jobs.store().damage().inos()).isEmpty();
        });
    }

    private TapeCopy copyOf(long ino) throws Exception {
        return TapeCopy.of(
                jobs.store(), ArchiveRecord.of(site.facts(ino), jobs.store()).location());
    }

    private String unverified() throws IOException {
        return ArchiveProgress.of(jobs.store(), site.host.clock()).troubles().get(ArchiveTrouble.UNVERIFIED);
    }

    @Test
    void aDirectoryIsRepairedFromTapeByTheAgent() throws Exception {
        run(true, () -> {
            site.release(List.of(small, large));
            ArchiveStore disk = site.stores().getLast();
            for (long ino : List.of(small, large)) {
                disk.deleteContents(List.of(
                        ArchiveRecord.of(site.facts(ino), disk).location().object()));
            }

            assertThat(verify(1, true).damaged()).isEqualTo(2);
            assertThat(site.lines.toString()).contains("no agent of", "start it on host0");

            site.start(0);
            site.await("the agent has the store", jobs.store()::isLocked);
            assertThat(verify(1, true).summary()).as("%s", site.lines).contains("missing 0", "made anew 2");
            site.stopAgents();
            assertThat(site.facts(large).stat().onlineBlocks())
                    .as("the repair stages nothing")
                    .isZero();
            site.places.removeFirst();
            jobs.assertStaged(List.of(small, large));
        });
    }
}

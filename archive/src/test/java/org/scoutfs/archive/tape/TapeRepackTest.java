package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.tape.RepackSite.LIMITS;
import static org.scoutfs.archive.tape.TapeFixture.MIB;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.space.Releaser;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.KnownStore;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.archive.volume.Volume;
import org.scoutfs.host.WallTime;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.BytePath;
import org.scoutfs.tape.cartridge.Contents;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.Transfer;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;
import org.scoutfs.tape.scsi.ScsiBus;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.Timing;

/** {@code scoutfs tape repack} and {@code lose}. */
@Tag("slow")
class TapeRepackTest {
    @TempDir
    private Path directory;

    private TapeFixture site;
    private RepackSite jobs;

    private void run(int drives, TapeFixture.Step test) throws Exception {
        site = new TapeFixture(directory, Timing.NONE, drives);
        jobs = new RepackSite(site);
        site.run(test);
    }

    private List<Long> releasedFiles() throws Exception {
        long sparse = site.create("sparse", 10);
        site.write(sparse, 9 * MIB, 5);
        List<Long> files = List.of(site.create("a", 1), site.create("large", 4 * MIB + 7), sparse);
        site.archive();
        site.release(files);
        return files;
    }

    @Test
    void filesMoveWithoutNewRecordsAndTheSourceIsWrittenAgain() throws Exception {
        run(2, () -> {
            site.addStore("A", 3, 40 * MIB, LIMITS);
            List<Long> files = releasedFiles();
            Address origin = site.origin(files.get(1), 0);

            assertThat(jobs.job("repack", "a0", "--to=*2")).endsWith("it is free\nok");
            assertThat(jobs.barcodes(files.get(1))).containsExactly("A2");
            assertThat(jobs.names("tape/archives/A0/")).isEmpty();
            assertThat(jobs.job("repack", "A0")).endsWith("A0 is free\nok");
            assertThat(jobs.job("repack", "A2", "--to=A0", "--retire"))
                    .containsPattern("is retired: take it out with 'scoutfs tape export --store \\S+ A2'")
                    .endsWith("ok");

            assertThat(jobs.barcodes(files.get(1))).containsExactly("A0");
            assertThat(site.origin(files.get(1), 0)).isEqualTo(origin);
            assertThat(jobs.record("A2")).isNull();
            assertThat(jobs.job("repack", "A2")).endsWith("A2 is retired\nok");
            assertThat(jobs.job("open", "A2")).contains("was retired").endsWith("failed");
            assertThat(jobs.job("label", "A2")).endsWith("failed");
            assertThat(jobs.record("A2")).isNull();

            // from the cartridge alone
            for (String folder : List.of("tape/archives/", "tape/pieces/", "tape/cartridges/")) {
                jobs.store().storage().delete(jobs.names(folder));
            }
            assertThat(jobs.job("verify", "A0")).endsWith("all is sound\nok");
            jobs.assertStaged(files);
        });
    }

    @Test
    void theCartridgesAloneHaveFilesAndCatalogAfterARepack() throws Exception {
        run(2, () -> {
            site.addStore("A", 2, 40 * MIB, LIMITS);
            List<Long> files = releasedFiles();
            String id = TapeStores.data(jobs.store()).store();
            assertThat(jobs.job("repack", "A0")).endsWith("it is free\nok");

            site.places.set(0, directory.resolve("new"));
            WarmPlace place = WarmPlace.reserve(new DirectoryStorage(site.places.getFirst(), 1), id);
            Rebuild.Watch silent = new Rebuild.Watch() {
                @Override
                public void line(String text) {}

                @Override
                public void progress(String text) {}

                @Override
                public boolean isStopped() {
                    return false;
                }
            };
            ScsiBus bus = site.access(0).bus().get();
            String changer = Library.find(bus, null);
            try (Library library = Library.open(bus, changer, site.host, site.log::info)) {
                new Rebuild(library, 2, site.host, Scope.UNSEEN, silent)
                        .run(List.of(place), TapeFixture.TAPE_HOST, changer);
            }

            assertThat(new Catalog(jobs.store().storage()).latest()).isNotNull();
            jobs.assertStaged(files);
        });
    }

    @Test
    void whatItLacksIsSaidBeforeTheSourceIsClosed() throws Exception {
        run(1, () -> {
            site.addStore("A", 2, 40 * MIB, LIMITS);
            long online = site.create("f", 100);
            site.archive();

            assertThat(jobs.job("repack", "A0"))
                    .contains("needs two tape drives")
                    .endsWith("failed");
            assertThat(jobs.job("repack", "Z9")).contains("barcode is unknown").endsWith("failed");
            assertThat(jobs.record("A0").state()).isEqualTo(State.OPEN);

            // a lost one is made anew with one drive, here from the online file
            assertThat(jobs.job("lose", "A0")).endsWith("ok");
            assertThat(site.tryRelease(online)).isNotEqualTo(Releaser.Outcome.RELEASED);
            assertThat(jobs.job("verify", "A1")).endsWith("ok");
            int slot = site.library.addressOf(site.cartridges.get("A0"));
            site.library.put(slot, new SimulatedCartridge("A0"));
            assertThat(jobs.job("label", "A0")).contains("'repack'").endsWith("failed");
            assertThat(jobs.job("repack", "A0", "--to=B*"))
                    .contains("matches --to")
                    .endsWith("failed");
            assertThat(jobs.job("repack", "A0")).contains("is retired").endsWith("ok");
            assertThat(jobs.job("label", "A0")).endsWith("ok");
            site.release(List.of(online));
            jobs.assertStaged(List.of(online));
        });
    }

    @Test
    void damagedMembersComeFromAnotherStoreAndTheSourceIsRetired() throws Exception {
        run(2, () -> {
            site.addStore("A", 2, 40 * MIB, LIMITS);
            site.addDirectoryStore("disk");
            List<Long> files = releasedFiles();
            jobs.damage(files.get(1));

            jobs.withVolume = false;
            assertThat(jobs.job("repack", "A0"))
                    .contains("large (inode", "could not be copied", "while the agent runs", "is kept")
                    .doesNotContain("sparse")
                    .endsWith("failed");
            assertThat(jobs.record("A0").state()).isEqualTo(State.SUSPECT);
            jobs.withVolume = true;
            assertThat(jobs.job("repack", "A0"))
                    .contains("copied 4", "is retired")
                    .endsWith("ok");

            site.places.removeLast();
            jobs.assertStaged(files);
        });
    }

    @Test
    void otherBytesInTheOnlineFileAreNoCopy() throws Exception {
        run(2, () -> {
            site.addStore("A", 2, 40 * MIB, LIMITS);
            long ino = site.create("f", MIB);
            site.archive();
            jobs.damage(ino);
            site.write(ino, 100, 1);

            assertThat(jobs.job("repack", "A0")).contains("f (inode", "is kept").endsWith("failed");
            assertThat(jobs.barcodes(ino)).containsExactly("A0");
        });
    }

    @Test
    void aLostCartridgeFailsItsReadersAndIsMadeAnewFromTheOtherTapeStore() throws Exception {
        run(1, () -> {
            site.addStore("A", 2, 40 * MIB, LIMITS);
            site.addStore("B", 1, 40 * MIB, LIMITS);
            List<Long> files = releasedFiles();
            assertThat(jobs.job("lose", "A0")).endsWith("ok");
            setStateOfLastStore(KnownStore.State.LOST);
            Path second = site.places.removeLast();
            site.start(0);
            assertThat(site.read(0, files.getFirst())).isEqualTo("EIO");
            site.stopAgents();
            assertThat(jobs.store().damage().inos()).isNotEmpty();

            site.places.add(second);
            setStateOfLastStore(KnownStore.State.ACTIVE);
            site.start(0);
            jobs.inAgent("repack", "A0");
            for (long ino : files) {
                site.await(
                        "what was staged for the repack is released",
                        () -> site.facts(ino).stat().onlineBlocks() == 0);
            }
            site.stopAgents();

            assertThat(jobs.store().damage().inos()).isEmpty();
            site.places.removeLast();
            jobs.assertStaged(files);
        });
    }

    private void setStateOfLastStore(KnownStore.State state) throws Exception {
        try (Volume volume = site.volume(0)) {
            ArchiveSettings.change(volume, site.host.clock(), settings -> {
                KnownStore last = settings.stores().getLast();
                return settings.with(last.withState(state, last.sinceSeconds()));
            });
        }
    }

    @Test
    void copiesThatCannotBeReadBackAreMadeAgain() throws Exception {
        run(2, () -> {
            site.addStore("A", 3, 40 * MIB, LIMITS);
            List<Long> files = releasedFiles();
            SimulatedCartridge first = site.cartridges.get("A1");
            jobs.before = (method, name) -> {
                if (method.equals("put") && name.equals("tape/cartridges/A1")) {
                    first.corrupt(20, 0);
                    jobs.before = (_, _) -> {};
                }
            };

            assertThat(jobs.job("repack", "A0")).contains("made again").endsWith("it is free\nok");

            assertThat(jobs.record("A1").state()).isEqualTo(State.SUSPECT);
            assertThat(jobs.barcodes(files.get(1))).containsExactly("A2");
            jobs.assertStaged(files);
        });
    }

    @Test
    void archivesThatTheWarmPlaceLacksAreNotErased() throws Exception {
        run(2, () -> {
            site.addStore("A", 2, 40 * MIB, LIMITS);
            CartridgeRecord empty = jobs.record("A0");
            List<Long> files = releasedFiles();
            jobs.store().storage().delete(List.of(jobs.names("tape/archives/").getFirst()));

            assertThat(jobs.job("repack", "A0")).contains("lacks the index of tape file 1", "is kept");

            jobs.store().storage().delete(jobs.names("tape/archives/A0/"));
            TapeStores.data(jobs.store()).cartridges().put(empty);
            assertThat(jobs.job("repack", "A0")).endsWith("it is free\nok");
            jobs.assertStaged(files);
        });
    }

    @ParameterizedTest
    @CsvSource({"verify, 1", "repack, 2"})
    void othersGetADriveAndTheJobGoesOn(String kind, int drives) throws Exception {
        // a MiB takes nine minutes
        site = new TapeFixture(directory, new Timing(2000, 2000, 1, 1, 0, 0, 0, 0, 0, 0), drives);
        jobs = new RepackSite(site);
        site.run(() -> {
            site.addStore("A", 3, 40 * MIB, LIMITS);
            writeWithoutAgent(5);
            FutureTask<String> job = new FutureTask<>(() -> jobs.job(kind, "A0"));
            site.host.threads().platform("job", job);
            site.pause(300);

            long asked = site.host.clock().nanoTime();
            try (Mount _ = jobs.library.mount("A2", () -> false)) {
                assertThat(site.host.clock().nanoTime() - asked).isLessThan(TimeUnit.MINUTES.toNanos(30));
                assertThat(job).isNotDone();
                assertThat(jobs.record("A0").isEmpty()).isFalse();
            }

            while (!job.isDone()) {
                site.pause(600);
            }
            assertThat(job.get()).endsWith(kind.equals("verify") ? "all is sound\nok" : "it is free\nok");
        });
    }

    /** Files of a MiB. */
    private void writeWithoutAgent(int count) throws IOException {
        ArchiveStore store = jobs.store();
        Contents zeros = new Contents() {
            @Override
            public int read(long offset, MemorySegment into) {
                return (int) into.fill((byte) 0).byteSize();
            }

            @Override
            public void checkUnchanged() {}
        };
        try (Libraries libraries = new Libraries(List.of(store), site.access(0), site.host, site.log::info);
                CartridgeWriter writer = new CartridgeWriter(store, libraries, site.host, () -> false, (_, _) -> {})) {
            WallTime now = site.host.clock().wallTime();
            for (int i = 0; i < count; i++) {
                SourceFile file = new SourceFile(
                        SourceFile.Kind.USER, BytePath.of("f" + i), 100 + i, 1, MIB, 0, 0, 0600, now, now);
                writer.add(new Transfer(file, zeros));
            }
            writer.confirm();
        }
    }

    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    /** The files go back and forth between two cartridges. */
    @Test
    void aKillAtAnyStepLosesNothingAndASecondRunGoesOn() throws Exception {
        run(2, () -> {
            site.addStore("A", 2, 400 * MIB, new Limits(4 * MIB, 4 * MIB, MIB, 64 * MIB, 8));
            List<Long> files = List.of(site.create("a", 1), site.create("large", 4 * MIB + 7));
            site.archive();
            site.release(files);
            int writes = 0;
            while (killedAndRepeated(files, writes, null)) {
                writes++;
            }
            assertThat(writes).isGreaterThan(10);
            int commands = 0;
            // Most commands are reads and writes in a row.
            long seed = Long.getLong("scoutfs.seed", 1);
            System.out.println("seed " + seed);
            Random random = new Random(seed);
            for (int drive = 0; drive < 2; drive++) {
                int step = Integer.getInteger("scoutfs.step", 40);
                for (int at = 0; killedAndRepeated(files, at, site.library.drive(drive)); commands++) {
                    at += 1 + random.nextInt(step);
                }
            }
            System.out.println("killed at " + writes + " writes and " + commands + " commands");
            assertThat(commands).isGreaterThan(5);
            jobs.assertStaged(files);
        });
    }

    /** @param drive null to count the changes of the warm place instead of its commands */
    private boolean killedAndRepeated(List<Long> files, int steps, SimulatedDrive drive) throws Exception {
        String source = jobs.barcodes(files.getFirst()).getFirst();
        int[] left = {steps};
        if (drive != null) {
            drive.failAfter(steps, SimulatedDrive.Fault.KILL);
        }
        jobs.before = (method, _) -> {
            boolean changes = method.equals("put") || method.equals("delete");
            if (drive == null ? left[0] < 0 || changes && left[0]-- == 0 : !drive.hasPendingFault()) {
                throw new Killed();
            }
        };
        boolean killed;
        try {
            jobs.job("repack", source);
            killed = drive != null && !drive.hasPendingFault();
        } catch (Killed e) {
            killed = true;
        }
        jobs.before = (_, _) -> {};
        if (drive != null) {
            drive.failAfter(0, null);
            drive.reconnect();
        }
        for (long ino : files) {
            assertThat(jobs.pieces(ino)).as("after %d steps", steps).isNotEmpty();
        }
        assertThat(jobs.job("repack", source)).as("after %d steps", steps).endsWith("is free\nok");
        assertThat(jobs.record(source).state()).isEqualTo(State.OPEN);
        assertThat(site.cartridges.get(source).filemarks()).isOne();
        assertThat(jobs.names("tape/archives/" + source + "/")).isEmpty();
        return killed;
    }
}

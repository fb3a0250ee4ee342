package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.tape.TapeFixture.MIB;
import static org.scoutfs.archive.tape.TapeFixture.SMALL;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.mount.Cluster;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;

/** Sites with many drives, many cartridges or two libraries. All times are those of the model. */
@Tag("slow")
class TapeSiteTest {
    @TempDir
    private Path directory;

    private static double seconds(TapeFixture site, TapeFixture.Step step) throws Exception {
        long start = site.host.clock().nanoTime();
        step.run();
        return (site.host.clock().nanoTime() - start) / 1e9;
    }

    /** LTO-9 with fewer bytes and less time, which keeps the ratios. */
    private static Timing lto9(double bytes, double time) {
        Timing real = Timing.LTO9;
        return new Timing(
                real.bytesPerSecond() / bytes * time,
                real.slowestBytesPerSecond() / bytes * time,
                Math.max(64 << 10, (long) (real.bufferBytes() / bytes)),
                real.wraps(),
                real.endToEndSeconds() / time,
                real.turnSeconds() / time,
                real.flushSeconds() / time,
                real.loadSeconds() / time,
                real.unloadSeconds() / time,
                real.robotSeconds() / time);
    }

    /** A MiB stands for 16 GiB, so a batch has two. */
    private double mebibytesPerSecond(int drives, int files) throws Exception {
        TapeFixture site = new TapeFixture(directory.resolve("with" + drives), lto9(16 << 10, 4), drives);
        double[] rate = new double[1];
        site.run(() -> {
            site.addStore(
                    "A",
                    8,
                    new Limits(4 * MIB, 4 * MIB, 2 * MIB, 2 * MIB, 2),
                    barcode -> new SimulatedCartridge(barcode).withoutContents());
            for (int i = 0; i < files; i++) {
                site.create("f" + i, MIB);
            }
            rate[0] = files / seconds(site, site::archive);
            assertThat(site.cartridges.values())
                    .filteredOn(cartridge -> cartridge.filemarks() > 1)
                    .hasSize(Math.max(1, drives - 1));
        });
        return rate[0];
    }

    @Test
    void eightDrivesWriteSixTimesAsFastAsOneAndLeaveOneForRecalls() throws Exception {
        double times = mebibytesPerSecond(8, 210) / mebibytesPerSecond(1, 30);
        System.out.printf("eight drives write at %.2f times the rate of one%n", times);
        assertThat(times).isGreaterThan(6);
    }

    /** A cartridge of 16 MiB stands for 18 TB, and a second for a hundred. */
    @Test
    void ofFiveThousandCartridgesARestoreReadsOnlyTheLastOnes() throws Exception {
        TapeFixture site = new TapeFixture(
                directory, lto9(SimulatedCartridge.LTO9_BYTES / (16.0 * MIB), 100), 8, 5010, new Cluster(1, 1));
        site.run(() -> {
            site.addStore(
                    "A",
                    5,
                    new Limits(4 * MIB, 4 * MIB, MIB / 8, 64 * MIB, 2),
                    barcode -> new SimulatedCartridge(barcode, (barcode.equals("A0") ? 6 : 24) * MIB, 32 * MIB));
            TapeData data = TapeStores.data(site.stores().getFirst());
            List<SimulatedCartridge> others = IntStream.range(5, 5000)
                    .mapToObj(i -> new SimulatedCartridge("X" + i))
                    .toList();
            for (int i = 0; i < others.size(); i++) {
                site.library.put(SimulatedLibrary.FIRST_SLOT + 5 + i, others.get(i));
                data.cartridges()
                        .put(CartridgeRecord.of(Label.create(
                                        site.host, data.store(), others.get(i).barcode(), 64 << 10))
                                .with(CartridgeRecord.State.FULL));
            }
            List<Long> files = new ArrayList<>();
            while (site.cartridges.get("A1").usedBytes() < 16 * MIB) {
                for (int i = 0; i < 21; i++) {
                    files.add(site.create("f" + files.size(), MIB / 8));
                }
                site.archive();
                if (files.size() == 63) {
                    // A0 is full now, and a rebuild reads all that was written in the hour before the state.
                    site.pause(3600);
                }
            }
            site.release(files.subList(20, 21));
            String last = CatalogOnTape.lastBarcode(site.stores().getFirst());

            double hours = 100
                    * seconds(site, () -> {
                        assertThat(site.rebuild(new Scope(List.of(last), false)))
                                .contains("not seen: A0")
                                .doesNotContain("read A0");
                        site.start(0);
                        site.assertRight(files.subList(20, 21));
                    })
                    / 3600;
            System.out.printf("the first file is read after %.1f hours%n", hours);
            assertThat(hours).as("a full cartridge is read whole").isBetween(12.5, 24.0);
            assertThat(others).allMatch(cartridge -> cartridge.loads() == 0);
            site.await("the request ends", () -> !site.hasRequests());
            site.stopAgents();
            site.release(files.subList(20, 21));
        });
    }

    @Test
    void afterAQuickRebuildPiecesAreFoundWhereARepackHasPutThem() throws Exception {
        TapeFixture site = new TapeFixture(directory, Timing.NONE, 2);
        site.run(() -> {
            site.addStore("A", 8, 6 * MIB, new Limits(4 * MIB, 4 * MIB, MIB, 64 * MIB, 8));
            List<Long> files = List.of(site.create("a", 1000), site.create("large", 13 * MIB));
            site.archive();
            List<ArchiveStore> stores = site.stores();
            try (Libraries libraries = new Libraries(stores, site.access(0), site.host, site.log::info)) {
                JobContext job = new JobContext(
                        new JobSite(stores, libraries, site.host, null, JobKinds.ALL, site.log::info),
                        stores.getFirst(),
                        new JobRequest(Repack.KIND, List.of("A0", Repack.RETIRE), 0),
                        () -> false);
                Repack.run(job);
                assertThat(job.problems()).as("%s", site.lines).isZero();
            }
            site.library.remove(site.cartridges.get("A0"));
            site.create("filler", 9 * MIB);
            site.archive();
            site.pause(3600);
            site.create("last", 1000);
            site.archive();
            site.release(files);

            assertThat(site.rebuild(new Scope(
                            List.of(CatalogOnTape.lastBarcode(site.stores().getFirst())), false)))
                    .contains("not seen: A1 A2");
            site.start(0);
            site.assertRight(files);
        });
    }

    @Test
    void twoStoresHaveTheirLibrariesOnTwoHosts() throws Exception {
        TapeFixture site = new TapeFixture(directory, Timing.NONE, 1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            site.secondLibrary = new SimulatedLibrary(site.host, Timing.NONE, 1, 5);
            site.addStore("B", 1, 20 * MIB, SMALL);
            List<Long> files = List.of(site.create("one", 1000), site.create("two", 1000));
            site.start(0);
            site.start(1);
            site.await("both have all", () -> site.copies(files.getFirst()) == 2 && site.copies(files.getLast()) == 2);
            site.release(files);
            site.pause(200);

            long reads = site.secondLibrary.drive(0).count(SimulatedDrive.READ);
            assertThat(site.read(1, files.getFirst())).isEqualTo("right");
            assertThat(site.secondLibrary.drive(0).count(SimulatedDrive.READ)).isEqualTo(reads);
            site.library.remove(site.cartridges.get("A0"));
            assertThat(site.read(0, files.getLast())).isEqualTo("right");
        });
    }

    @Test
    void aTrickleCostsEachStoreOneLoadForBatchAndCatalog() throws Exception {
        TapeFixture site = new TapeFixture(directory, Timing.LTO9, 1);
        site.waitSeconds = 1200;
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            site.addStore("B", 1, 20 * MIB, SMALL);
            site.create("first", 10);
            site.archive();
            site.start(0);
            site.pause(30);
            int before = site.cartridges.values().stream()
                    .mapToInt(SimulatedCartridge::loads)
                    .sum();
            long file = site.create("second", 18);
            site.await("both have it", () -> site.copies(file) == 2);
            site.pause(400);
            assertThat(site.cartridges.values().stream()
                                    .mapToInt(SimulatedCartridge::loads)
                                    .sum()
                            - before)
                    .isEqualTo(2);
            assertThat(site.cartridges.values())
                    .allMatch(cartridge ->
                            new String(cartridge.tapeFile(cartridge.filemarks() - 1), ISO_8859_1).contains("/state"));
        });
    }
}

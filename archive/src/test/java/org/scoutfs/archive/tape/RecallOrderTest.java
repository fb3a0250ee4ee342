package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.tape.sim.Timing.LTO9;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.archive.AgentCount;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.library.Mount;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.Timing;

/**
 * In which order a real agent reads cartridges, and what that gains in the model of LTO-9. The figures of
 * docs/dev/tape-store.md: {@code -Dscoutfs.cartridges=20 -Dscoutfs.recalls=500 -Dscoutfs.terabytes=N}, with the recalls
 * and the data of each cartridge.
 */
@Tag("slow")
class RecallOrderTest {
    private static final long SEED = 1;
    private static final int CARTRIDGES = Integer.getInteger("scoutfs.cartridges", 8);
    private static final int RECALLS = Integer.getInteger("scoutfs.recalls", 50);
    private static final String TERABYTES = System.getProperty("scoutfs.terabytes");

    /** The simulated hosts poll, so days of their time would take long. */
    private static final int FASTER = 50;

    private static final Timing FAST = new Timing(
            LTO9.bytesPerSecond() * FASTER,
            LTO9.slowestBytesPerSecond() * FASTER,
            LTO9.bufferBytes(),
            LTO9.wraps(),
            LTO9.endToEndSeconds() / FASTER,
            LTO9.turnSeconds() / FASTER,
            LTO9.flushSeconds() / FASTER,
            LTO9.loadSeconds() / FASTER,
            LTO9.unloadSeconds() / FASTER,
            LTO9.robotSeconds() / FASTER);

    /** Of the order of arrival only so many are timed: each costs about the same. */
    private static final int SAMPLE = 400;

    /** Each file is an archive of one block. */
    private static final Limits SINGLE = new Limits(4 << 20, 4 << 20, 1, 1L << 30, 1);

    @TempDir
    private Path directory;

    private static List<Long> released(TapeFixture site, int cartridges, int each, long bytes) throws Exception {
        site.addStore(
                "A",
                cartridges + cartridges / 4,
                SINGLE,
                barcode -> new SimulatedCartridge(barcode, (each + 1L) << 16, SimulatedCartridge.LTO9_BYTES));
        // staging makes states, and their copies would load a cartridge too
        ArchiveStore store = site.stores().getFirst();
        TapeStores.data(store)
                .settings()
                .withBatches(SINGLE.batchBytes(), 1_000_000)
                .write(store.storage());
        List<Long> files = new ArrayList<>();
        for (int i = 0; i < cartridges * each; i++) {
            files.add(site.create("%05d".formatted(i), 100));
        }
        site.archive();
        site.release(files);
        Random random = new Random(SEED);
        site.cartridges.values().forEach(cartridge -> cartridge.spread(bytes, random));
        return files;
    }

    private static List<Integer> loads(TapeFixture site) {
        return site.cartridges.values().stream().map(SimulatedCartridge::loads).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachCartridgeIsLoadedOnceAndReadInOrder(int drives) throws Exception {
        long bytes = TERABYTES == null ? RECALLS * 4_000_000_000L : (long) (Double.parseDouble(TERABYTES) * 1e12);
        TapeFixture site = new TapeFixture(directory, FAST, drives);
        site.run(() -> {
            List<Long> files = released(site, CARTRIDGES, RECALLS, bytes);
            Collections.shuffle(files, new Random(SEED));
            List<Long> sample = files.subList(0, Math.min(SAMPLE, files.size()));
            double byArrival = (double) nanosOneByOne(site, sample) * files.size() / sample.size();

            List<Integer> before = loads(site);
            site.request(files);
            long start = site.host.clock().nanoTime();
            site.start(0);
            while (site.log.get(AgentCount.FILES_STAGED) < files.size()) {
                assertThat((double) site.host.clock().nanoTime() - start)
                        .as("%s", site.lines)
                        .isLessThan(byArrival);
                site.pause(1);
            }
            double share = (site.host.clock().nanoTime() - start) * drives / byArrival;
            System.out.printf("%d recalls with %d drives: %.3f of the order of arrival%n", files.size(), drives, share);

            List<Integer> after = loads(site);
            assertThat(IntStream.range(0, after.size()).map(i -> after.get(i) - before.get(i)))
                    .allMatch(loads -> loads <= 1);
            assertThat(share).isLessThan(TERABYTES == null ? 0.1 : 1);
            site.assertRight(sample);
        });
    }

    private static long nanosOneByOne(TapeFixture site, List<Long> files) throws Exception {
        List<ArchiveStore> stores = site.stores();
        ArchiveStore store = stores.getFirst();
        long start = site.host.clock().nanoTime();
        try (Libraries libraries = new Libraries(stores, site.access(0), site.host, site.log::info)) {
            for (long ino : files) {
                TapePiece piece =
                        TapeStores.data(store).pieces(site.origin(ino, 0)).getFirst();
                Label label =
                        TapeStores.data(store).cartridgeOf(piece.address()).label();
                try (Mount mount = libraries.of(store).mount(label.barcode(), () -> false)) {
                    new CartridgeReader(TapeStores.data(store), mount, label, false)
                            .read(piece, piece.member().parts().getFirst(), MemorySegment.ofArray(new byte[100]));
                }
            }
        }
        return site.host.clock().nanoTime() - start;
    }

    /** A library that is opened anew forgets how long its drive was idle, and never ejects for an operator. */
    @Test
    void anAgentThatOnlyStagesKeepsTheLibraryWhileItWantsACartridge() throws Exception {
        TapeFixture site = new TapeFixture(directory, Timing.NONE, 1);
        site.run(() -> {
            site.addStore("A", 1, 20 << 20, TapeFixture.SMALL);
            site.addDirectoryStore("D");
            long ino = site.create("f", 100);
            site.archive();
            site.release(List.of(ino));
            ArchiveStore other = site.stores().getLast();
            other.deleteContents(
                    List.of(ArchiveRecord.of(site.facts(ino), other).location().object()));
            assertThat(site.library.remove(site.cartridges.get("A0"))).isTrue();

            site.request(List.of(ino));
            site.stageOnly = true;
            site.start(0);
            site.pause(150);
            assertThat(site.lines.toString()).containsOnlyOnce("cartridge A0 is wanted");
        });
    }

    /** One drive, and requests that keep it busy for more than an hour. */
    @Test
    void neitherAProgramNorTheWriterStarves() throws Exception {
        TapeFixture site = new TapeFixture(directory, LTO9, 1);
        site.run(() -> {
            site.addStore(
                    "A",
                    2,
                    SINGLE,
                    barcode -> new SimulatedCartridge(barcode, 150L << 16, SimulatedCartridge.LTO9_BYTES));
            List<Long> files = new ArrayList<>();
            for (int i = 0; i < 160; i++) {
                files.add(site.create("%05d".formatted(i), 100));
            }
            site.archive();
            site.release(files);
            site.cartridges.get("A0").spread(17_000_000_000_000L, new Random(SEED));
            site.request(files.subList(0, 140));
            site.start(0);
            site.await("the first file", () -> site.log.get(AgentCount.FILES_STAGED) > 0);

            site.assertRight(List.of(files.getLast()));
            long added = site.create("new", 100);
            site.await("the new file", () -> site.copies(added) == 1);
            assertThat(site.log.get(AgentCount.FILES_STAGED)).isLessThan(70);
        });
    }
}

package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.archive.tape.TapeFixture.MIB;
import static org.scoutfs.archive.tape.TapeFixture.SMALL;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.DirectoryStorage;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.host.DriftingClock;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;

/** Warm places are lost, and made anew from the cartridges. The volume lives on, and reads through them. */
class RebuildTest {
    @TempDir
    private Path directory;

    private TapeFixture site;
    private final Queue<String> said = new ConcurrentLinkedQueue<>();
    private volatile String stopAt = "never";
    private volatile boolean stopped;
    private int losses;
    private Scope scope = Scope.UNSEEN;

    private void run(int drives, TapeFixture.Step test) throws Exception {
        site = new TapeFixture(directory, Timing.NONE, drives);
        site.run(test);
    }

    private void losePlaces() {
        losses++;
        site.places.replaceAll(place -> place.resolveSibling(place.getFileName() + "-" + losses));
    }

    private String rebuild(String... ids) throws Exception {
        said.clear();
        stopped = false;
        List<ObjectStorage> storages = site.places.stream()
                .<ObjectStorage>map(place -> new DirectoryStorage(place, 1))
                .toList();
        long written = writes();
        FromTape.rebuild(storages, List.of(ids), scope, null, site.access(0), site.host, new Rebuild.Watch() {
            @Override
            public void line(String text) {
                said.add(text);
            }

            @Override
            public void progress(String text) {
                stopped |= text.contains(stopAt);
            }

            @Override
            public boolean isStopped() {
                return stopped;
            }
        });
        assertThat(writes()).isEqualTo(written);
        return String.join("\n", said);
    }

    private int writes() {
        return site.cartridges.values().stream()
                .mapToInt(SimulatedCartridge::size)
                .sum();
    }

    private List<CatalogState> states() throws IOException {
        return new Catalog(site.stores().getFirst().storage()).states();
    }

    private CartridgeRecord record(String barcode) throws IOException {
        return TapeStores.data(site.stores().getFirst()).cartridges().get(barcode);
    }

    private void close(String barcode) throws IOException {
        TapeStores.data(site.stores().getFirst())
                .cartridges()
                .put(record(barcode).with(State.FULL));
    }

    private void shelve(String barcode) throws IOException {
        assertThat(site.library.remove(site.cartridges.get(barcode))).isTrue();
    }

    private void insert(String barcode) {
        site.library.put(SimulatedLibrary.FIRST_SLOT + 20 + losses++, site.cartridges.get(barcode));
    }

    @Test
    @Tag("slow")
    void twoStoresComeBackAndAreAppendedTo() throws Exception {
        run(2, () -> {
            site.addStore("A", 3, 6 * MIB, SMALL);
            site.addStore("B", 1, 40 * MIB, SMALL);
            List<Long> files = new ArrayList<>(List.of(site.create("a/small", 10), site.create("large", 9 * MIB)));
            site.archive();
            site.release(files);
            List<CartridgeRecord> before =
                    TapeStores.data(site.stores().getFirst()).cartridges().all();
            TapeSettings settings = TapeStores.data(site.stores().getFirst()).settings();
            CatalogState latest = states().getLast();

            losePlaces();
            Path second = site.places.removeLast();
            assertThatThrownBy(this::rebuild)
                    .hasMessageContaining(
                            "2 stores, for 1 empty place: 000000000000000c (A0 A1 A2), 000000000000000e (B0)");
            assertThat(site.places.getFirst()).doesNotExist();
            site.places.add(second);
            assertThat(rebuild())
                    .contains(
                            site.places.getFirst() + " has the store 000000000000000c with 3 cartridges (A0 A1 A2)",
                            second + " has the store 000000000000000e with 1 cartridge (B0)",
                            "newer than that state: 0 files")
                    .doesNotContain("not seen");

            // The cartridges do not say how far they were read back.
            assertThat(TapeStores.data(site.stores().getFirst()).cartridges().all())
                    .usingRecursiveComparison()
                    .ignoringFields("readFiles")
                    .isEqualTo(before);
            assertThat(TapeStores.data(site.stores().getFirst()).settings()).isEqualTo(settings);
            assertThat(states().getLast()).isEqualTo(latest);
            files.add(site.create("later", 10));
            site.archive();
            site.release(files.subList(2, 3));
            site.places.removeLast();
            site.start(0);
            site.assertRight(files);
            assertThat(site.lines.toString()).contains("rebuilt from its cartridges");
        });
    }

    @Test
    void idsChooseThePlacesOfTheStores() throws Exception {
        run(2, () -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            site.addStore("B", 1, 20 * MIB, SMALL);
            site.create("file", 10);
            site.archive();
            String a = record("A0").label().store();
            String b = TapeStores.data(site.stores().getLast())
                    .cartridges()
                    .get("B0")
                    .label()
                    .store();

            for (List<String> ids : List.of(List.of(a, b), List.of(b, a))) {
                losePlaces();
                assertThat(rebuild(ids.toArray(String[]::new)))
                        .contains(
                                site.places.get(ids.indexOf(a)) + " has the store " + a + " with 1 cartridge (A0)",
                                site.places.get(ids.indexOf(b)) + " has the store " + b + " with 1 cartridge (B0)");
            }
        });
    }

    @Test
    void aRetiredCartridgeComesBackUnlessItWasExported() throws Exception {
        run(1, () -> {
            site.addStore("A", 2, 20 * MIB, SMALL);
            site.create("early", 10);
            site.archive();
            TapeStores.data(site.stores().getFirst()).cartridges().retire(record("A0"));
            site.create("late", 10);
            site.archive();

            losePlaces();
            assertThat(rebuild()).contains("with 2 cartridges (A0 A1)");

            shelve("A0");
            losePlaces();
            assertThat(rebuild()).contains("with 1 cartridge (A1)").doesNotContain("A0");
        });
    }

    @Test
    void aCartridgeFromTheShelfIsAddedLater() throws Exception {
        run(1, () -> {
            site.addStore("A", 2, 20 * MIB, SMALL);
            long early = site.create("early", 10);
            site.archive();
            close("A0");
            long late = site.create("late", 10);
            site.archive();
            site.release(List.of(early, late));
            CatalogState latest = states().getLast();

            shelve("A0");
            losePlaces();
            assertThat(rebuild()).contains("not seen: A0");
            assertThat(states().getLast()).isEqualTo(latest);
            site.archive();
            assertThat(site.stores().getFirst().damage().inos()).isEmpty();
            assertThat(record("A0").state()).isEqualTo(State.UNSEEN);
            assertThat(record("A0").isEmpty()).isFalse();

            List<CatalogState> used = states();
            insert("A0");
            assertThat(rebuild()).contains("read A0", "stays as it is").doesNotContain("read A1", "not seen");
            assertThat(states()).isEqualTo(used);
            site.start(0);
            site.assertRight(List.of(early, late));
        });
    }

    @Test
    @Tag("slow")
    void aCopyOfAClockThatWasAheadHidesNoLaterOne() throws Exception {
        run(1, () -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            site.archive();
            ObjectStorage place = site.stores().getFirst().storage();
            byte[] note = place.get("tape/catalog");
            DriftingClock ahead = new DriftingClock(site.cluster.simulation.clock(), site.host.threads());
            ahead.drift(1, TimeUnit.DAYS.toNanos(400));
            site.create("first", 10);
            site.archive(site.nodes.getFirst().host.by(ahead));
            // as if the agent was killed right after the filemark
            place.put("tape/catalog", note);

            site.create("second", 10);
            site.archive();
            CatalogState latest = states().getLast();
            losePlaces();
            rebuild();
            assertThat(states()).endsWith(latest);
        });
    }

    @Test
    @Tag("slow")
    void theStatesOfACartridgeThatComesBackDoNotHideLaterOnes() throws Exception {
        run(1, () -> {
            site.addStore("A", 2, 20 * MIB, SMALL);
            site.create("first", 10);
            site.archive();
            CatalogState shared = states().getLast();
            CartridgeRecord open = record("A0");
            close("A0");
            for (int i = 0; i < 3; i++) {
                site.create("f" + i, 10);
                site.archive();
            }
            List<CatalogState> unseen = states().stream()
                    .filter(state -> state.number() > shared.number())
                    .toList();

            shelve("A1");
            losePlaces();
            assertThat(rebuild()).contains("not seen: A1");
            assertThat(states()).endsWith(shared);
            assertThat(record("A0")).isEqualTo(open);
            site.pause(100);
            site.archive();
            CatalogState latest = states().getLast();
            assertThat(latest.number()).isGreaterThan(unseen.getLast().number());

            insert("A1");
            losePlaces();
            rebuild();
            assertThat(states()).contains(shared, unseen.getLast()).endsWith(latest);
        });
    }

    @Test
    @Tag("slow")
    void itGoesOnAfterAStopAndPastDamage() throws Exception {
        run(1, () -> {
            site.addStore("A", 2, 20 * MIB, SMALL);
            long early = site.create("early", 10);
            site.archive();
            close("A0");
            long late = site.create("late", 10);
            site.archive();
            CatalogState sound = states().getLast();
            site.create("newer", 10);
            site.archive();
            site.release(List.of(early, late));
            site.cartridges.get("A0").damage(0);
            site.cartridges.get("A1").damage(record("A1").last().position());

            losePlaces();
            stopAt = "A1: read";
            assertThatThrownBy(this::rebuild).isInstanceOf(InterruptedIOException.class);
            assertThat(site.places.getFirst().resolve("store")).doesNotExist();
            stopAt = "never";
            assertThat(rebuild()).contains("A0 has no label that can be read", "newer than that state: 1 file, added");

            assertThat(states()).contains(sound);
            assertThat(record("A0").state()).isEqualTo(State.SUSPECT);
            assertThat(record("A1").state()).isEqualTo(State.SUSPECT);
            site.start(0);
            site.assertRight(List.of(early, late));
        });
    }

    @Test
    @Tag("slow")
    void aPlaceThatHoldsSomethingElseIsRefused() throws Exception {
        run(1, () -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            assertThatThrownBy(() -> rebuild("00000000000000ff"))
                    .hasMessageContaining("is of the store 000000000000000c");
            losePlaces();
            assertThatThrownBy(this::rebuild).hasMessageContaining("have no complete catalog");
            losePlaces();
            Files.createDirectories(site.places.getFirst().resolve("mine"));
            assertThatThrownBy(this::rebuild).hasMessageContaining("holds mine");
        });
    }
}

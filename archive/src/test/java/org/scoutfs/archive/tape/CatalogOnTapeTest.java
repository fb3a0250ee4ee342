package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.scoutfs.archive.tape.TapeFixture.MIB;
import static org.scoutfs.archive.tape.TapeFixture.SMALL;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.catalog.Catalog;
import org.scoutfs.archive.catalog.CatalogState;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Limits;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.Timing;

/** When agents write the catalog to tape, and when they leave the tape alone. */
@Tag("slow")
class CatalogOnTapeTest {
    @TempDir
    private Path directory;

    private static List<String> catalogMembers(ArchiveStore store, String barcode) throws IOException {
        CartridgeRecord record = TapeStores.data(store).cartridges().get(barcode);
        List<String> names = new ArrayList<>();
        for (int number = 1; number <= record.last().fileNumber(); number++) {
            TapeStores.data(store)
                    .tarFile(new Address(barcode, record.label().labelling(), number, 0))
                    .members()
                    .stream()
                    .filter(member -> member.file().kind() == SourceFile.Kind.CATALOG)
                    .forEach(member -> names.add(member.file().path().latin1()));
        }
        return names;
    }

    private static boolean isLatestOnTape(TapeFixture site) throws IOException {
        for (ArchiveStore store : site.stores()) {
            CatalogState latest = new Catalog(store.storage()).latest();
            CopyNote copy = new CatalogOnTape(store, site.host).last();
            if (latest == null || copy == null || !copy.isOf(latest)) {
                return false;
            }
        }
        return true;
    }

    private static long motions(TapeFixture site) {
        SimulatedDrive drive = site.library.drive(0);
        return drive.count(SimulatedDrive.WRITE)
                + drive.count(SimulatedDrive.READ)
                + drive.count(SimulatedDrive.REWIND);
    }

    @Test
    void anIdleAgentMovesNoTapeNorDoesItsSuccessor() throws Exception {
        TapeFixture site = new TapeFixture(directory, Timing.NONE, 1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            site.addStore("B", 1, 20 * MIB, SMALL);
            long ino = site.create("d/f", 100);
            site.start(0);
            site.await("the copies", () -> site.copies(ino) == 2);
            site.pause(200);
            assertThat(isLatestOnTape(site)).isTrue();
            long before = motions(site);

            // past each timer of ten minutes, and many waiting times
            site.pause(620);
            site.stopAgents();
            site.start(0);
            site.pause(70);
            site.stopAgents();
            site.archive();

            assertThat(motions(site)).as("%s", site.lines).isEqualTo(before);
            assertThat(Files.readString(site.places.getFirst().resolve("status").resolve(site.volume.ident())))
                    .containsPattern("\"onTapeSeconds\":[1-9]");
        });
    }

    @Test
    void recordsGoToTapeSoonAndOtherChangesAfterTheWaitingTimeOrAtAStop() throws Exception {
        TapeFixture site = new TapeFixture(directory, Timing.NONE, 1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            ArchiveStore store = site.stores().getFirst();
            TapeSettings made = TapeStores.data(store).settings();
            Limits eager = new Limits(4 * MIB, 8 * MIB, 12 * MIB, MIB, 8);
            new TapeSettings(made.host(), made.library(), eager, 500, made.blockBytes(), Set.of())
                    .write(store.storage());
            site.start(0);
            site.await("the first copy", () -> isLatestOnTape(site));

            long ino = site.create("f", MIB);
            site.await("the record", () -> site.copies(ino) == 1);
            site.pause(130);
            assertThat(isLatestOnTape(site)).isTrue();

            site.create("empty", 0);
            site.pause(200);
            assertThat(isLatestOnTape(site)).isFalse();
            site.pause(310);
            assertThat(isLatestOnTape(site)).isTrue();

            site.create("late", 0);
            site.stopAgents();
            assertThat(isLatestOnTape(site)).isTrue();
            Catalog catalog = new Catalog(store.storage());
            assertThat(new CatalogOnTape(store, site.host).last().stateSeconds())
                    .isEqualTo(catalog.latest().unixSeconds());
            assertThat(catalogMembers(site.stores().getFirst(), "A0"))
                    .doesNotHaveDuplicates()
                    .filteredOn(name -> name.endsWith("/state"))
                    .hasSize(4);
        });
    }

    @Test
    void aSegmentThatIsMissingHoldsUpNoFile() throws Exception {
        TapeFixture site = new TapeFixture(directory, Timing.NONE, 1);
        site.run(() -> {
            site.addStore("A", 2, 20 * MIB, SMALL);
            site.start(0);
            site.await("the first copy", () -> isLatestOnTape(site));
            try (Stream<Path> segments = Files.list(site.places.getFirst().resolve("catalog/segments"))) {
                Files.delete(segments.findFirst().orElseThrow());
            }
            site.create("1", 30 * MIB);
            long ino = site.create("2", 10);
            site.await("the record", () -> site.copies(ino) == 1);
            assertThat(site.lines.toString()).contains("lack the latest state, will try again");
        });
    }

    @Test
    void aChangeOfTheSettingsAloneReachesTheCartridges() throws Exception {
        TapeFixture site = new TapeFixture(directory, Timing.NONE, 1);
        site.run(() -> {
            site.addStore("A", 1, 20 * MIB, SMALL);
            site.create("f", 100);
            site.archive();
            site.start(0);
            site.pause(300);
            site.stopAgents();
            site.start(0);
            site.pause(120);
            ArchiveSettings.change(
                    site.volume, site.host.clock(), settings -> settings.with(Setting.KEEP_PAST, 1_000_000L));
            site.pause(120);
            site.stopAgents();
            site.rebuild(Scope.UNSEEN);
            assertThat(ArchiveSettings.read(site.stores().getFirst()).value(Setting.KEEP_PAST))
                    .isEqualTo(1_000_000L);
        });
    }
}

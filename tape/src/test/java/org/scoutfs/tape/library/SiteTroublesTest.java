package org.scoutfs.tape.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.host.Simulation;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedLibrary;

/** What drives and libraries answer at a real site, by their makers' references. */
class SiteTroublesTest {
    private static final String ID = "changer-SIMLIBRARY";

    private Site site;

    @AfterEach
    void close() throws Exception {
        site.close();
    }

    private void run(int drives, int slots, Simulation.Body body) throws Exception {
        site = new Site(1, drives, slots);
        site.run(body);
    }

    @Test
    void allPathsToADriveAreHeldAndOtherHostsKeptOut() throws Exception {
        run(1, 3, () -> {
            site.devices.connectSecondPorts();
            site.restart();
            site.insert("A00001L9");
            try (Mount mount = site.mount("A00001L9")) {
                assertThat(site.library.drives()).isOne();
                assertThatThrownBy(() -> site.devices
                                .bus()
                                .open(site.devices.drive(0).port(1).name()))
                        .hasMessageContaining("in use");
                assertThatThrownBy(() -> new Drive(site.devices.drive(0).port(2), site.host.clock()).load())
                        .hasMessageContaining("reserved");
                assertThatThrownBy(() -> Library.claim(site.devices.busOfOtherHost(), ID, site.host, false))
                        .hasMessageContaining("partition it");
                site.label(mount, "store", "A00001L9");
            }
            site.library.close();
            Library.claim(site.devices.busOfOtherHost(), ID, site.host, false);
        });
    }

    @Test
    void theReservationOfADeadProcessIsFoundAgainOrTakenOver() throws Exception {
        run(2, 3, () -> {
            site.insert("A00001L9");
            site.use("A00001L9");
            site.devices.connectSecondPorts();
            site.restart();
            site.use("A00001L9");

            Library.claim(site.devices.busOfOtherHost(), ID, site.host, true);
            try (Library heir = Library.open(site.devices.busOfOtherHost(), ID, site.host, site.log::add)) {
                assertThat(heir.drives()).isEqualTo(2);
                assertThatThrownBy(() -> site.use("A00001L9")).hasMessageContaining("reserved");
            }
        });
    }

    @Test
    void aCartridgeThatLoadsNowhereIsSetAsideForLongerEachTime() throws Exception {
        run(2, 4, () -> {
            SimulatedCartridge broken = site.insert("A00001L9");
            broken.setLoadable(false);
            site.insert("A00002L9");
            for (int minutes = 0; minutes < 600; minutes += 15) {
                assertThatThrownBy(() -> site.use("A00001L9"))
                        .isInstanceOf(AbsentException.class)
                        .hasMessageContaining("A00001L9 is stuck");
                site.use("A00002L9");
                site.pass(15 * 60);
            }
            assertThat(broken.loads()).isBetween(4, 14);
            assertThat(site.library.state().drives())
                    .allMatch(drive -> drive.errors() == 0 && drive.why().isEmpty());
        });
    }

    @Test
    void cleaningIsWaitedFor() throws Exception {
        run(1, 3, () -> {
            site.insert("A00001L9");
            site.insert("A00002L9");
            site.use("A00001L9");
            site.devices.cleanNextDrive(Duration.ofMinutes(5));
            site.use("A00002L9");
            assertThat(site.stateOf(0).errors()).isZero();
            assertThat(site.log).isEmpty();
        });
    }

    @Test
    void aLargeInventoryIsReadInPagesAndOnce() throws Exception {
        run(1, 5000, () -> {
            for (int i = 0; i < 5000; i++) {
                site.devices.put(SimulatedLibrary.FIRST_SLOT + i, new SimulatedCartridge("A%05dL9".formatted(i)));
            }
            assertThat(site.library.barcodes()).hasSize(5000);
            long before = site.devices.count(0xb8);
            site.use("A00001L9");
            site.use("A04999L9");
            assertThat(site.devices.count(0xb8) - before)
                    .as("one request for each move")
                    .isEqualTo(3);
        });
    }

    @Test
    void barcodesMatchWithAndWithoutTheirMediaIds() throws Exception {
        run(1, 3, () -> {
            site.insert("A00001L9");
            site.insert("L9A00002");
            site.insert("A00003L8");
            site.library.addSpelling("A00002L9");
            site.library.addSpelling("A00003L9");
            assertThat(site.library.barcodes()).containsExactly("A00001L9", "A00002L9", "A00003L8");
            site.devices.setMediaIds(false);
            assertThat(site.library.importAll()).isEmpty();
            assertThat(site.library.barcodes()).contains("A00001");
            site.library.addSpelling("A00001L9");
            site.use("A00001L9");
        });
    }

    @Test
    void aSingleDriveNeedsNoIdentifier() throws Exception {
        run(1, 3, () -> {
            site.devices.hideIdentifiers();
            site.insert("A00001L9");
            site.use("A00001L9");
        });
    }

    @Test
    void aSecondDriveSettlesAReadError() throws Exception {
        run(2, 3, () -> {
            site.insert("A00001L9");
            int first;
            try (Mount mount = site.mount("A00001L9")) {
                first = site.numberOf(mount);
                mount.noteRead();
                assertThat(mount.confirmsDamage()).isFalse();
            }
            try (Mount mount = site.mount("A00001L9")) {
                assertThat(site.numberOf(mount)).isNotEqualTo(first);
                mount.noteRead();
                assertThat(mount.confirmsDamage()).isTrue();
            }
        });
    }

    @Test
    void aSecondCartridgeBlamesTheOnlyDrive() throws Exception {
        run(1, 3, () -> {
            for (String barcode : List.of("A00001L9", "A00002L9")) {
                site.insert(barcode);
                try (Mount mount = site.mount(barcode)) {
                    assertThat(mount.confirmsDamage()).isEqualTo(barcode.equals("A00001L9"));
                }
            }
        });
    }

    @Test
    void labellingPassesHarmlessAnswersAndFormatsOnlyByForce() throws Exception {
        run(1, 3, () -> {
            site.insert("A00001L9");
            site.insert("A00002L9").partition();
            site.devices.drive(0).reportNewTapeAsError();
            site.devices.drive(0).announce(0x6_2a_12);
            try (Mount mount = site.mount("A00001L9")) {
                site.label(mount, "store", "A00001L9");
            }
            try (Mount mount = site.mount("A00002L9")) {
                assertThatThrownBy(() -> site.label(mount, "store", "A00002L9")).hasMessageContaining("has partitions");
                Cartridge.labelByForce(
                        mount.drive(), Label.create(site.host, "store", "A00002L9", Label.MIN_BLOCK_BYTES));
                assertThat(mount.drive().isPartitioned()).isFalse();
            }
        });
    }
}

package org.scoutfs.tape.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.scoutfs.tape.library.Site.NEVER;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.SimulatedDrive.Fault;

/** One drive without a robot. */
class OperatorTest {
    private Site site;
    private SimulatedDrive drive;
    private Library library;

    @BeforeEach
    void open() throws IOException {
        site = new Site(1, 1, 0);
        drive = site.devices.drive(0);
        library = site.library;
    }

    @AfterEach
    void close() throws Exception {
        site.close();
    }

    @Test
    void knowsACartridgeByItsLabelOfAnyStore() throws Exception {
        site.run(() -> {
            assertThat(library.hasRobot()).isFalse();
            assertThatThrownBy(() -> library.mountInserted(NEVER)).isInstanceOf(AbsentException.class);
            insertAndLabel("A +%/1");
            assertThat(library.barcodes()).containsExactly("A +%/1");
            assertThat(library.state().loads()).isOne();
            assertThatThrownBy(() -> site.mount("B")).isInstanceOf(AbsentException.class);
            assertThatThrownBy(() -> library.mountBoth("A +%/1", "B", NEVER)).hasMessageContaining("two tape drives");
            site.restart();
            site.use("A +%/1");
        });
    }

    @Test
    void neitherMovesNorEjectsAnIdleCartridge() throws Exception {
        site.run(() -> {
            insertAndLabel("A");
            assertStandsStill();
            drive.remove();
            drive.insert(new SimulatedCartridge("foreign"));
            try (Mount mount = library.mountInserted(NEVER)) {
                mount.drive().rewind();
                mount.drive().write(MemorySegment.ofArray(new byte[100]));
                mount.drive().writeFilemark();
            }
            assertThat(library.barcodes()).isEmpty();
            assertThat(library.state().leftOut()).singleElement().asString().contains("no readable label");
            assertStandsStill();
        });
    }

    @Test
    void ejectsForAWantedCartridgeWhenIdleAndNoticesTheNext() throws Exception {
        site.run(() -> {
            SimulatedCartridge a = insertAndLabel("A");
            library.export("A", NEVER);
            assertThat(drive.isThreaded()).isFalse();
            drive.remove();
            insertAndLabel("B");
            Mount mount = site.mount("B");
            wantFor("A", 120);
            mount.close();
            wantFor("A", 25);
            assertThat(drive.count(0x1b)).isOne();
            wantFor("A", 90);
            assertThat(site.log.getLast()).isEqualTo("cartridge B is ejected from drive SIM0000000; insert A");
            assertThat(library.barcodes()).isEmpty();
            drive.remove();
            drive.insert(a);
            wantFor("A", 30);
            assertThat(library.barcodes()).containsExactly("A");
            assertThat(library.state().wanted()).isEmpty();
        });
    }

    @Test
    void noticesAChangeThatOnlyAHolderWasToldOf() throws Exception {
        site.run(() -> {
            SimulatedCartridge a = insertAndLabel("A");
            drive.remove();
            insertAndLabel("B");
            try (Mount mount = site.mount("B")) {
                drive.remove();
                drive.insert(a);
                mount.drive().awaitReady();
            }
            assertThatThrownBy(() -> site.mount("B")).isInstanceOf(AbsentException.class);
            site.use("A");
        });
    }

    @Test
    void getsOverEachFaultAtEachCommandOfAChange() throws Exception {
        site.run(() -> {
            SimulatedCartridge a = insertAndLabel("A");
            drive.remove();
            SimulatedCartridge b = insertAndLabel("B");
            for (Fault fault : new Fault[] {Fault.RESET, Fault.POWER_FAILURE, Fault.LOST_ANSWER}) {
                for (int commands = 0; commands < 30; commands++) {
                    SimulatedCartridge next = commands % 2 == 0 ? a : b;
                    drive.remove();
                    drive.insert(next);
                    drive.failAfter(commands, fault);
                    Mount mount = site.mount(next.barcode());
                    drive.failAfter(0, null);
                    site.numberOf(mount);
                    mount.close();
                }
            }
        });
    }

    @Test
    void keepsTheCartridgeWhileTheDriveRests() throws Exception {
        site.run(() -> {
            insertAndLabel("A");
            for (int i = 0; i < 3; i++) {
                try (Mount mount = site.mount("A")) {
                    drive.failAfter(0, Fault.LOST_ANSWER);
                    mount.failed(catchThrowableOfType(IOException.class, mount.drive()::rewind));
                }
            }
            assertThatThrownBy(() -> site.mount("A")).hasMessageContaining("failed 3 times in a row");
            site.pass(640);
            site.use("A");
        });
    }

    @Test
    void reportsADriveThatVanishesAndFindsItAgain() throws Exception {
        site.run(() -> {
            insertAndLabel("A");
            site.devices.setPlugged(drive, false);
            site.pass(60);
            assertThat(library.state().problem()).contains("is not among the tape devices");
            assertThatThrownBy(library::barcodes)
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(TapeException.class);
            site.devices.setPlugged(drive, true);
            site.use("A");
            assertThat(library.state().problem()).isEmpty();
        });
    }

    private SimulatedCartridge insertAndLabel(String barcode) throws IOException {
        SimulatedCartridge cartridge = new SimulatedCartridge(barcode);
        drive.insert(cartridge);
        try (Mount mount = library.mountInserted(NEVER)) {
            assertThat(mount.barcode()).isEmpty();
            site.label(mount, "store of " + barcode, barcode);
        }
        return cartridge;
    }

    private void wantFor(String barcode, int seconds) throws InterruptedException {
        for (int passed = 0; passed < seconds; passed += 5) {
            library.want(barcode);
            site.pass(5);
        }
    }

    private void assertStandsStill() throws InterruptedException {
        long rewinds = drive.count(SimulatedDrive.REWIND);
        long reads = drive.count(SimulatedDrive.READ);
        site.pass(7200);
        assertThat(drive.count(SimulatedDrive.REWIND)).isEqualTo(rewinds);
        assertThat(drive.count(SimulatedDrive.READ)).isEqualTo(reads);
        assertThat(drive.isThreaded()).isTrue();
    }
}

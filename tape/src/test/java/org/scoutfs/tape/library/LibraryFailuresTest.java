package org.scoutfs.tape.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.scoutfs.tape.library.Site.NEVER;
import static org.scoutfs.tape.sim.SimulatedLibrary.FIRST_SLOT;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.tape.library.LibraryState.Use;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive.Fault;
import org.scoutfs.tape.sim.SimulatedLibrary;

/** A library with a robot and two drives, and one thing that goes wrong. */
class LibraryFailuresTest {
    private Site site;
    private SimulatedLibrary devices;
    private Library library;
    private SimulatedCartridge a;
    private SimulatedCartridge b;

    @BeforeEach
    void fill() throws IOException {
        site = new Site(1, 2, 6);
        devices = site.devices;
        library = site.library;
        a = site.insert("A");
        b = site.insert("B");
        site.insert("C");
    }

    @AfterEach
    void close() throws Exception {
        site.close();
    }

    @Test
    void usesOnlyTheDrivesOfThisHostUntilOthersCome() throws Exception {
        site.run(() -> {
            devices.setPlugged(devices.drive(1), false);
            devices.drive(1).insert(new SimulatedCartridge("X"));
            assertThat(List.of(site.use("A"), site.use("B"))).containsOnly(0);
            assertThatThrownBy(() -> site.mount("X")).hasMessageContaining("a drive that this host does not have");
            devices.setPlugged(devices.drive(1), true);
            site.pass(31);
            assertThat(library.drives()).isEqualTo(2);
            assertThat(site.use("X")).isOne();
        });
    }

    @Test
    void doesNotGuessWhichDriveIsWhich() throws Exception {
        site.run(() -> {
            devices.hideIdentifiers();
            assertThatThrownBy(() -> site.mount("A")).hasMessageContaining("does not report the serial numbers");
            assertThat(library.drives()).isZero();
            assertThat(devices.count(0xa5)).isZero();
        });
    }

    @Test
    void usesWhatAKilledProcessLeftThreadedOrEjected() throws Exception {
        site.run(() -> {
            List<Mount> mounts = library.mountBoth("A", "B", NEVER);
            mounts.getLast().drive().unload();
            site.restart();
            site.use("A");
            site.use("B");
            assertThat(a.loads()).isOne();
        });
    }

    @Test
    void aCartridgeThatIsStuckInADriveIsAbsentUntilItComesOut() throws Exception {
        site.run(() -> {
            int drive = site.use("A");
            site.use("B");
            a.setStuck(true);
            assertThat(site.use("C")).isNotEqualTo(drive);
            site.pass(1500);
            assertThat(library.state().stuck()).containsExactly("A");
            assertThat(site.stateOf(drive).use()).isEqualTo(Use.FAILED);
            assertThatThrownBy(() -> site.mount("A"))
                    .isInstanceOf(AbsentException.class)
                    .hasMessageContaining("stuck");
            assertThat(site.log).hasSize(2);
            a.setStuck(false);
            site.pass(800);
            assertThat(library.drives()).isEqualTo(2);
            site.use("A");
        });
    }

    @Test
    void aCartridgeThatIsStuckInItsSlotCostsNoDrive() throws Exception {
        site.run(() -> {
            a.setStuck(true);
            for (int i = 0; i < 4; i++) {
                assertThatThrownBy(() -> site.mount("A")).isInstanceOf(AbsentException.class);
                assertThat(library.barcodes()).containsExactly("B", "C");
                assertThat(library.drives()).isEqualTo(2);
                site.pass(640);
            }
            a.setStuck(false);
            site.use("A");
        });
    }

    @Test
    void findsTheDriveOfACartridgesGenerationAndRemembersIt() throws Exception {
        site.run(() -> {
            int first = site.use("A");
            devices.drive(1 - first).refuseCartridges("B");
            assertThat(site.use("B")).isEqualTo(first);
            assertThat(b.loads()).isEqualTo(2);
            site.pass(800);
            library.drain(Set.of(devices.drive(1 - first).serial()));
            site.use("A");
            library.drain(Set.of());
            for (Mount mount : library.mountBoth("A", "B", NEVER)) {
                site.numberOf(mount);
                mount.close();
            }
            assertThat(b.loads()).isEqualTo(3);
            List.of(0, 1).forEach(drive -> devices.drive(drive).refuseCartridges("C"));
            assertThatThrownBy(() -> site.mount("C")).hasMessageContaining("generation");
            assertThat(library.drives()).isEqualTo(2);
        });
    }

    @Test
    void takesAnotherDriveAfterAMediumError() throws Exception {
        site.run(() -> {
            try (Mount mount = site.mount("A")) {
                site.label(mount, "store", "A");
            }
            a.damage(0);
            int last = -1;
            for (int i = 0; i < 4; i++) {
                try (Mount mount = site.mount("A")) {
                    int drive = site.numberOf(mount);
                    assertThat(drive).isNotEqualTo(last);
                    last = drive;
                    mount.failed(new IOException(catchThrowableOfType(
                            IOException.class, () -> mount.drive().read(MemorySegment.ofArray(new byte[4096])))));
                }
            }
            assertThat(library.drives()).isEqualTo(2);
            assertThat(site.stateOf(last).errors()).isEqualTo(2);
        });
    }

    @Test
    void restsADriveThatFailsThreeTimesInARow() throws Exception {
        site.run(() -> {
            int drive = site.use("A");
            for (int i = 0; i < 3; i++) {
                assertThat(library.drives()).isEqualTo(2);
                try (Mount mount = site.mount("A")) {
                    devices.drive(drive).failAfter(0, Fault.LOST_ANSWER);
                    mount.failed(catchThrowableOfType(IOException.class, mount.drive()::rewind));
                }
            }
            assertThat(site.stateOf(drive).why()).startsWith("failed 3 times in a row");
            assertThat(site.use("A")).isNotEqualTo(drive);
            site.pass(640);
            assertThat(library.drives()).isEqualTo(2);
        });
    }

    @Test
    void findsDevicesAgainThatHadVanished() throws Exception {
        site.run(() -> {
            int drive = site.use("A");
            devices.setPlugged(devices.drive(drive), false);
            assertThatThrownBy(() -> site.mount("A")).isInstanceOf(AbsentException.class);
            assertThat(site.use("B")).isNotEqualTo(drive);
            devices.setPlugged(devices, false);
            assertThatThrownBy(() -> site.mount("C")).hasMessageContaining("changer-SIMLIBRARY is not among");
            assertThat(library.state().problem()).contains("changer-SIMLIBRARY");
            devices.setPlugged(devices, true);
            devices.setPlugged(devices.drive(drive), true);
            site.pass(200);
            assertThat(library.state().problem()).isEmpty();
            assertThat(library.drives()).isEqualTo(2);
            site.use("A");
        });
    }

    @Test
    void takesInventoryAgainAfterTheDoorWasOpen() throws Exception {
        site.run(() -> {
            site.use("C");
            devices.setDoorOpen(true);
            assertThatThrownBy(() -> site.mount("A")).hasMessageContaining("door");
            devices.put(FIRST_SLOT, b);
            devices.put(FIRST_SLOT + 1, null);
            devices.put(FIRST_SLOT + 2, a);
            devices.setDoorOpen(false);
            site.use("A");
            site.use("B");
            assertThat(library.barcodes()).containsExactly("A", "B", "C");
            assertThat(library.state().stuck()).isEmpty();
        });
    }

    @Test
    void getsOverEachFaultAtEachCommandOfAChange() throws Exception {
        site.run(() -> {
            library.drain(Set.of(devices.drive(1).serial()));
            site.use("B");
            for (Fault fault : List.of(Fault.RESET, Fault.POWER_FAILURE, Fault.LOST_ANSWER)) {
                for (int commands = 0; commands < 40; commands++) {
                    devices.failAfter(commands, fault);
                    site.use("A");
                    devices.drive(0).failAfter(commands, fault);
                    try (Mount mount = site.mount("B")) {
                        devices.drive(0).failAfter(0, null);
                        site.numberOf(mount);
                    }
                }
            }
            assertThat(site.log).isEmpty();
            assertThat(devices.addressOf(a)).isEqualTo(FIRST_SLOT);
        });
    }
}

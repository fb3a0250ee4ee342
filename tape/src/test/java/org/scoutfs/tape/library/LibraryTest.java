package org.scoutfs.tape.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.tape.library.Site.NEVER;
import static org.scoutfs.tape.sim.SimulatedLibrary.FIRST_SLOT;
import static org.scoutfs.tape.sim.SimulatedLibrary.MAIL_SLOT;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.tape.library.LibraryState.Use;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedLibrary;

/** A library with a robot and two drives, in which nothing breaks. */
class LibraryTest {
    private Site site;
    private SimulatedLibrary devices;
    private Library library;
    private SimulatedCartridge a;
    private SimulatedCartridge b;

    @BeforeEach
    void fill() throws IOException {
        site = new Site(1, 2, 8);
        devices = site.devices;
        library = site.library;
        a = site.insert("A");
        b = site.insert("B");
        site.insert("C");
        site.insert("D");
    }

    @AfterEach
    void close() throws Exception {
        site.close();
    }

    @Test
    void findsTheChangerElseTheOnlyDrive() throws IOException {
        assertThat(Library.find(devices.bus(), null)).isEqualTo("changer-SIMLIBRARY");
        assertThat(Library.find(devices.bus(), "drive SIM0000001")).isEqualTo("drive-SIM0000001");
        try (ScsiDevice busy = devices.bus().open(devices.name())) {
            assertThatThrownBy(() -> Library.find(devices.bus(), null)).hasMessageContainingAll(busy.name(), "in use");
        }
        devices.setPlugged(devices, false);
        assertThatThrownBy(() -> Library.find(devices.bus(), null)).hasMessageContaining("several tape drives");
        devices.setPlugged(devices.drive(1), false);
        assertThat(Library.find(devices.bus(), null)).isEqualTo("drive-SIM0000000");
        devices.setPlugged(devices.drive(0), false);
        assertThatThrownBy(() -> Library.find(devices.bus(), null)).hasMessageContaining("no tape drive or changer");
    }

    @Test
    void leavesOutCleaningCartridgesDuplicatesAndThoseWithoutBarcode() throws Exception {
        site.run(() -> {
            List.of("CLN001L1", "D", "").forEach(site::insert);
            assertThat(library.barcodes()).containsExactly("A", "B", "C");
            assertThat(library.state().leftOut()).hasSize(2).isEqualTo(site.log);
            assertThatThrownBy(() -> site.mount("D"))
                    .isInstanceOf(AbsentException.class)
                    .hasMessageContaining("take out all but one");
        });
    }

    @Test
    void takesTheDriveThatHasItThenAnEmptyOneThenTheLongestIdle() throws Exception {
        site.run(() -> {
            int first = site.use("A");
            assertThat(site.use("B")).isNotEqualTo(first);
            site.pass(1);
            assertThat(site.use("A")).isEqualTo(first);
            assertThat(site.use("C")).isNotEqualTo(first);
            assertThat(devices.addressOf(b)).isEqualTo(FIRST_SLOT + 1);
            assertThat(library.isLoaded("A")).isTrue();
            assertThat(library.isLoaded("B")).isFalse();
            assertThat(a.loads()).isOne();
            assertThat(library.state().loads()).isEqualTo(3);
        });
    }

    @Test
    void servesInOrderAndShowsHoldersWhomTheyKeepWaiting() throws Exception {
        site.run(() -> {
            Mount one = site.mount("A");
            Mount other = site.mount("B");
            List<String> order = new ArrayList<>();
            Future<Mount> same = site.spawn(() -> site.mount("A"));
            assertThat(one.othersWaitNanos()).isEqualTo(Duration.ofSeconds(1).toNanos());
            assertThat(other.othersWaitNanos()).isZero();
            Future<?> both = site.spawn(() -> {
                for (Mount mount : library.mountBoth("D", "C", NEVER)) {
                    site.numberOf(mount);
                    order.add(mount.barcode());
                    mount.close();
                }
                return null;
            });
            Future<?> last = site.spawn(() -> {
                site.use("B");
                return order.add("B");
            });
            assertThat(other.othersWaitNanos()).isEqualTo(Duration.ofSeconds(2).toNanos());
            other.close();
            one.close();
            site.pass(300);
            assertThat(order).isEmpty();
            same.get().close();
            both.get();
            last.get();
            assertThat(order).containsExactly("D", "C", "B");
        });
    }

    @Test
    void cancellingAndClosingEndTheWaitAndFreeTheDevices() throws Exception {
        site.run(() -> {
            Mount held = site.mount("A");
            AtomicBoolean cancel = new AtomicBoolean();
            Future<Mount> cancelled = site.spawn(() -> library.mount("A", cancel::get));
            cancel.set(true);
            site.pass(2);
            assertThat(cancelled.exceptionNow()).isInstanceOf(InterruptedIOException.class);
            assertThat(held.othersWaitNanos()).isZero();
            Future<Mount> closed = site.spawn(() -> site.mount("A"));
            library.close();
            assertThatThrownBy(closed::get).hasCauseInstanceOf(InterruptedIOException.class);
            assertThatThrownBy(held.drive()::rewind).hasMessageContaining("closed");
            held.close();
            try (Library next = Library.open(devices.bus(), "changer-SIMLIBRARY", site.host, site.log::add)) {
                next.mount("A", NEVER).close();
                assertThat(next.drives()).isEqualTo(2);
            }
            assertThat(a.loads()).isOne();
            assertThat(site.log).isEmpty();
        });
        assertThat(site.simulation.liveThreads()).isEmpty();
    }

    @Test
    void unloadsIdleDrivesAndThenOnlyPolls() throws Exception {
        site.run(() -> {
            site.pass(3600);
            assertThat(devices.count(0x00)).isZero();
            int drive = site.use("A");
            site.pass(590);
            assertThat(devices.drive(drive).isThreaded()).isTrue();
            site.pass(200);
            assertThat(devices.addressOf(a)).isEqualTo(FIRST_SLOT);
            long inventories = devices.count(0xb8);
            long polls = devices.count(0x00);
            site.pass(3600);
            assertThat(devices.count(0xa5)).isEqualTo(2);
            assertThat(devices.count(0xb8) - inventories).isLessThanOrEqualTo(4 * 5);
            assertThat(devices.count(0x00) - polls).isBetween(100L, 130L);
        });
    }

    @Test
    void exportsOnceTheMountEndsAndImports() throws Exception {
        site.run(() -> {
            Mount mount = site.mount("A");
            Future<?> export = site.spawn(() -> {
                library.export("A", NEVER);
                return null;
            });
            assertThat(mount.othersWaitNanos()).isPositive();
            mount.close();
            export.get();
            library.export("B", NEVER);
            assertThat(devices.addressOf(a)).isEqualTo(MAIL_SLOT);
            assertThat(library.barcodes()).containsExactly("C", "D");
            assertThatThrownBy(() -> library.export("C", NEVER)).hasMessageContaining("no mail slot is free");
            assertThatThrownBy(() -> library.export("X", NEVER)).isInstanceOf(AbsentException.class);
            assertThat(library.importAll()).containsExactly("A", "B");
            assertThat(library.barcodes()).hasSize(4);
        });
    }

    @Test
    void takesInOnlyWantedCartridges() throws Exception {
        site.run(() -> {
            library.want("X");
            library.want("X");
            library.want("Z");
            site.pass(10);
            assertThat(library.state().wanted()).containsExactly("X", "Z");
            assertThat(site.log).hasSize(2);
            devices.put(MAIL_SLOT, new SimulatedCartridge("Y"));
            devices.put(MAIL_SLOT + 1, new SimulatedCartridge("X"));
            site.pass(20);
            assertThat(library.barcodes()).contains("X").doesNotContain("Y");
            assertThat(library.state().wanted()).containsExactly("Z");
            site.pass(40);
            assertThat(library.state().wanted()).isEmpty();
        });
    }

    @Test
    void emptiesADrainedDriveWhenItsMountEnds() throws Exception {
        site.run(() -> {
            Mount mount = site.mount("A");
            int drive = site.numberOf(mount);
            library.drain(Set.of(devices.drive(drive).serial()));
            assertThat(mount.othersWaitNanos())
                    .isGreaterThan(Duration.ofDays(365).toNanos());
            assertThat(library.drives()).isOne();
            assertThatThrownBy(() -> library.mountBoth("B", "C", NEVER)).hasMessageContaining("two tape drives");
            mount.close();
            site.pass(120);
            assertThat(devices.addressOf(a)).isEqualTo(FIRST_SLOT);
            assertThat(site.stateOf(drive).use()).isEqualTo(Use.DRAINED);
            assertThat(List.of(site.use("A"), site.use("B"))).doesNotContain(drive);
            library.drain(Set.of(devices.drive(1 - drive).serial()));
            assertThat(site.use("B")).isEqualTo(drive);
        });
    }

    @Test
    void keepsTapeAlertAndTheRequestForCleaning() throws Exception {
        site.run(() -> {
            int drive = site.use("A");
            devices.drive(drive).alert(20);
            site.use("A");
            site.use("A");
            assertThat(site.stateOf(drive).needsCleaning()).isTrue();
            assertThat(site.log).singleElement().asString().endsWith("with cartridge A: TapeAlert 20 clean now");
            site.use("B");
            assertThat(site.use("C")).isEqualTo(drive);
            assertThat(site.stateOf(drive).needsCleaning()).isFalse();
        });
    }
}

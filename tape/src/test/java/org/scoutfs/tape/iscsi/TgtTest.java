package org.scoutfs.tape.iscsi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.scoutfs.tape.device.Failing.assertFails;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.host.SystemHost;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.device.Changer;
import org.scoutfs.tape.device.DeviceStatus;
import org.scoutfs.tape.device.DeviceStatus.State;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.Drive.Written;
import org.scoutfs.tape.device.Element;
import org.scoutfs.tape.device.Identity;
import org.scoutfs.tape.device.TapeException.Kind;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;
import org.scoutfs.tape.selftest.Selftest;
import org.scoutfs.tape.selftest.Stop;

/** Drive and changer against the SCSI target tgt. */
@Tag("slow")
class TgtTest {
    static final int BLOCK_BYTES = 256 << 10;

    private final SystemHost host = new SystemHost();
    private Lab lab;
    private Process server;
    private Changer changer;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        lab = new Lab(dir);
        server = Tgt.start(lab);
        changer = new Changer(new Tgt(lab.connect(Tgt.CHANGER)), host.clock());
        changer.awaitReady();
    }

    @AfterEach
    void end() throws Exception {
        if (lab != null) {
            lab.end();
        }
        host.close();
    }

    @Test
    void takesInventoryAndMatchesDrivesBySerialNumber() throws IOException {
        assertThat(changer.identity().type()).isEqualTo(Identity.Type.CHANGER);
        List<Element> elements = changer.elements();
        assertThat(elements)
                .extracting(Element::type, Element::address, Element::barcode, Element::cleaning)
                .containsExactly(
                        tuple(Element.Type.ROBOT, 10, "", false),
                        tuple(Element.Type.SLOT, 100, "T00001L9", false),
                        tuple(Element.Type.SLOT, 101, "T00002L9", false),
                        tuple(Element.Type.SLOT, 102, "T00003L9", false),
                        tuple(Element.Type.SLOT, 103, "CLN001L1", true),
                        tuple(Element.Type.SLOT, 104, "", false),
                        tuple(Element.Type.SLOT, 105, "", false),
                        tuple(Element.Type.MAIL_SLOT, 50, "", false),
                        tuple(Element.Type.DRIVE, 1, "", false),
                        tuple(Element.Type.DRIVE, 2, "", false));
        for (int lun = 1; lun <= 2; lun++) {
            Identity identity = drive(lun).identity();
            assertThat(identity.serial()).isEqualTo("D" + lun);
            assertThat(Changer.elementOf(identity, elements).map(Element::address))
                    .contains(lun);
        }
    }

    @Test
    void movesCartridgesAndNamesWhatPreventsIt() throws IOException {
        changer.move(101, 50);
        assertThat(changer.elements())
                .filteredOn(element -> element.barcode().equals("T00002L9"))
                .extracting(Element::address)
                .containsExactly(50);
        assertFails(Kind.SOURCE_EMPTY, () -> changer.move(101, 1));
        assertFails(Kind.DESTINATION_FULL, () -> changer.move(100, 50));
        assertFails(Kind.NO_MEDIUM, drive(1)::awaitReady);
    }

    @Test
    void anotherDriveReadsAndAppendsToWhatOneWrote() throws IOException {
        Drive first = loaded(100, 1);
        assertFails(Kind.END_OF_DATA, () -> first.read(block(0)));
        first.rewind();
        for (int file = 0; file < 3; file++) {
            first.write(block(file));
            first.write(block(10 + file));
            assertThat(file < 2 ? first.writeFilemarkImmediate() : first.writeFilemark())
                    .isEqualTo(Written.OK);
        }
        assertThat(first.locate(1)).isFalse();
        assertThat(first.capacity()).isEmpty();
        assertThat(first.alerts()).isEmpty();
        first.unload();

        Drive second = loaded(1, 2);
        second.spaceToEnd();
        second.write(block(3));
        second.writeFilemark();
        second.rewind();
        second.spaceFilemarks(2);
        assertReads(second, 2, 12);
        assertReads(second, 3);
        assertFails(Kind.END_OF_DATA, () -> second.read(block(0)));
        second.rewind();
        assertFails(Kind.END_OF_DATA, () -> second.spaceFilemarks(5));
    }

    @Test
    void theBlockThatBringsEarlyWarningIsWritten() throws IOException {
        Drive drive = loaded(102, 1);
        int count = 1;
        while (drive.write(block(count - 1)) == Written.OK) {
            assertThat(++count).isLessThan(12);
        }
        drive.writeFilemark();
        drive.rewind();
        assertReads(drive, IntStream.range(0, count).toArray());
    }

    @Test
    void aLostTargetEndsWriting() throws Exception {
        Drive drive = loaded(100, 1);
        drive.write(block(0));
        server.destroyForcibly().waitFor();
        assertFails(Kind.TRANSPORT, () -> drive.write(block(1)));
        assertFails(Kind.POSITION_LOST, drive::writeFilemark);
    }

    @Test
    void aSelftestPassesInOneDriveAndThenInTheOther() throws IOException {
        Map<String, String> report = new HashMap<>();
        for (int lun = 1; lun <= 2; lun++) {
            changer.move(lun == 1 ? 100 : 1, lun);
            new Selftest(host, drive(lun), new Stop(), report::put).run(8 << 20);
        }
        assertThat(report)
                .containsEntry("label", "written over a former selftest")
                .containsEntry("scan", "5 sound archives with 43 files");
    }

    @Test
    void statusTellsEmptyDrivesFromLoadedOnes() throws IOException {
        changer.move(100, 2);
        List<DeviceStatus> devices = new ArrayList<>();
        for (int lun = 0; lun <= Tgt.CHANGER; lun++) {
            devices.add(DeviceStatus.of(new Tgt(lab.connect(lun)), host.clock()));
        }
        assertThat(devices)
                .extracting(DeviceStatus::state)
                .containsExactly(State.FAILED, State.EMPTY, State.READY, State.READY);
        assertThat(devices.getFirst().problem()).isEqualTo("lun0 is neither a tape drive nor a changer");
        assertThat(devices.getLast().elements()).hasSize(10);
    }

    @Test
    void aLibraryLoadsByBarcodeAndTheNextFindsWhatItLeftInDrives(@TempDir Path locks) throws IOException {
        TgtBus bus = new TgtBus(server.pid(), locks);
        String id = Library.find(bus, null);
        List<String> log = new ArrayList<>();
        try (Library library = Library.open(bus, id, host, log::add)) {
            assertThat(library.drives()).isEqualTo(2);
            assertThat(library.barcodes()).containsExactly("T00001L9", "T00002L9", "T00003L9");
            for (String barcode : library.barcodes()) {
                try (Mount mount = library.mount(barcode, () -> false)) {
                    Cartridge.label(mount.drive(), Label.create(host, "store", barcode, BLOCK_BYTES));
                }
            }
            assertThatThrownBy(() -> Library.find(bus, null)).hasMessageContaining("in use");
        }
        try (Library library = Library.open(bus, id, host, log::add)) {
            for (Mount mount : library.mountBoth("T00001L9", "T00003L9", () -> false)) {
                assertThat(Cartridge.open(mount.drive(), "store").label().barcode())
                        .isEqualTo(mount.barcode());
                mount.close();
            }
            assertThat(library.state().loads()).isOne();
            library.export("T00003L9", () -> false);
            assertThat(library.state().inMailSlots()).containsExactly("T00003L9");
            assertThat(library.importAll()).containsExactly("T00003L9");
        }
        assertThat(log).containsExactly("cartridge T00003L9 is imported");
        try (Library alone = Library.open(bus, Library.find(bus, "lun2"), host, log::add)) {
            assertThat(alone.barcodes()).containsExactly("T00001L9");
        }
    }

    private Drive drive(int lun) throws IOException {
        return new Drive(new Tgt(lab.connect(lun)), host.clock());
    }

    private Drive loaded(int from, int lun) throws IOException {
        changer.move(from, lun);
        Drive drive = drive(lun);
        drive.load();
        drive.useVariableBlocks();
        assertThat(drive.isWriteProtected()).isFalse();
        assertThat(drive.blockLimits().maxBytes()).isEqualTo(1 << 20);
        return drive;
    }

    static MemorySegment block(int number) {
        byte[] bytes = new byte[BLOCK_BYTES];
        new Random(number).nextBytes(bytes);
        return MemorySegment.ofArray(bytes);
    }

    /** These blocks, then a filemark. */
    static void assertReads(Drive drive, int... numbers) throws IOException {
        MemorySegment buffer = MemorySegment.ofArray(new byte[BLOCK_BYTES]);
        for (int number : numbers) {
            assertThat(drive.read(buffer)).isEqualTo(BLOCK_BYTES);
            assertThat(buffer.mismatch(block(number))).as("block %d", number).isEqualTo(-1);
        }
        assertThat(drive.read(buffer)).isEqualTo(Drive.FILEMARK);
    }
}

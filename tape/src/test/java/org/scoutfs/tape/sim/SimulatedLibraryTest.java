package org.scoutfs.tape.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.scoutfs.tape.sim.SimulatedLibrary.FIRST_DRIVE;
import static org.scoutfs.tape.sim.SimulatedLibrary.FIRST_SLOT;
import static org.scoutfs.tape.sim.SimulatedLibrary.MAIL_SLOT;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.host.Simulation;
import org.scoutfs.tape.device.Changer;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.Drive.Written;
import org.scoutfs.tape.device.Element;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.device.TapeException.Kind;

/** The product's drive and changer see in the model what they see on the emulators, at the times of LTO-9. */
class SimulatedLibraryTest {
    private final Simulation simulation = new Simulation(1);
    private final SimulatedLibrary library = new SimulatedLibrary(simulation.host(1), Timing.LTO9, 2, 3);
    private final SimulatedCartridge small = new SimulatedCartridge("T00002L9", 2500, 4500);
    private final Changer changer = new Changer(library, simulation.clock());
    private final MemorySegment block = MemorySegment.ofArray(new byte[1000]);

    @BeforeEach
    void fill() throws IOException {
        library.put(FIRST_SLOT, new SimulatedCartridge("T00001L9"));
        library.put(FIRST_SLOT + 1, small);
        changer.awaitReady();
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private static void assertFails(Kind kind, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        TapeException.class, e -> assertThat(e.kind()).isEqualTo(kind));
    }

    private Drive drive(int number) {
        return new Drive(library.drive(number), simulation.clock());
    }

    private Drive loaded(int from, int number) throws IOException {
        changer.move(from, FIRST_DRIVE + number);
        Drive drive = drive(number);
        drive.load();
        drive.useVariableBlocks();
        return drive;
    }

    private double seconds(Simulation.Body body) throws Exception {
        long start = simulation.clock().nanoTime();
        simulation.run(body);
        return (simulation.clock().nanoTime() - start) / 1e9;
    }

    @Test
    void takesInventoryAndMoves() throws Exception {
        simulation.run(() -> {
            changer.move(FIRST_SLOT + 1, MAIL_SLOT);
            List<Element> elements = changer.elements();
            assertThat(elements)
                    .hasSize(7)
                    .filteredOn(Element::full)
                    .extracting(Element::address, Element::barcode, Element::source)
                    .containsExactly(
                            tuple(FIRST_SLOT, "T00001L9", Element.NOWHERE),
                            tuple(MAIL_SLOT, "T00002L9", FIRST_SLOT + 1));
            assertThat(Changer.elementOf(drive(1).identity(), elements).map(Element::address))
                    .contains(FIRST_DRIVE + 1);
            assertFails(Kind.SOURCE_EMPTY, () -> changer.move(FIRST_SLOT + 1, FIRST_DRIVE));
            assertFails(Kind.DESTINATION_FULL, () -> changer.move(FIRST_SLOT, MAIL_SLOT));
            assertFails(Kind.NO_MEDIUM, drive(0)::awaitReady);
        });
    }

    @Test
    void anotherDriveReadsAndAppendsToWhatOneWrote() throws Exception {
        simulation.run(() -> {
            Drive first = loaded(FIRST_SLOT, 0);
            assertFails(Kind.END_OF_DATA, () -> first.read(block));
            for (int file = 0; file < 3; file++) {
                first.write(block.fill((byte) file));
                first.writeFilemarkImmediate();
            }
            assertThat(first.capacity()).isPresent();
            assertThat(first.alerts()).contains(List.of());
            assertFails(Kind.FAILED, () -> changer.move(FIRST_DRIVE, FIRST_SLOT));
            first.unload();

            Drive second = loaded(FIRST_DRIVE, 1);
            second.spaceToEnd();
            second.write(block.asSlice(0, 10));
            second.spaceFilemarks(-2);
            assertThat(second.position()).contains(new Drive.Position(3, 1));
            assertThat(second.read(block)).isEqualTo(Drive.FILEMARK);
            assertThat(second.read(block.fill((byte) 9))).isEqualTo(1000);
            assertThat(block.mismatch(MemorySegment.ofArray(new byte[1000]).fill((byte) 2)))
                    .isEqualTo(-1);
            assertThat(second.locate(6)).isTrue();
            assertThat(second.read(block)).isEqualTo(10);
            assertFails(Kind.BEGINNING_OF_MEDIUM, () -> second.spaceFilemarks(-5));
            assertFails(Kind.END_OF_DATA, () -> second.spaceFilemarks(5));
        });
    }

    @Test
    void warnsBeforeThePhysicalEndAndKeepsAStuckCartridge() throws Exception {
        simulation.run(() -> {
            Drive drive = loaded(FIRST_SLOT + 1, 0);
            assertThat(List.of(drive.write(block), drive.write(block), drive.write(block), drive.write(block)))
                    .containsExactly(Written.OK, Written.OK, Written.EARLY_WARNING, Written.EARLY_WARNING);
            assertFails(Kind.END_OF_MEDIUM, () -> drive.write(block));
            small.setStuck(true);
            assertFails(Kind.LOAD_FAILED, drive::unload);
            small.setStuck(false);
            drive.unload();
            small.setStuck(true);
            assertFails(Kind.FAILED, () -> changer.move(FIRST_DRIVE, FIRST_SLOT + 1));
            assertThat(small.loads()).isOne();
        });
    }

    @Test
    void takesItsTimeToLoadFlushAndUnload() throws Exception {
        Drive drive = drive(0);
        assertThat(seconds(() -> changer.move(FIRST_SLOT, FIRST_DRIVE))).isEqualTo(10);
        assertThat(seconds(drive::load)).isEqualTo(16);
        assertThat(seconds(() -> drive.write(block))).isZero();
        assertThat(seconds(drive::writeFilemarkImmediate)).isZero();
        assertThat(seconds(drive::writeFilemark)).isBetween(4.0, 4.1);
        assertThat(seconds(drive::unload)).isBetween(59.0, 59.1);
    }

    @Test
    void seeksAlongTheTapeAndNotAlongTheData() {
        long capacity = SimulatedCartridge.LTO9_BYTES;
        long wrap = capacity / 280;
        assertThat(Timing.LTO9.seekNanos(0, wrap / 2, capacity) / 1e9).isBetween(64.9, 65.1);
        assertThat(Timing.LTO9.seekNanos(0, 201 * wrap, capacity) / 1e9).isBetween(126.9, 127.1);
        assertThat(Timing.LTO9.seekNanos(0, 200 * wrap, capacity) / 1e9).isBetween(2.9, 3.1);
    }
}

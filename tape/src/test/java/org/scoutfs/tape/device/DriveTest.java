package org.scoutfs.tape.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.scoutfs.tape.device.Failing.assertFails;
import static org.scoutfs.tape.device.Script.EOM;
import static org.scoutfs.tape.device.Script.FILEMARK;
import static org.scoutfs.tape.device.Script.ILI;
import static org.scoutfs.tape.device.Script.data;
import static org.scoutfs.tape.device.Script.deferred;
import static org.scoutfs.tape.device.Script.good;
import static org.scoutfs.tape.device.Script.residue;
import static org.scoutfs.tape.device.Script.sense;
import static org.scoutfs.tape.device.Script.status;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.tape.device.Drive.Position;
import org.scoutfs.tape.device.Drive.Written;
import org.scoutfs.tape.device.Script.Reply;
import org.scoutfs.tape.device.TapeException.Kind;

/** What a drive makes of answers that no emulator gives. */
class DriveTest {
    private static final Reply RESET = sense(6, 0x2900);
    private static final Reply REFUSED = sense(5, 0x2400);

    private final Script script = new Script();
    private final Drive drive = new Drive(script, script);
    private final MemorySegment block = MemorySegment.ofArray(new byte[1024]);

    @BeforeEach
    void rewind() throws IOException {
        drive.rewind();
    }

    @Test
    void aNewDriveWritesNothingBeforeItWasPositioned() {
        script.answer();
        assertFails(Kind.POSITION_LOST, () -> new Drive(script, script).write(block));
        assertThat(script.sent).isEmpty();
    }

    @Test
    void aFailedWriteIsSentOnceAndNoFilemarkConfirmsIt() throws IOException {
        Reply lost = _ -> {
            throw new IOException("timed out");
        };
        for (Map.Entry<Reply, Kind> failure : List.of(
                Map.entry(RESET, Kind.POSITION_LOST),
                Map.entry(sense(6, 0x2800), Kind.POSITION_LOST),
                Map.entry(sense(3, 0x0c00), Kind.MEDIUM_ERROR),
                Map.entry(sense(7, 0x2700), Kind.WRITE_PROTECTED),
                Map.entry(sense(7, 0x2610), Kind.NO_KEY),
                Map.entry(sense(7, 0x2a13), Kind.NO_KEY),
                Map.entry(sense(7, 0x7403), Kind.NO_KEY),
                Map.entry(sense(7, 0x7404), Kind.MEDIUM_ERROR),
                Map.entry(sense(7, 0x5200), Kind.MEDIUM_ERROR),
                Map.entry(sense(2, 0x3a00), Kind.NO_MEDIUM),
                Map.entry(sense(0xb, 0x4700), Kind.FAILED),
                Map.entry(sense(0, 0), Kind.FAILED),
                Map.entry(sense(EOM | 0xd, 0x0002), Kind.END_OF_MEDIUM),
                Map.entry(residue(EOM, 0x0002, 1024), Kind.END_OF_MEDIUM),
                Map.entry(deferred(3, 0x0c00), Kind.MEDIUM_ERROR),
                Map.entry(deferred(1, 0x0c00), Kind.POSITION_LOST),
                Map.entry(REFUSED, Kind.REFUSED),
                Map.entry(status(0x00), Kind.BAD_ANSWER),
                Map.entry(status(0x02), Kind.BAD_ANSWER),
                Map.entry(status(0x18), Kind.RESERVED),
                Map.entry(status(0x40), Kind.TRANSPORT),
                Map.entry(lost, Kind.TRANSPORT))) {
            drive.rewind();
            script.answer(failure.getKey());
            assertFails(failure.getValue(), () -> drive.write(block));
            assertFails(Kind.POSITION_LOST, () -> drive.write(block));
            assertFails(Kind.POSITION_LOST, drive::writeFilemark);
            assertFails(Kind.POSITION_LOST, drive::flush);
            assertThat(script.sent).containsExactly("0a0000040000");
        }
    }

    @Test
    void noCommandHidesTheLossOfBufferedWrites() throws IOException {
        List<ThrowingCallable> calls = List.of(
                drive::awaitReady,
                drive::load,
                drive::unload,
                drive::rewind,
                drive::position,
                drive::capacity,
                drive::alerts,
                drive::writeFilemark,
                () -> drive.locate(1));
        for (Reply loss : List.of(RESET, deferred(5, 0x2400))) {
            for (ThrowingCallable call : calls) {
                drive.rewind();
                drive.write(block);
                drive.writeFilemarkImmediate();
                script.answer(loss);
                assertFails(Kind.POSITION_LOST, call);
                assertFails(Kind.POSITION_LOST, drive::flush);
            }
        }
    }

    @Test
    void onlyWhatTheDriveDidNotBeginIsSentAgain() throws IOException {
        script.answer(status(0x08), sense(6, 0x3f0e), sense(1, 0x0c00));
        assertThat(drive.write(block)).isEqualTo(Written.OK);
        assertThat(script.sent).hasSize(3);
        assertThat(drive.recoveredErrors()).isOne();

        script.answer(sense(EOM, 0x0002), sense(EOM | 1, 0x0002));
        assertThat(drive.write(block)).isEqualTo(Written.EARLY_WARNING);
        assertThat(drive.writeFilemark()).isEqualTo(Written.EARLY_WARNING);
        drive.writeFilemarkImmediate();
        drive.flush();
        assertThat(script.sent).containsExactly("0a0000040000", "100000000100", "100100000100", "100000000000");
    }

    @Test
    void waitsForCalibrationButNotForEver() throws IOException {
        script.answer(RESET);
        script.repeat(7200, sense(2, 0x0401));
        script.repeat(1, sense(6, 0x2800));
        drive.awaitReady();
        assertThat(script.nanoTime()).isEqualTo(Duration.ofHours(2).toNanos());
        assertFails(Kind.POSITION_LOST, () -> drive.write(block));

        for (Map.Entry<Reply, Kind> endless : List.of(
                Map.entry(sense(2, 0x0401), Kind.NOT_READY),
                Map.entry(RESET, Kind.POSITION_LOST),
                Map.entry(sense(6, 0x3f0e), Kind.POSITION_LOST),
                Map.entry(status(0x08), Kind.BUSY))) {
            script.answer();
            script.repeat(10_000, endless.getKey());
            assertFails(endless.getValue(), drive::awaitReady);
        }
        script.answer(sense(2, 0x3a00));
        assertFails(Kind.NO_MEDIUM, drive::awaitReady);
        script.answer(sense(2, 0x3a00));
        drive.awaitReady(Duration.ofSeconds(5));
    }

    @Test
    void readsShortBlocksAndStopsAtMarks() throws IOException {
        script.answer(residue(ILI, 0, 24), residue(FILEMARK, 1, 1024), residue(ILI, 0, -1), sense(8, 0x0005), good());
        assertThat(drive.read(block)).isEqualTo(1000);
        assertThat(drive.read(block)).isEqualTo(Drive.FILEMARK);
        assertFails(Kind.BLOCK_TOO_LONG, () -> drive.read(block));
        assertFails(Kind.END_OF_DATA, () -> drive.read(block));
        assertThat(drive.write(block)).isEqualTo(Written.OK);
        for (Reply wrong : List.of(data("00"), sense(ILI, 0), residue(ILI, 0, 1024), sense(EOM, 0x0002))) {
            drive.rewind();
            script.answer(wrong);
            assertFails(Kind.BAD_ANSWER, () -> drive.read(block));
        }
    }

    @Test
    void usesLongFormsAndFallsBackToShortOnes() throws IOException {
        script.answer(data("00000000 00000000 0000000100000002 0000000000000007 0000000000000000"));
        assertThat(drive.position()).contains(new Position(0x1_0000_0002L, 7));
        script.answer(REFUSED, data("00000000 fffffffe fffffffe 00000000 00000000"));
        assertThat(drive.position()).contains(new Position(0xffff_fffeL, Drive.UNKNOWN));
        script.answer(REFUSED, data("02000000 00000001 00000001 00000000 00000000"));
        assertThat(drive.position()).isEmpty();
        script.answer(data("00000000 00000001 0000000000000000 0000000000000000 0000000000000000"));
        assertFails(Kind.WRONG_MEDIUM, drive::position);

        script.answer(REFUSED);
        assertThat(drive.locate(0x0102_0304)).isTrue();
        assertThat(script.sent).containsExactly("92000000000000000102030400000000", "2b000001020304000000");
        script.answer(REFUSED);
        assertThat(drive.locate(1L << 32)).isFalse();
    }

    @Test
    void spacesInStepsThatFitTheCommand() throws IOException {
        script.answer();
        drive.spaceFilemarks(0x80_0000);
        drive.spaceFilemarks(-2);
        assertThat(script.sent).containsExactly("11017fffff00", "110100000100", "1101fffffe00");
        script.answer(residue(EOM, 0x0004, 1));
        assertFails(Kind.BEGINNING_OF_MEDIUM, () -> drive.spaceFilemarks(-2));
    }

    @Test
    void selectsVariableBlocksOnlyIfNeeded() throws IOException {
        script.answer(data("0b009008 60000000 00000000"), data("0b009008 60000000 00000000"));
        drive.useVariableBlocks();
        assertThat(drive.isWriteProtected()).isTrue();
        script.answer(data("0b001008 60000000 00000200"));
        drive.useVariableBlocks();
        assertThat(script.sent).last().isEqualTo("151000000c00 000010086000000000000000");
        script.answer(data("00800000 0001"));
        assertThat(drive.blockLimits()).isEqualTo(new Drive.BlockLimits(1, 512 << 10));
    }

    @Test
    void readsLogPages() throws IOException {
        script.answer(data("31000010 00016004 00000400 00036004 00000800"));
        assertThat(drive.capacity()).contains(new Drive.Capacity(1L << 30, 2L << 30));
        script.answer(data("2e00000a 0003600100 0014600101"));
        assertThat(drive.alerts()).contains(List.of(new TapeAlert(20, "clean now")));
        script.answer(data("2e00000a 0003600100"));
        assertThatThrownBy(drive::alerts).hasMessageStartingWith("/dev/sg9: LOG SENSE (9 bytes where 14 are needed)");
    }
}

package org.scoutfs.tape.selftest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.scoutfs.host.SystemHost;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.cartridge.TapeFile;
import org.scoutfs.tape.cartridge.WrongSumException;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;

class SelftestTest {
    private final SystemHost host = new SystemHost();
    private final SimulatedDrive device = new SimulatedDrive(host, Timing.NONE, "1");
    private final SimulatedCartridge tape = new SimulatedCartridge("T00001L9");
    private final Drive drive = new Drive(device, host.clock());
    private final Map<String, String> report = new LinkedHashMap<>();
    private final Map<String, Runnable> after = new LinkedHashMap<>();
    private Stop stop = new Stop();

    @BeforeEach
    void insert() {
        device.insert(tape);
    }

    @AfterEach
    void closeHost() {
        host.close();
    }

    private void run(ScsiDevice on) throws IOException {
        report.clear();
        new Selftest(host, new Drive(on, host.clock()), stop, (name, text) -> {
                    report.put(name, text);
                    after.getOrDefault(name, () -> {}).run();
                })
                .run(2 << 20);
    }

    @Test
    void passesOnABlankCartridgeAndAgainOnItsOwn() throws IOException {
        run(device);
        assertThat(report)
                .containsEntry("label", "written on a blank cartridge")
                .containsEntry("scan", (tape.filemarks() - 1) + " sound archives with 43 files");
        assertThat(report.get("read by LOCATE")).contains("longest seek");

        device.refuse(SimulatedDrive.LOCATE_10, SimulatedDrive.LOCATE_16);
        run(device);
        assertThat(report)
                .containsEntry("label", "written over a former selftest")
                .containsEntry("read by LOCATE", "not supported");
    }

    @Test
    void writesNothingOnOtherCartridges() throws IOException {
        Cartridge.label(drive, Label.create(host, "0123456789abcdef", "T00001L9", 4096));
        assertRefused();
        drive.rewind();
        drive.write(MemorySegment.ofArray(new byte[80]));
        drive.writeFilemark();
        assertRefused();
        drive.rewind();
        drive.writeFilemark();
        assertRefused();
    }

    private void assertRefused() {
        long writes = device.count(SimulatedDrive.WRITE) + device.count(SimulatedDrive.WRITE_FILEMARKS);
        assertThatThrownBy(() -> run(device)).isInstanceOf(RefusedException.class);
        assertThat(device.count(SimulatedDrive.WRITE) + device.count(SimulatedDrive.WRITE_FILEMARKS))
                .isEqualTo(writes);
    }

    @Test
    void refusesAChanger() {
        assertThatThrownBy(() -> run(new SimulatedLibrary(host, Timing.NONE, 1, 1)))
                .hasMessageContaining("is not a tape drive");
    }

    @Test
    void failsIfAByteHasChanged() {
        after.put("write", () -> tape.corrupt(5, 100_000));
        assertThatThrownBy(() -> run(device)).isInstanceOf(WrongSumException.class);
        assertThat(report).containsKey("TapeAlert").doesNotContainKey("read by number");
    }

    @Test
    void failsIfLocateGoesAstray() {
        ScsiDevice astray = before(cdb -> {
            if ((cdb[0] & 0xff) == SimulatedDrive.LOCATE_16) {
                cdb[11]--;
            }
        });
        assertThatThrownBy(() -> run(astray)).hasMessageContaining("does not lead to tape file");
    }

    @Test
    void asksForACartridgeThatWasEjected() throws IOException {
        after.put("read by LOCATE", () -> report.put("unloading", ""));
        after.put("ejected", () -> device.insert(tape));
        run(before(cdb -> {
            if (cdb[0] == 0x1b && cdb[4] == 1 && report.containsKey("unloading")) {
                device.remove();
            }
        }));
        assertThat(report).containsKeys("ejected", "scan");
    }

    @Test
    void aStopAfterAnyStepLeavesOnlySoundArchives() throws IOException {
        for (String step : List.of("label", "write", "read by number", "read by LOCATE", "unload and load", "append")) {
            stop = new Stop();
            after.clear();
            after.put(step, stop::request);
            assertThatThrownBy(() -> run(device)).as(step).isInstanceOf(InterruptedIOException.class);
            List<TapeFile.State> states = new ArrayList<>();
            Cartridge.open(drive, Selftest.STORE).scan(file -> states.add(file.state()));
            assertThat(states).allMatch(TapeFile.State.SOUND::equals);
        }
    }

    @Test
    void aStopWithinAFileEndsItsArchive() throws IOException {
        ScsiDevice stopping = before(cdb -> {
            if (cdb[0] == SimulatedDrive.WRITE && device.count(SimulatedDrive.WRITE) == 4) {
                stop.request();
            }
        });
        assertThatThrownBy(
                        () -> new Selftest(host, new Drive(stopping, host.clock()), stop, report::put).run(120 << 20))
                .isInstanceOf(InterruptedIOException.class);
        List<TapeFile.State> states = new ArrayList<>();
        Cartridge.open(drive, Selftest.STORE).scan(file -> states.add(file.state()));
        assertThat(states).containsExactly(TapeFile.State.SOUND, TapeFile.State.SOUND);
    }

    @Test
    void aStopEndsTheWaitForCalibration() {
        SimulatedDrive slow = new SimulatedDrive(host, Timing.NONE, "2");
        byte[] becomingReady = {0x72, 2, 4, 1, 0, 0, 0, 0};
        ScsiDevice calibrating = new Wrapped(slow) {
            @Override
            public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout)
                    throws IOException {
                if (cdb[0] != 0 && cdb[0] != 0x1b) {
                    return super.execute(cdb, direction, data, timeout);
                }
                stop.request();
                return new Result(Result.CHECK_CONDITION, becomingReady, 0);
            }
        };
        assertThatThrownBy(() -> run(calibrating)).isInstanceOf(InterruptedIOException.class);
        assertThat(Thread.interrupted()).isFalse();
    }

    private ScsiDevice before(Consumer<byte[]> action) {
        return new Wrapped(device) {
            @Override
            public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout)
                    throws IOException {
                action.accept(cdb);
                return super.execute(cdb, direction, data, timeout);
            }
        };
    }

    private static class Wrapped implements ScsiDevice {
        private final ScsiDevice inner;

        Wrapped(ScsiDevice inner) {
            this.inner = inner;
        }

        @Override
        public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout)
                throws IOException {
            return inner.execute(cdb, direction, data, timeout);
        }

        @Override
        public String name() {
            return inner.name();
        }

        @Override
        public int maxTransferBytes() {
            return inner.maxTransferBytes();
        }

        @Override
        public void close() {}
    }
}

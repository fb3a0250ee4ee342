package org.scoutfs.tape.cartridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.host.Host;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.Timing;

/** A simulated drive with a cartridge, and a caller that keeps what was confirmed. Tiny sizes force the edge cases. */
final class Bench {
    static final String STORE = "4c3fa47e93cef477";
    static final int BLOCK = 4096;
    static final Limits TINY = new Limits(2048, 16 << 10, 24 << 10, 80 << 10, 3);

    final Host host;
    final SimulatedCartridge tape;
    final SimulatedDrive device;
    final Drive drive;
    final List<TarFile> confirmed = new ArrayList<>();
    Cartridge cartridge;

    Bench(Host host, Timing timing, SimulatedCartridge tape) {
        this.host = host;
        this.tape = tape;
        device = new SimulatedDrive(host, timing, "1");
        device.insert(tape);
        drive = new Drive(device, host.clock());
    }

    static Bench blank(Host host) {
        return new Bench(host, Timing.NONE, new SimulatedCartridge("T00001L9"));
    }

    Bench label() throws IOException {
        return label(BLOCK);
    }

    Bench label(int blockBytes) throws IOException {
        cartridge = Cartridge.label(drive, Label.create(host, STORE, tape.barcode(), blockBytes));
        return this;
    }

    TarLocation last() {
        return confirmed.isEmpty()
                ? cartridge.label().location()
                : confirmed.getLast().location();
    }

    Appender append(Limits limits) throws IOException {
        return cartridge.append(host, last(), "a test", limits, confirmed::addAll);
    }

    void write(List<MadeFile> files) throws IOException {
        try (Appender appender = append(TINY)) {
            for (MadeFile file : files) {
                appender.add(file.transfer());
            }
            appender.confirm();
        }
    }

    /** Writes so many archives of two members each. */
    List<MadeFile> writeArchives(int count) throws IOException {
        List<MadeFile> files = new ArrayList<>();
        for (int i = 0; i < 2 * count; i++) {
            // The first tar file also has finish.sh.
            files.add(MadeFile.of(
                    1000L * confirmed.size() + i, "d/" + i, i == 0 && confirmed.isEmpty() ? 12_000 : 13_000));
        }
        write(files);
        return files;
    }

    List<TapeFile> scan() throws IOException {
        List<TapeFile> found = new ArrayList<>();
        cartridge.scan(found::add);
        return found;
    }

    /** Copies a member to its place in the file. */
    void readInto(byte[] file, TarFile tarFile, Member member) throws IOException {
        cartridge.read(
                tarFile.location(),
                member,
                (offset, bytes) -> MemorySegment.ofArray(file).asSlice(offset).copyFrom(bytes));
    }

    void readInto(byte[] bytes, SourceFile file) throws IOException {
        for (TarFile tarFile : confirmed) {
            for (Member member : tarFile.members()) {
                if (member.file().equals(file) && !member.isVoid()) {
                    readInto(bytes, tarFile, member);
                }
            }
        }
    }

    void assertHas(List<MadeFile> files) throws IOException {
        for (MadeFile file : files) {
            byte[] bytes = new byte[file.bytes.length];
            readInto(bytes, file.file);
            assertThat(bytes).isEqualTo(file.bytes);
        }
    }
}

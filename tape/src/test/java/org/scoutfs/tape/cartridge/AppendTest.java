package org.scoutfs.tape.cartridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.host.TestHost;
import org.scoutfs.tape.cartridge.Appender.Added;
import org.scoutfs.tape.cartridge.RefusedException.Reason;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.sim.SimulatedCartridge;
import org.scoutfs.tape.sim.SimulatedDrive;
import org.scoutfs.tape.sim.SimulatedDrive.Fault;
import org.scoutfs.tape.sim.Timing;

/** Labelling and appending: what is refused, what is confirmed, and what is overwritten. */
class AppendTest {
    private final TestHost host = TestHost.create(1);
    private final Bench bench = Bench.blank(host);

    @AfterEach
    void closeHost() {
        host.close();
    }

    private void assertRefused(Reason reason, ThrowingCallable call) {
        assertWritesNothing(() -> assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RefusedException.class, e -> assertThat(e.reason()).isEqualTo(reason)));
    }

    private void assertWritesNothing(Runnable action) {
        long before = bench.device.count(SimulatedDrive.WRITE) + bench.device.count(SimulatedDrive.WRITE_FILEMARKS);
        action.run();
        assertThat(bench.device.count(SimulatedDrive.WRITE) + bench.device.count(SimulatedDrive.WRITE_FILEMARKS))
                .isEqualTo(before);
    }

    private void assertReportsUnknown() {
        assertWritesNothing(
                () -> assertThatThrownBy(() -> bench.append(Bench.TINY)).isInstanceOf(UnknownFilesException.class));
    }

    private void writeForeignBlock(int length) throws IOException {
        bench.drive.awaitReady();
        bench.drive.spaceToEnd();
        bench.drive.write(MemorySegment.ofArray(new byte[length]));
        bench.drive.flush();
    }

    @Test
    void labelsABlankCartridgeOnceAndOnlyForItsStore() throws IOException {
        assertRefused(Reason.BLANK, () -> Cartridge.open(bench.drive, Bench.STORE));
        Label label = bench.label().cartridge.label();
        assertThat(Cartridge.open(bench.drive, Bench.STORE).label()).isEqualTo(label);
        assertRefused(Reason.ALREADY_LABELLED, bench::label);
        assertRefused(Reason.OTHER_STORE, () -> Cartridge.open(bench.drive, "other"));
        assertRefused(Reason.OTHER_STORE, () -> Cartridge.label(bench.drive, Label.create(host, "other", "T", 4096)));
    }

    @ParameterizedTest
    @ValueSource(ints = {80, 4096, 2 << 20})
    void refusesForeignData(int length) throws IOException {
        writeForeignBlock(length);
        assertRefused(Reason.FOREIGN_DATA, bench::label);
    }

    @Test
    void takesNeitherAFilemarkNorAnErrorForBlank() throws IOException {
        bench.drive.load();
        bench.drive.writeFilemark();
        assertRefused(Reason.FOREIGN_DATA, bench::label);
        bench.tape.damage(0);
        assertWritesNothing(() -> assertThatThrownBy(bench::label).isInstanceOf(TapeException.class));
    }

    @Test
    void refusesALaterVersion() throws IOException {
        bench.label();
        bench.tape.corrupt(0, 512 + "scoutfs-cartridge version=".length());
        assertRefused(Reason.UNKNOWN_VERSION, bench::label);
    }

    @Test
    void refusesAProtectedCartridgeButReadsIt() throws IOException {
        bench.tape.setWriteProtected(true);
        assertRefused(Reason.WRITE_PROTECTED, bench::label);
        bench.tape.setWriteProtected(false);
        List<MadeFile> files = bench.label().writeArchives(1);
        bench.tape.setWriteProtected(true);
        assertRefused(Reason.WRITE_PROTECTED, () -> bench.append(Bench.TINY));
        bench.assertHas(files);
    }

    @Test
    void refusesACartridgeThatWasExchangedOrLabelledAnew() throws IOException {
        bench.label().writeArchives(1);
        bench.device.remove();
        bench.device.insert(Bench.blank(host).label().tape);
        assertRefused(Reason.OTHER_LABELLING, () -> bench.append(Bench.TINY));
        assertRefused(Reason.OTHER_LABELLING, () -> bench.cartridge.relabel(Label.create(host, "s", "T", 4096)));
        bench.device.remove();
        bench.device.insert(bench.tape);
        bench.cartridge = bench.cartridge.relabel(Label.create(host, Bench.STORE, "T", 8192));
        assertThat(bench.scan()).isEmpty();
        assertRefused(Reason.OTHER_LABELLING, () -> bench.append(Bench.TINY));
    }

    @Test
    void refusesIfTheLastArchiveIsAnotherOrCutShort() throws IOException {
        bench.label().writeArchives(2);
        TarLocation last = bench.last();
        TarLocation other = new TarLocation(last.labelling(), 2, last.id() + 1, last.position(), last.blocks());
        assertRefused(Reason.ARCHIVE_MISSING, () -> bench.cartridge.append(host, other, "w", Bench.TINY, _ -> {}));
        bench.drive.locate(last.position() + 2);
        bench.drive.writeFilemark();
        assertRefused(Reason.ARCHIVE_MISSING, () -> bench.append(Bench.TINY));
    }

    @Test
    void confirmsWholeBatchesAndOnlyAfterTheirFilemark() throws IOException {
        bench.label();
        try (Appender appender = bench.append(Bench.TINY)) {
            for (int i = 0; i < 5; i++) {
                appender.add(MadeFile.of(i, "f" + i, 13_000).transfer());
            }
            assertThat(bench.confirmed).isEmpty();
            appender.confirm();
            assertThat(bench.confirmed).hasSize(3);
            appender.add(MadeFile.of(9, "f", 1).transfer());
            bench.device.failAfter(0, Fault.POWER_FAILURE);
            assertThatThrownBy(appender::confirm).isInstanceOf(TapeException.class);
            assertThatThrownBy(appender::confirm).isInstanceOf(IllegalStateException.class);
        }
        assertThat(bench.scan()).map(TapeFile::tarFile).isEqualTo(bench.confirmed);
    }

    @Test
    void reportsArchivesThatTheCallerDoesNotKnow() throws IOException {
        List<MadeFile> files = bench.label().writeArchives(3);
        bench.confirmed.subList(1, 3).clear();
        assertReportsUnknown();
        bench.cartridge.scan(bench.last(), found -> bench.confirmed.add(found.tarFile()));
        files.addAll(bench.writeArchives(1));
        bench.assertHas(files);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 8, 9})
    void overwritesNoUnknownArchiveThatIsOnlyDamaged(int fromTheEnd) throws IOException {
        bench.label().writeArchives(2);
        assertThat(bench.confirmed.removeLast().location().blocks()).isGreaterThanOrEqualTo(8);
        bench.tape.damage(bench.tape.size() - fromTheEnd);
        assertReportsUnknown();
    }

    @Test
    void overwritesNoForeignDataBehindTheLastArchive() throws IOException {
        bench.label().writeArchives(1);
        writeForeignBlock(Bench.BLOCK);
        assertReportsUnknown();
    }

    @Test
    void overwritesATornArchive() throws IOException {
        List<MadeFile> files = bench.label().writeArchives(1);
        try (Appender appender = bench.append(Bench.TINY)) {
            bench.device.failAfter(3, Fault.KILL);
            assertThatThrownBy(() -> {
                        appender.add(MadeFile.of(9, "torn", 16_000).transfer());
                        appender.confirm();
                    })
                    .isInstanceOf(TapeException.class);
        }
        bench.device.reconnect();
        assertThat(bench.scan()).map(TapeFile::state).containsExactly(TapeFile.State.SOUND, TapeFile.State.TORN);
        files.addAll(bench.writeArchives(1));
        assertThat(bench.scan()).map(TapeFile::tarFile).isEqualTo(bench.confirmed);
        bench.assertHas(files);
    }

    @Test
    void writesNothingIfAnotherProgramHasMovedTheTape() throws IOException {
        bench.label().writeArchives(1);
        try (Appender appender = bench.append(Bench.TINY)) {
            new Drive(bench.device, host.clock()).rewind();
            appender.add(MadeFile.of(9, "f", 1).transfer());
            assertWritesNothing(() -> assertThatThrownBy(appender::confirm).hasMessageContaining("stands at block 0"));
        }
    }

    @Test
    void continuesAFileOnTheNextCartridgeAfterTheEarlyWarning() throws IOException {
        MadeFile file = MadeFile.of(1, "large", 200_000);
        Transfer transfer = file.transfer();
        byte[] read = new byte[file.bytes.length];
        List<Member> pieces = new ArrayList<>();
        int cartridges = 0;
        for (Added added = null; added != Added.ALL; cartridges++) {
            Bench next = new Bench(host, Timing.NONE, new SimulatedCartridge("T", 50_000, 110_000)).label();
            try (Appender appender = next.append(Bench.TINY)) {
                added = appender.add(transfer);
                appender.confirm();
            }
            assertThat(next.scan()).map(TapeFile::tarFile).isEqualTo(next.confirmed);
            next.confirmed.forEach(tarFile -> pieces.addAll(tarFile.members()));
            next.readInto(read, file.file);
        }
        assertThat(cartridges).isGreaterThan(2);
        assertThat(read).isEqualTo(file.bytes);
        assertThat(pieces.getLast().sha256()).isEqualTo(file.sha256());
        assertThatThrownBy(() -> {
                    try (Appender appender = bench.label().append(Bench.TINY)) {
                        appender.add(transfer);
                    }
                })
                .hasMessageContaining("has ended");
    }

    @Test
    void resumesOnlyWithTheSameContents() throws IOException {
        MadeFile file = MadeFile.of(1, "large", 50_000);
        bench.label().write(List.of(file));
        List<Member> first = bench.confirmed.getFirst().members();
        assertThatThrownBy(() -> Transfer.resume(file, first.subList(1, 2), new Address("A", 1, 1, 0)))
                .hasMessageContaining("does not follow");
        file.bytes[20_000]++;
        assertThatThrownBy(() -> Transfer.resume(file, first, new Address("A", 1, 1, 0)))
                .hasMessageContaining("part 9 of large is not what");
    }

    @Test
    void aPieceThatPassesThePhysicalEndCostsNoOther() throws IOException {
        Bench small = new Bench(host, Timing.NONE, new SimulatedCartridge("T00002L9", 4 << 20, (4 << 20) + (64 << 10)))
                .label();
        try (Appender appender = small.append(new Limits(64 << 10, 4 << 20, 1L << 30, 1L << 30, 3))) {
            appender.add(MadeFile.of(1, "first", 3 << 20).transfer());
            assertThatThrownBy(
                            () -> appender.add(MadeFile.of(2, "second", 3 << 20).transfer()))
                    .hasMessageContaining("full");
        }
        assertThat(small.confirmed)
                .flatMap(TarFile::members)
                .map(member -> member.file().inode())
                .containsExactly(1L);
    }
}

package org.scoutfs.tape.cartridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.scoutfs.tape.cartridge.TapeFile.State.DAMAGED;
import static org.scoutfs.tape.cartridge.TapeFile.State.SOUND;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.host.TestHost;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.sim.SimulatedDrive;

/** Reading members and scanning cartridges, sound and damaged. */
class ReadTest {
    private final TestHost host = TestHost.create(1);
    private final Bench bench = Bench.blank(host);

    @AfterEach
    void closeHost() {
        host.close();
    }

    private byte[] range(TarLocation location, Member member, long from, long to) throws IOException {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        bench.cartridge.read(location, member, from, to, (offset, bytes) -> {
            assertThat(offset).isEqualTo(from + read.size());
            read.writeBytes(bytes.toArray(ValueLayout.JAVA_BYTE));
        });
        return read.toByteArray();
    }

    private void withoutLocate() {
        bench.device.refuse(SimulatedDrive.LOCATE_10, SimulatedDrive.LOCATE_16);
    }

    @ParameterizedTest
    @ValueSource(strings = {"all", "no LOCATE", "no positions"})
    void readsForwardsWithoutRewindingAndBackwardsToo(String drive) throws IOException {
        if (drive.equals("no LOCATE")) {
            withoutLocate();
        } else if (drive.equals("no positions")) {
            bench.device.refuse(SimulatedDrive.READ_POSITION);
        }
        List<MadeFile> files = bench.label().writeArchives(3);
        files.addAll(bench.writeArchives(2));
        bench.cartridge = Cartridge.open(bench.drive, Bench.STORE);
        long rewinds = bench.device.count(SimulatedDrive.REWIND);
        bench.assertHas(List.of(files.get(0), files.get(1), files.get(3), files.get(8)));
        assertThat(bench.device.count(SimulatedDrive.REWIND)).isEqualTo(rewinds);
        bench.assertHas(files.reversed());
        assertThat(bench.device.count(SimulatedDrive.REWIND) == rewinds).isEqualTo(drive.equals("all"));
        assertThat(bench.scan()).map(TapeFile::tarFile).isEqualTo(bench.confirmed);
    }

    @Test
    void readsARangeByThePartsOfTheStoreWithoutAllBeforeIt() throws Exception {
        MadeFile file = MadeFile.of(1, "f", (8 << 20) + 5000);
        try (Appender appender = bench.label().append(Limits.DEFAULT)) {
            appender.add(file.transfer());
            appender.confirm();
        }
        Member member = bench.confirmed.getFirst().members().getFirst();
        MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
        assertThat(member.sha256()).isEqualTo(HexFormat.of().formatHex(sha256.digest(file.bytes)));
        assertThat(member.parts()).hasSize(3).allSatisfy(part -> {
            int from = (int) part.number() << 22;
            sha256.update(file.bytes, from, Math.min(4 << 20, file.bytes.length - from));
            assertThat(part.sha256()).isEqualTo(HexFormat.of().formatHex(sha256.digest()));
        });
        long reads = bench.device.count(SimulatedDrive.READ);
        int from = (8 << 20) + 100;
        assertThat(range(bench.last(), member, from, from + 9))
                .isEqualTo(Arrays.copyOfRange(file.bytes, from, from + 9));
        assertThat(bench.device.count(SimulatedDrive.READ) - reads).isLessThan(5);
        assertThat(range(bench.last(), member, from - 200, from))
                .isEqualTo(Arrays.copyOfRange(file.bytes, from - 200, from));
        assertThatThrownBy(() -> range(bench.last(), member, 0, 9 << 20)).hasMessageContaining("not in this member");
    }

    @Test
    void findsAnArchiveWhoseRecordedPositionIsWrong() throws IOException {
        List<MadeFile> files = bench.label().writeArchives(3);
        TarFile tarFile = bench.confirmed.get(1);
        TarLocation right = tarFile.location();
        for (long position : new long[] {0, 2, right.position() - 1, right.position() + 1, 1 << 20}) {
            TarLocation wrong = new TarLocation(right.labelling(), 2, right.id(), position, right.blocks());
            assertThat(range(wrong, tarFile.members().getFirst(), 0, 13_000)).isEqualTo(files.get(2).bytes);
        }
    }

    @Test
    void givesNoByteOfAPartThatTheDriveHasChanged() throws IOException {
        bench.label().writeArchives(2);
        TarFile tarFile = bench.confirmed.getFirst();
        Member member = tarFile.members().getFirst();
        long at = member.offset() + 2048;
        bench.tape.corrupt(tarFile.location().position() + at / Bench.BLOCK, (int) (at % Bench.BLOCK));
        assertThatThrownBy(() -> bench.cartridge.read(
                        tarFile.location(),
                        member,
                        (offset, _) -> assertThat(offset).isZero()))
                .isInstanceOf(WrongSumException.class)
                .hasMessageContaining("part 1 of d/0");
        assertThat(bench.scan()).map(TapeFile::state).containsExactly(DAMAGED, SOUND);
    }

    @Test
    void aBadBlockCostsOnlyWhatIsInIt() throws IOException {
        List<MadeFile> files = bench.label().writeArchives(2);
        bench.tape.damage(bench.confirmed.get(0).location().position() + 1);
        bench.tape.damage(bench.confirmed.get(1).location().position());
        for (int i = 0; i < 4; i += 2) {
            List<MadeFile> lost = List.of(files.get(i));
            bench.assertHas(List.of(files.get(i + 1)));
            assertThatThrownBy(() -> bench.assertHas(lost)).isInstanceOf(TapeException.class);
        }
        assertThat(bench.scan()).map(TapeFile::tarFile).isEqualTo(bench.confirmed);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 20})
    void scansOnBehindDamageAnywhere(int length) throws IOException {
        bench.label().writeArchives(6);
        for (long first = 2; first <= bench.confirmed.get(1).location().position(); first++) {
            Bench damaged = Bench.blank(host).label();
            damaged.writeArchives(6);
            if (length == 1 && first % 2 == 0) {
                damaged.device.refuse(SimulatedDrive.LOCATE_10, SimulatedDrive.LOCATE_16);
            }
            for (int i = 0; i < length; i++) {
                damaged.tape.damage(first + i);
            }
            List<TapeFile> found = damaged.scan();
            assertThat(found).hasSize(6);
            for (int i = 0; i < 6; i++) {
                TarLocation location = damaged.confirmed.get(i).location();
                boolean hit = first <= location.position() + location.blocks() && first + length > location.position();
                assertThat(found.get(i).state()).isEqualTo(hit ? DAMAGED : SOUND);
                if (!hit) {
                    assertThat(found.get(i).tarFile()).isEqualTo(damaged.confirmed.get(i));
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"header", "filemark", "header without LOCATE"})
    void aScanThatBeginsBehindADamagedArchiveFindsTheLaterOnes(String damage) throws IOException {
        bench.label().writeArchives(4);
        TarLocation after = bench.confirmed.get(1).location();
        bench.tape.damage(after.position() + (damage.equals("filemark") ? after.blocks() : 0));
        if (damage.endsWith("LOCATE")) {
            bench.device.refuse(SimulatedDrive.LOCATE_10, SimulatedDrive.LOCATE_16);
        }
        List<TapeFile> found = new ArrayList<>();
        Throwable failure = catchThrowable(() -> bench.cartridge.scan(after, found::add));
        assertThat(found).map(TapeFile::tarFile).isEqualTo(bench.confirmed.subList(2, 4));
        if (damage.startsWith("header")) {
            assertThat(failure).isInstanceOf(TapeException.class);
        }
    }

    @Test
    void readsButDoesNotWriteACartridgeWhoseLabelIsDamaged() throws IOException {
        List<MadeFile> files = bench.label().writeArchives(2);
        bench.tape.damage(0);
        assertThatThrownBy(() -> Cartridge.open(bench.drive, Bench.STORE)).isInstanceOf(TapeException.class);
        bench.cartridge = Cartridge.openWithoutLabel(bench.drive, bench.cartridge.label());
        bench.assertHas(files.reversed());
        assertThat(bench.scan()).map(TapeFile::tarFile).isEqualTo(bench.confirmed);
        assertThatThrownBy(() -> bench.append(Bench.TINY)).isInstanceOf(TapeException.class);
    }

    @Test
    void givesNoIndexThatWasChanged() throws IOException {
        bench.label().writeArchives(2);
        int at = new String(bench.tape.tapeFile(1), ISO_8859_1).lastIndexOf(" uid=1234");
        bench.tape.corrupt(2 + at / Bench.BLOCK, at % Bench.BLOCK + 5);
        assertThat(bench.scan()).map(TapeFile::tarFile).containsExactly(null, bench.confirmed.get(1));
    }

    @Test
    void isNotMisledByAnIndexInTheContentsOfAFile() throws IOException {
        Label label = bench.label().cartridge.label();
        Header header = new Header(label.labelling(), 1, 5, "a user", MadeFile.TIME);
        byte[] copy =
                Tar.textMember(header.nameOf("index"), new Index(header, List.of(), 0).text(label), MadeFile.TIME);
        MadeFile file = MadeFile.of(1, "f", 5000);
        MemorySegment.ofArray(file.bytes).copyFrom(MemorySegment.ofArray(copy));
        bench.write(List.of(file));
        assertThat(bench.scan()).containsExactly(new TapeFile(1, SOUND, bench.confirmed.getFirst(), ""));
    }
}

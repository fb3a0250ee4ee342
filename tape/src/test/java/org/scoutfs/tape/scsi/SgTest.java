package org.scoutfs.tape.scsi;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_CHAR;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.tape.scsi.ScsiDevice.Direction;
import org.scoutfs.tape.scsi.ScsiDevice.Result;

/** What can be tried of the way through Linux without a device; conformance/tape does the rest. */
class SgTest {
    @TempDir
    Path dir;

    @Test
    void opensNothingButSgDevices() throws IOException {
        Path file = Files.writeString(dir.resolve("a\nfile"), "kept");
        assertThatThrownBy(() -> SgDevice.open(file)).hasMessageContaining("a\\x0afile' is not a SCSI generic device");
        assertThatThrownBy(() -> SgDevice.open(dir.resolve("none"))).hasMessageContaining("does not exist");
        assertThat(file).hasContent("kept");
    }

    @Test
    void findsDrivesAndChangersByNumber() throws IOException {
        for (var type : Map.of("sg0", "0\n", "sg2", "8\n", "sg10", "1\n").entrySet()) {
            Path device = Files.createDirectories(dir.resolve(type.getKey()).resolve("device"));
            Files.writeString(device.resolve("type"), type.getValue());
        }
        Files.createDirectory(dir.resolve("sg3"));
        assertThat(SgNodes.find(dir)).containsExactly(Path.of("/dev/sg2"), Path.of("/dev/sg10"));
        assertThat(SgNodes.find(dir.resolve("none"))).isEmpty();
    }

    @Test
    void aFailureOfAdapterOrDriverIsNoAnswer() throws IOException {
        assertThat(outcome(0, 0, 0, 40).transferredBytes()).isEqualTo(60);
        assertThat(outcome(2, 0, 8, 100).status()).isEqualTo(Result.CHECK_CONDITION);
        assertThat(outcome(2, 0x13, 8, 0).status()).isEqualTo(Result.CHECK_CONDITION);
        assertThatThrownBy(() -> outcome(0, 3, 0, 0)).hasMessage("timed out, host status 0x03");
        assertThatThrownBy(() -> outcome(0, 0x10, 0, 0)).hasMessageContaining("host status 0x10");
        assertThatThrownBy(() -> outcome(0, 0, 6, 0)).hasMessage("driver status 0x06");
        assertThatThrownBy(() -> outcome(0, 0, 0, -1)).hasMessageContaining("residual of -1");
    }

    private static Result outcome(int status, int host, int driver, int residual) throws IOException {
        SgHeader header = new SgHeader();
        header.prepare(new byte[6], Direction.FROM_DEVICE, Arena.ofAuto().allocate(100), Duration.ofHours(2));
        header.memory.set(JAVA_BYTE, 64, (byte) status);
        header.memory.set(JAVA_CHAR, 68, (char) host);
        header.memory.set(JAVA_CHAR, 70, (char) driver);
        header.memory.set(JAVA_INT, 72, residual);
        return header.result();
    }
}

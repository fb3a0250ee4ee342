package org.scoutfs.app.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.Main;
import org.scoutfs.common.output.Output;
import org.scoutfs.tape.device.DeviceStatus;
import org.scoutfs.tape.device.DeviceStatus.State;
import org.scoutfs.tape.device.Drive.Capacity;
import org.scoutfs.tape.device.Element;
import org.scoutfs.tape.device.Identity;
import org.scoutfs.tape.device.TapeAlert;

class TapeCommandTest {
    private static final List<DeviceStatus> DEVICES = List.of(
            new DeviceStatus(
                    "/dev/sg1",
                    new Identity(Identity.Type.DRIVE, "MAKER", "LTO-9", "A1", "77"),
                    State.READY,
                    "",
                    true,
                    new Capacity(1L << 40, 2L << 40),
                    List.of(new TapeAlert(20, "clean now")),
                    List.of()),
            new DeviceStatus(
                    "/dev/sg2",
                    new Identity(Identity.Type.CHANGER, "MAKER", "ROBOT", "B2", ""),
                    State.READY,
                    "",
                    false,
                    null,
                    null,
                    List.of(
                            new Element(Element.Type.SLOT, 100, false, true, false, "", false, -1, ""),
                            new Element(Element.Type.DRIVE, 1, true, false, false, "T00001L9", false, 100, "MAKER 77"),
                            new Element(Element.Type.MAIL_SLOT, 50, true, true, false, "CLN001L1", true, -1, ""))),
            DeviceStatus.failed("/dev/sg3", "in use"));

    private final StringWriter text = new StringWriter();

    private String status(boolean json) {
        Output out = Output.of(new PrintWriter(text), json);
        assertThatThrownBy(() -> StatusRows.show(DEVICES, out)).hasMessage("no full status of 1 of 3 devices");
        out.end();
        return text.toString();
    }

    @Test
    void statusShowsAllThatItKnowsBeforeItFails() {
        assertThat(status(false)).isEqualTo("""
            /dev/sg1: drive MAKER LTO-9, serial 77: ready
              drive 1 of /dev/sg2, has T00001L9
              write protected
              1.00 TiB of 2.00 TiB free
              TapeAlert 20: clean now
            /dev/sg2: changer MAKER ROBOT, serial unknown: ready
              drives: 1, slots: 1, mail slots: 1
              CLN001L1    mail slot 50, cleaning
              T00001L9    drive 1
            /dev/sg3: failed
              in use
            """);
    }

    @Test
    void statusAsJson() {
        assertThat(status(true).lines())
                .hasSize(5)
                .first()
                .asString()
                .contains("\"barcode\":\"T00001L9\"", "\"alerts\":[{\"flag\":20,\"text\":\"clean now\"}]");
    }

    @Test
    void selftestNeedsAnSgDeviceAndASensibleSize(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("file"), "kept");
        assertThat(run("tape", "selftest")).isEqualTo(64);
        assertThat(run("tape", "selftest", "--size", "0", file.toString())).isEqualTo(64);
        assertThat(run("tape", "selftest", file.toString())).isEqualTo(1);
        assertThat(text.toString()).contains("--size must be", "is not a SCSI generic device");
        assertThat(file).hasContent("kept");
    }

    private int run(String... words) {
        return Main.commandLineFor(words).setErr(new PrintWriter(text)).execute(words);
    }
}

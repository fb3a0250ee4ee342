package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.testing.Needs;

/** Short runs of {@code conformance/crashes}: real programs through crashes at random moments, with default options. */
@Tag("slow")
class CrashesIT {
    private static final Path SCRIPT = Path.of("../conformance/crashes").toAbsolutePath();
    private static final int PORT = 23790;

    /** Twelve rounds give each program a turn. The output has the seed. */
    @ParameterizedTest
    @ValueSource(strings = {"--rounds=12", "--rounds=3 --mounts=3", "--rounds=4 --readers"})
    void noChangeIsLostInSilence(String options) throws Exception {
        Needs.fuse();
        Needs.programs("python3", "git", "truncate");
        List<String> command = new ArrayList<>(List.of(
                "env",
                "SCOUTFS_JAVA_HOME=" + System.getProperty("java.home"),
                Programs.python(),
                SCRIPT.toString(),
                "--port=" + PORT));
        command.addAll(List.of(options.split(" ")));

        assertThat(Programs.succeed(900, command)).contains("crashes without a finding");
    }
}

package org.scoutfs.app.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.host.SystemHost;
import org.scoutfs.tape.iscsi.TgtLibrary;
import org.scoutfs.tape.library.Library;

/** The command, in a process of its own, reaches the devices of an emulated library. */
@Tag("slow")
class TapeDevicesIT {
    @Test
    void statusShowsWhatAnotherProcessHasLoaded(@TempDir Path dir) throws Exception {
        TgtLibrary tgt = new TgtLibrary(dir, 12, 8);
        try (SystemHost host = new SystemHost()) {
            try (Library library = Library.open(tgt.bus(), Library.find(tgt.bus(), null), host, _ -> {})) {
                library.mount("T00012L9", () -> false).close();
                assertThat(status(tgt, 1)).contains("'lun3' is in use");
            }
            assertThat(status(tgt, 0)).contains(tgt.barcodes()).contains("of lun3, has T00012L9");
        } finally {
            tgt.end();
        }
    }

    private static String status(TgtLibrary tgt, int exitCode) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("../scoutfs", "tape", "status").redirectErrorStream(true);
        builder.environment().merge("SCOUTFS_JAVA_OPTS", " " + tgt.javaOptions(), String::concat);
        builder.environment().put("SCOUTFS_JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}

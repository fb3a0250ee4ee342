package org.scoutfs.app.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.app.Main;

/** Our own programs are named where a list of processes calls them java. */
class UnmountTest {
    @Test
    void theArchiveAgentIsNamedWithWhatEndsIt() {
        List<String> agent = List.of("java", "-cp", "x", Main.class.getName(), "archive", "run", "-p", "/mnt");

        assertThat(Unmount.advice(7, agent, ""))
                .isEqualTo("Process 7 is the archive agent of this mount. To end it: kill 7");
        assertThat(Unmount.advice(7, agent, "scoutfs@mnt.service"))
                .endsWith("To end it: systemctl stop 'scoutfs@mnt.service'");
        assertThat(Unmount.advice(7, List.of("vi", "archive"), "")).isEmpty();
    }
}

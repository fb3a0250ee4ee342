package org.scoutfs.common.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ProcessEndTest {
    /** Its child ends when its input does, and nobody collects it. */
    private static final String CARELESS = "exec 3<&0; sh -c 'echo $$; read line' <&3 & exec 3<&-; exec sleep 60";

    @Test
    void aProcessHasEndedAlthoughItsParentDoesNotCare() throws Exception {
        Process parent = new ProcessBuilder("sh", "-c", CARELESS).start();
        try {
            ProcessHandle child = ProcessHandle.of(
                            Long.parseLong(parent.inputReader().readLine()))
                    .orElseThrow();
            assertThat(ProcessEnd.isRunning(child)).isTrue();
            assertThatThrownBy(() -> ProcessEnd.await(child, 0)).isInstanceOf(TimeoutException.class);

            parent.getOutputStream().close();

            ProcessEnd.await(child, 10);
            assertThat(child.isAlive()).as("is a zombie").isTrue();
        } finally {
            parent.destroyForcibly().waitFor();
        }
    }
}

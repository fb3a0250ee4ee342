package org.scoutfs.archive.tape;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.tape.drives.Attachment;
import org.scoutfs.archive.tape.drives.TapeAccess;
import org.scoutfs.tape.sim.SimulatedLibrary;
import org.scoutfs.tape.sim.Timing;

/** An agent whose work cannot start on a healthy mount. */
class AgentStartTest {
    @Test
    void endsWithTheReason(@TempDir Path dir) throws Exception {
        TapeFixture site = new TapeFixture(dir, Timing.LTO9, 1);
        site.run(() -> {
            site.addStore("A", 0, 0, TapeFixture.SMALL);
            site.addStore("B", 0, 0, TapeFixture.SMALL);
            TapeAccess elsewhere =
                    new TapeAccess(() -> "host1", new SimulatedLibrary(site.host, Timing.LTO9, 1, 2)::bus);
            new Attachment(null, null, null).attach(site.stores().getLast(), elsewhere);

            assertThatThrownBy(site.agent(0, false)::run).hasMessageContaining("are on the host host1");
            assertThat(site.lines.toString()).doesNotContain("has ended");
        });
    }
}

package org.scoutfs.app.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.scoutfs.error.FsException;
import org.scoutfs.mount.MountOptions;

class MountHelpTest {
    @Test
    void eachValueThatIsNamedIsAccepted() throws FsException {
        for (MountHelp.Entry entry : MountHelp.entries()) {
            for (String value : entry.values().split("\\.\\.|\\|")) {
                MountOptions.parse(entry.name() + (value.isEmpty() ? "" : "=" + value));
            }
        }
    }

    @Test
    void goingOnAfterALossHasToBeAskedFor() throws FsException {
        assertThat(MountOptions.parse("restart_with_silent_data_loss").restartsAfterLoss())
                .isTrue();
        assertThatThrownBy(() -> MountOptions.parse("norestart,restart_with_silent_data_loss"))
                .hasMessageContaining("contradict");
    }

    @Test
    void helpFitsOnATerminal() {
        assertThat(MountHelp.footer()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    }
}

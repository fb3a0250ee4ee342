package org.scoutfs.archive.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.AdjustableClock;

class PendingFilesTest {
    @Test
    void programsThatWaitBringFailedCopiesForwardInTurns() {
        AdjustableClock clock = new AdjustableClock();
        PendingFiles pending = new PendingFiles(clock);
        for (long ino = 1; ino <= 20; ino++) {
            assertThat(pending.retryFailed(ino, true)).isTrue();
        }
        assertThat(pending.retryFailed(99, false)).isTrue();

        pending.expedite();
        assertThat(pending.due()).isEmpty();

        clock.pass(11);
        pending.expedite();
        List<Long> first = pending.due();
        assertThat(first).hasSize(16);

        first.forEach(ino -> assertThat(pending.retryFailed(ino, true)).isTrue());
        pending.expedite();
        assertThat(pending.due()).hasSize(4).doesNotContainAnyElementsOf(first).doesNotContain(99L);
    }
}

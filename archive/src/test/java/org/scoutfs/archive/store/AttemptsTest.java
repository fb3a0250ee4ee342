package org.scoutfs.archive.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.host.Host;

class AttemptsTest {
    @Test
    void resultsThatNobodyTakesAreCleanedUp() throws IOException {
        try (Host host = Host.system()) {
            Attempts<Integer, String> attempts = new Attempts<>(host.clock());
            List<Runnable> slow = new ArrayList<>();
            attempts.start(0, Attempts.Starter.HERE, () -> "taken");
            attempts.start(1, Attempts.Starter.HERE, () -> "not taken");
            attempts.start(2, slow::add, () -> "late");
            assertThat(attempts.next(0).get()).isEqualTo("taken");

            List<String> closed = new ArrayList<>();
            attempts.abandon(closed::add);
            slow.forEach(Runnable::run);

            assertThat(closed).containsExactly("not taken", "late");
        }
    }
}

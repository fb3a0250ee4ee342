package org.scoutfs.trans;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.scoutfs.alloc.TestVolume;
import org.scoutfs.counter.Triggers;
import org.scoutfs.error.FsException;
import org.scoutfs.host.ForwardingHost;
import org.scoutfs.host.Host;

/** The server may ask for a commit while a mount is still opening its first transaction. */
class FirstCommitTest {
    @Test
    void commitRequestedBeforeTheStartBeginsInAnOpenTransaction() throws FsException {
        try (TestVolume volume = new TestVolume(1)) {
            TestServer server = new TestServer(volume, 200);
            // The thread that starts a platform thread is held up right after that.
            Host host = new ForwardingHost(volume.host) {
                @Override
                public Thread platform(String name, Runnable body) {
                    Thread started = super.platform(name, body);
                    Awaitility.await()
                            .forever()
                            .until(() -> !server.commits.isEmpty()
                                    || !volume.host.failures().isEmpty());
                    return started;
                }
            };
            Transactions transactions =
                    new Transactions(server, volume.cache, () -> 1L << 20, host, volume.counters, new Triggers());

            transactions.requestCommit();
            // A successor has to learn this seq before it is committed.
            List<Integer> commitsBefore = new ArrayList<>();
            transactions.start(_ -> commitsBefore.add(server.commits.size()));
            transactions.close();

            assertThat(volume.host.failures()).isEmpty();
            assertThat(commitsBefore).containsExactly(0);
        }
    }
}

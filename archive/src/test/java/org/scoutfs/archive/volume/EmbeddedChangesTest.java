package org.scoutfs.archive.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.scoutfs.host.ForwardingHost;
import org.scoutfs.host.Host;
import org.scoutfs.mount.Cluster;

class EmbeddedChangesTest {
    @Test
    void theHostOfTheMountOutlivesAReaderOfChanges() throws Exception {
        try (Cluster cluster = new Cluster(1, 1)) {
            Cluster.Node node = cluster.member(0);
            cluster.mountAll(List.of(node));
            AtomicBoolean closed = new AtomicBoolean();
            Host host = new ForwardingHost(node.host) {
                @Override
                public void close() {
                    closed.set(true);
                }
            };

            cluster.run(() -> new EmbeddedVolume(host, node.get(), cluster.meta::open)
                    .changes()
                    .close());

            assertThat(closed).isFalse();
        }
    }
}

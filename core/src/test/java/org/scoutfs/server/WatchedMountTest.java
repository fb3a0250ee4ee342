package org.scoutfs.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.scoutfs.host.Host;
import org.scoutfs.quorum.HostCheck;

class WatchedMountTest {
    private static final long INTERVAL_NANOS = 10_000_000_000L;

    @Test
    void aProbeThatCouldNotBeSentIsRepeatedAtOnce() {
        WatchedMount mount = new WatchedMount(0, new HostCheck(Host.system()));
        assertThat(mount.beginProbe(1, 0)).isTrue();
        mount.probeFailed();
        assertThat(mount.beginProbe(2, INTERVAL_NANOS)).isTrue();
        mount.answered(null);
        assertThat(mount.beginProbe(3, INTERVAL_NANOS)).isFalse();
    }
}

package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.scoutfs.block.SecureSwitch;
import org.scoutfs.device.Seeds;
import org.scoutfs.error.FsException;
import org.scoutfs.host.NewSecret;

class SwitchWatchTest {
    private final long seed = Seeds.next("SwitchWatchTest");

    @ParameterizedTest
    @CsvSource({
        "false, false, true, was made secure",
        "true, false, true, was made secure",
        "false, true, false, was made an open one",
        "true, true, true, got a new secret"
    })
    void aMountThatWaitsEndsWhenTheVolumeIsSwitched(boolean member, boolean before, boolean after, String change)
            throws Exception {
        try (Cluster cluster = new Cluster(seed, 3)) {
            if (before) {
                SecureSwitch.on(cluster.meta.open(), NewSecret.generate());
            }
            Cluster.Node node = member ? cluster.member(0) : cluster.client();
            AtomicReference<FsException> failure = new AtomicReference<>();
            Thread mounting = node.host.threads().virtual("mount", () -> {
                try {
                    node.mount();
                } catch (FsException e) {
                    failure.set(e);
                }
            });
            cluster.advanceSeconds(5);
            assertThat(mounting.isAlive()).isTrue();

            if (after) {
                SecureSwitch.on(cluster.meta.open(), NewSecret.generate());
            } else {
                SecureSwitch.off(cluster.meta.open());
            }
            cluster.advanceSeconds(3);

            assertThat(failure.get())
                    .hasMessage("the volume " + change + " while this mount waited to join: mount it again");
        }
    }
}

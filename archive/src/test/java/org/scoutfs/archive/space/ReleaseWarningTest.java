package org.scoutfs.archive.space;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.rules.RuledVolume;
import org.scoutfs.archive.store.ArchiveSettings;
import org.scoutfs.archive.store.Setting;
import org.scoutfs.format.IndexMark;

/** The lock of a store stands for a running agent in these tests. */
class ReleaseWarningTest {
    @Test
    @Tag("slow")
    void eachCauseIsNamedWhileAnAgentRuns(@TempDir Path dir) throws Exception {
        try (RuledVolume v = new RuledVolume(dir)) {
            v.cluster.run(() -> {
                try (var _ = v.stores.getLast().tryLock()) {
                    v.setRules("[[rule]];name = 'kept';release_after = 'never'");
                    assertThat(ReleaseWarning.of(v.context())).isEmpty();

                    v.setRules("[[rule]];name = 'images';release_after = '1d'");
                    v.mark(v.create("/file", 1), IndexMark.Kind.RELEASE, 1000, 0);
                    v.volume.sync();
                    v.await(
                            "the index shows the request",
                            () -> ReleaseWarning.of(v.context()).contains("requests"));
                    assertThat(ReleaseWarning.of(v.context())).contains("of the rule 'images' and requests of users;");

                    ArchiveSettings.change(
                            v.volume,
                            v.clock(),
                            present -> present.with(Setting.RELEASE_AFTER, 0L).with(Setting.HIGH_WATER, 85L));
                    assertThat(ReleaseWarning.of(v.context())).contains("setting release-after", "setting high-water");
                }
                assertThat(ReleaseWarning.of(v.context())).isEmpty();
            });
        }
    }
}

package org.scoutfs.common.mounts;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterActivityTest {
    private static MountFacts local(String rid, String others) {
        return new MountFacts(
                "f.123456.r." + rid,
                new MountFiles(Map.of("rid", rid, "fsid", "123456789", ClusterActivity.FILE, others)),
                Map.of(),
                Map.of());
    }

    @Test
    void addsEachMountOfOtherHostsOnce() {
        StringBuilder report = new StringBuilder();
        ClusterActivity.add(report, "mountpoint", "far:/mnt\nfigures 3\nx");
        ClusterActivity.add(report, "figures", "reads 7\nlater what\n");
        StringBuilder others = new StringBuilder();
        ClusterActivity.add(others, "bbbbbbbbb", report.toString());
        ClusterActivity.add(others, "aaaaaa", "");

        List<MountFacts> all = ClusterActivity.with(
                List.of(local("aaaaaa", others.toString()), local("cccccc", others + "cut 99\nx")));

        assertThat(all)
                .extracting(MountFacts::ident)
                .containsExactly("f.123456.r.aaaaaa", "f.123456.r.cccccc", "f.123456.r.bbbbbb");
        assertThat(all.getLast().mountPoint()).isEqualTo("far:/mnt\nfigures 3\nx");
        assertThat(all.getLast().fsid()).isEqualTo("123456789");
        assertThat(all.getLast().figures()).containsExactly(Map.entry("reads", 7L));
    }

    @Test
    void takesWhatIsWholeOfADamagedText() {
        assertThat(ClusterActivity.read("a 2\nxyb 1\nzc 9\nshort"))
                .containsExactly(Map.entry("a", "xy"), Map.entry("b", "z"));
        for (String damaged : List.of("", "a", "a 2", "a x\nyy", "a -1\nyy", "\n", "a 99999999999\nx")) {
            assertThat(ClusterActivity.read(damaged)).isEmpty();
        }
    }
}

package org.scoutfs.app.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.scoutfs.archive.agent.DiskState;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountFiles;

class SpaceWaitersTest {
    private static ClusterMount mount(String rid, String address) {
        return new ClusterMount(rid, address, -1, ClusterMount.Role.CLIENT, null);
    }

    @Test
    void namesTheLivingMountsAndThoseOfTheirProgramsThatWaitForSpace() {
        DiskState disk = new DiskState(1, 0, null, null, new TreeSet<>(Set.of("aaaaaa", "bbbbbb", "dead00")));
        List<ClusterMount> mounts =
                List.of(mount("aaaaaa01", "10.0.0.1"), mount("bbbbbb02", "10.0.0.2"), mount("cccccc03", "10.0.0.3"));
        String activity = "wait 5 9 write space 7 my cp\nuser 0\nwait 5 8 read archive 6 cat\n";
        MountFacts first = new MountFacts(
                "a", new MountFiles(Map.of("rid", "aaaaaa01", "activity", activity)), Map.of(), Map.of());

        assertThat(SpaceWaiters.of(disk, mounts, List.of(first)))
                .map(SpaceWaiters::words)
                .containsExactly(
                        "programs wait for space on 10.0.0.1: my cp (7)", "programs wait for space on 10.0.0.2");
    }
}

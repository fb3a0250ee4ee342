package org.scoutfs.archive.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.scoutfs.bulk.RecordChange;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Marks;
import org.scoutfs.mount.Cluster;

class BatchedVolumeTest {
    @Test
    void aCallThatFailsLeavesAllFilesOut() throws Exception {
        try (Cluster cluster = new Cluster(1, 1)) {
            Cluster.Node node = cluster.member(0);
            cluster.run(node::mount);
            Volume volume = new EmbeddedVolume(node.host, node.get(), cluster.meta::open, (_, _, _) -> {
                throw new FsException(Errno.ENOTTY);
            });
            assertThat(volume.readSmall(List.of(1L, 2L), "scoutfs.hide.x")).isEmpty();
            assertThat(volume.replaceRecords(List.of(new RecordChange(1, "scoutfs.hide.x", null, "v"))))
                    .isEmpty();
            cluster.run(node::unmount);
        }
    }

    @Test
    void factsThatExceedTheFirstRoomAreReadWhole() throws Exception {
        try (Cluster cluster = new Cluster(1, 1)) {
            Cluster.Node node = cluster.member(0);
            cluster.run(node::mount);
            cluster.run(() -> {
                Volume volume = new EmbeddedVolume(node.host, node.get(), cluster.meta::open);
                String name = Marks.PLAIN + "long";
                for (int i = 0; i < 3; i++) {
                    volume.setRootMark(name + i, "v".repeat(3000));
                }
                assertThat(volume.rootMarks(name)).hasSize(3);
            });
            cluster.run(node::unmount);
        }
    }
}

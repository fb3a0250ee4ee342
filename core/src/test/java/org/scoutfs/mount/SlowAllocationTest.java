package org.scoutfs.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.scoutfs.device.Seeds;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.OpenFile;
import org.scoutfs.vfs.Vfs;

class SlowAllocationTest {
    /** The allocators read their blocks with their locks held. The simulation cannot let time pass under a monitor. */
    @Test
    void writersWaitForAnAllocatorThatReadsFromTheDevice() throws Exception {
        try (Cluster cluster = new Cluster(Seeds.next("SlowAllocationTest"), 1)) {
            Cluster.Node node = cluster.client();
            cluster.mountAll(List.of(cluster.member(0), node));
            Vfs vfs = node.vfs();
            List<Callable<?>> writers = new ArrayList<>();
            for (String name : List.of("one", "two", "three")) {
                OpenFile file = cluster.call(
                                () -> vfs.create(Cluster.ROOT, Vfs.ROOT_INO, Cluster.name(name), 0644, Modes.O_WRONLY))
                        .file();
                writers.add(() -> assertThat(vfs.write(file, 0, MemorySegment.ofArray(new byte[1]), false))
                        .isOne());
            }
            node.slowMetadata(10_000_000);

            cluster.together(writers, 60);
        }
    }
}

package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.device.Seeds;

/**
 * Three mounts of one volume behave like a single file system: callers on all of them work at once, and each result and
 * each later look on any mount is what one copy would give. A minute and a half in all;
 * {@code -Dscoutfs.coherence.seconds=1800} for the long run.
 */
@Tag("slow")
class CoherenceIT {
    private static final int PORT = 23200;

    /** Of each mount: both ways by which requests come, and both words for kept names. */
    private static final List<String> OPTIONS = List.of("transport=auto", "transport=device", "cache=leased");

    private static final int MOUNTS = OPTIONS.size();
    private static final int SECONDS = Integer.getInteger("scoutfs.coherence.seconds", 50);
    /** A look at everything at the end, and an operation that hangs is reported after a minute. */
    private static final int MORE_SECONDS = 180;

    @TempDir
    private Path dir;

    @BeforeAll
    static void programs() {
        Programs.require("python3", "umount", "truncate");
    }

    @Test
    void everyResultIsThatOfASingleCopy() throws Exception {
        long seed = Seeds.next("CoherenceIT") & Integer.MAX_VALUE;
        Programs.resource("coherence_worker.py", dir);
        Programs.resource("coherence_model.py", dir);
        Programs.resource("coherence_ops.py", dir);
        Programs.resource("coherence_races.py", dir);
        Path model = Programs.resource("coherence.py", dir);
        Path races = dir.resolve("coherence_races.py");
        Path moved = Programs.resource("coherence_moved.py", dir);
        Path listings = Programs.resource("coherence_listings.py", dir);
        try (TestCluster cluster = TestCluster.create(dir, PORT, MOUNTS, OPTIONS)) {
            cluster.giveWay();
            run(model, seed, 3 * SECONDS / 10, cluster, "checked ");
            run(races, seed, 3 * SECONDS / 10, cluster, "raced ");
            run(moved, seed, 2 * SECONDS / 10, cluster, "checked ");
            run(listings, seed, 2 * SECONDS / 10, cluster, "checked ");
            cluster.unmountOneByOne(IntStream.range(0, MOUNTS).boxed().toList());
            cluster.check();
        }
    }

    private static void run(Path program, long seed, int seconds, TestCluster cluster, String success)
            throws Exception {
        List<String> command = new ArrayList<>(List.of(
                "nice",
                "-n",
                Integer.toString(TestCluster.NICENESS),
                Programs.python(),
                program.toString(),
                Long.toString(seed),
                Integer.toString(seconds)));
        command.addAll(cluster.mountPoints());
        Programs.Result result = Programs.run(seconds + MORE_SECONDS, command);
        assertThat(result.output())
                .as("%s; replay on mounts of your own: %s", program.getFileName(), String.join(" ", command))
                .startsWith(success);
        System.err.println(program.getFileName() + ": " + result.output().strip());
    }
}

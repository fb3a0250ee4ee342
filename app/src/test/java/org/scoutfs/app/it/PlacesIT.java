package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whoever is somewhere on a mount stays there while other mounts change the names around him: working directories,
 * running programs, mounts below, watches and listings. On a mount whose names the kernel keeps, and on one as older
 * kernels have it.
 */
@Tag("slow")
class PlacesIT {
    private static final int PORT = 23530;

    @TempDir
    private Path dir;

    @BeforeAll
    static void programs() {
        Programs.require("python3", "mount", "umount", "truncate");
    }

    @Test
    void namesThatOthersChangeTakeNobodyAway() throws Exception {
        Path program = Programs.resource("places.py", dir);
        try (TestCluster cluster = TestCluster.create(dir, PORT, 1, List.of("", "cache=leased"))) {
            List<String> mounts = cluster.mountPoints();
            check(program, mounts.get(0), mounts.get(1));
            Programs.succeed(60, List.of("find", mounts.get(0), "-mindepth", "1", "-delete"));
            check(program, mounts.get(1), mounts.get(0));
            cluster.unmountOneByOne(List.of(1, 0));
            cluster.check();
        }
    }

    private static void check(Path program, String here, String there) throws Exception {
        assertThat(Programs.succeed(240, List.of(Programs.python(), program.toString(), here, there)))
                .matches("checked \\d+\n");
    }
}

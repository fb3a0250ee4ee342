package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs that lock, on several mounts that have no option for locks. */
@Tag("slow")
class SharedDatabaseIT {
    private static final int PORT = 24670;
    private static final long SECONDS = 120;

    @TempDir
    private Path dir;

    @Test
    void twoWritersLeaveASoundDatabaseWithEveryRow() throws Exception {
        Programs.require("truncate", "umount", "sqlite3");
        try (TestCluster cluster = TestCluster.create(dir, PORT, 1, 2, "")) {
            sqlite(cluster, 0, "create table t(b); create index i on t(b)");

            cluster.each(List.of(0, 1), mount -> {
                sqlite(cluster, mount, "insert into t values(randomblob(600));".repeat(40));
                return null;
            });

            assertThat(sqlite(cluster, 0, "select count(*) from t not indexed; pragma integrity_check"))
                    .isEqualTo("80\nok\n");
        }
    }

    private static String sqlite(TestCluster cluster, int mount, String statements) throws Exception {
        String database = cluster.mountPoint(mount) + "/db";
        return Programs.succeed(SECONDS, List.of("sqlite3", "-cmd", ".timeout 100000", database, statements));
    }

    @Test
    void aReaderOnAReadOnlyMountKeepsWritersOut() throws Exception {
        Programs.require("truncate", "umount", "flock");
        try (TestCluster cluster = TestCluster.create(dir, PORT + 1, 1, List.of("", "ro"))) {
            String script = """
                touch "$1/f"
                flock -s "$2/f" flock -n -s "$1/f" echo shared
                flock -s "$2/f" flock -n -x "$1/f" echo exclusive || echo refused
                """;
            List<String> mounts = cluster.mountPoints();

            assertThat(Programs.succeed(SECONDS, List.of("sh", "-ec", script, "-", mounts.get(0), mounts.get(1))))
                    .isEqualTo("shared\nrefused\n");
        }
    }
}

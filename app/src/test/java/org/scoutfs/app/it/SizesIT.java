package org.scoutfs.app.it;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs on two mounts read and map files whose sizes change. For more rounds: {@code -Dscoutfs.rounds=20}. */
@Tag("slow")
class SizesIT {
    private static final int PORT = 23740;
    private static final int ROUNDS = Integer.getInteger("scoutfs.rounds", 2);

    @TempDir
    private Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"transport=auto", "transport=device"})
    void noProgramGetsZerosThatAFileNeverHad(String transport) throws Exception {
        Programs.require("python3", "umount", "truncate");
        String program = Programs.resource("sizes.py", dir).toString();
        try (TestCluster cluster = TestCluster.create(dir, PORT, 1, 2, transport)) {
            List<String> command = new ArrayList<>(List.of(Programs.python(), program, "" + ROUNDS, "1.5"));
            command.addAll(cluster.mountPoints());
            Programs.succeed(200 * ROUNDS, command);
            cluster.unmountOneByOne(List.of(1, 0));
            cluster.check();
        }
    }
}

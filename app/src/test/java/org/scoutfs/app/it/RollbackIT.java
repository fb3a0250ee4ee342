package org.scoutfs.app.it;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RollbackIT {
    private static final int PORT = 23742;

    @Test
    void aTreeComesBackExactlyAndOnlyWhatDiffersIsFetched(@TempDir Path dir) throws Exception {
        Programs.require("rsync", "setfacl", "setfattr");
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");

            List<String> command = new ArrayList<>(List.of(
                    "env",
                    "-C",
                    dir.toString(),
                    "bash",
                    Programs.resource("rollback.sh", dir).toString(),
                    volume.mountPoint().toString()));
            command.addAll(ArchiveAgent.command(Map.of()));
            Programs.succeed(240, command);
            volume.unmount();
        }
    }
}

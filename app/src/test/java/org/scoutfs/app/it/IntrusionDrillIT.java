package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.storage.s3.S3Server;

/**
 * An intruder destroys all that the hosts' keys can reach, and each file comes back from an encrypted bucket that was
 * set up by the manual.
 */
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
class IntrusionDrillIT {
    private static final int PORT = 23741;

    @Test
    void allFilesComeBackWithAndWithoutJava(@TempDir Path dir) throws Exception {
        Programs.require("age", "mc", "python3", "rsync", "setfacl", "setfattr", "unshare");
        try (S3Server server = S3Server.startMinio(Files.createDirectories(dir.resolve("s3")))) {
            List<String> command = new ArrayList<>(List.of("env", "-C", dir.toString()));
            server.environment().forEach((name, value) -> command.add(name + "=" + value));
            command.addAll(List.of(
                    "unshare",
                    "--mount",
                    "bash",
                    Programs.resource("intrusion.sh", dir).toString(),
                    Path.of("..").toAbsolutePath().toString(),
                    Integer.toString(PORT)));
            command.addAll(ArchiveAgent.command(Map.of()));

            assertThat(Programs.succeed(840, command)).contains("The drill has passed.");
        }
    }
}

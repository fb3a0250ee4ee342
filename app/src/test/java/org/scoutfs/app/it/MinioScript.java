package org.scoutfs.app.it;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.scoutfs.archive.backend.s3.S3Server;

/** Runs a script of the tests beside a MinIO server, in an empty directory and a private mount namespace. */
final class MinioScript {
    private MinioScript() {}

    /**
     * Returns the output of a script that has ended with 0. Its arguments are the source tree, the port, and the words
     * of the scoutfs command. The AWS variables have the keys of the server's owner.
     */
    static String run(String script, Path dir, int port) throws Exception {
        Programs.require("age", "mc", "mkfs.ext4", "python3", "rsync", "setfacl", "setfattr", "unshare");
        try (S3Server server = S3Server.startMinio(Files.createDirectories(dir.resolve("s3")))) {
            List<String> command = new ArrayList<>(List.of("env", "-C", dir.toString()));
            server.environment().forEach((name, value) -> command.add(name + "=" + value));
            command.addAll(List.of(
                    "unshare",
                    "--mount",
                    "bash",
                    Programs.resource(script, dir).toString(),
                    Path.of("..").toAbsolutePath().toString(),
                    Integer.toString(port)));
            command.addAll(ArchiveAgent.command(Map.of()));
            return Programs.succeed(1740, command);
        }
    }
}

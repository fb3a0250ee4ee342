package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.archive.backend.s3.S3Server;

/** The blocks of docs/first-hour.md run in one shell against a real bucket, and print the lines that the page shows. */
@Tag("system")
class FirstHourIT {
    private static final int PORT = 23987;
    private static final Pattern BLOCK = Pattern.compile("```(sh|text)\n(.*?)```\n", Pattern.DOTALL);

    @TempDir
    private Path dir;

    @Test
    void theCommandsDoWhatThePageSays() throws Exception {
        Programs.require("umount", "truncate", "seq");
        List<String> commands = new ArrayList<>();
        List<String> shown = new ArrayList<>();
        for (Matcher block = BLOCK.matcher(Files.readString(Path.of("../docs/first-hour.md"))); block.find(); ) {
            String text = block.group(2)
                    .replace("/srv/", dir + "/srv/")
                    .replace("/mnt/", dir + "/mnt/")
                    .replace("42000", Integer.toString(PORT));
            (block.group(1).equals("sh") ? commands : shown).add(text);
        }
        try (S3Server server = S3Server.start(Files.createDirectory(dir.resolve("s3")))) {
            server.makeBucket("archive");
            // The first block has the reader's own values.
            commands.set(
                    0,
                    "ENDPOINT=%s BUCKET=archive ACCESS_KEY='%s' SECRET_KEY='%s'\n"
                            .formatted(server.endpoint(), server.accessKey(), server.secretKey()));
            String before = """
                set -e; exec 2>&1
                export PATH=%s:$PATH SCOUTFS_JAVA_HOME=%s AWS_EC2_METADATA_DISABLED=true
                trap 'kill $(jobs -p) 2> /dev/null || true; umount -l %s/mnt/trial 2> /dev/null || true' EXIT
                """.formatted(Path.of("..").toRealPath(), System.getProperty("java.home"), dir);
            String output = Programs.succeed(600, List.of("bash", "-c", before + String.join("", commands)));
            assertThat(shown).isNotEmpty();
            assertThat(plain(output)).containsSubsequence(plain(String.join("", shown)));
        }
    }

    /** Numbers, ids and the width of columns do not matter. */
    private static List<String> plain(String text) {
        return text.lines()
                .map(line -> line.replaceAll("f\\.\\w{6}\\.r\\.\\w{6}", "IDENT")
                        .replaceAll("\\d+", "0")
                        .replaceAll(" +", " "))
                .toList();
    }
}

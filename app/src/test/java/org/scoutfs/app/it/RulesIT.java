package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.app.InProcess;

/** Rules on a real mount, with a real agent. {@code RulesInAgentTest} has the cases that need time. */
@Tag("slow")
class RulesIT {
    private static final long SECONDS = 120;
    private static final int PORT = 23398;

    /** As an editor on Windows saves it, with spaces that were pasted from a web page. */
    private static final String RULES = "\ufeff" + """
        [[rule]]
        name\u00a0=\u00a0"scratch"
        path = "/projects/*/tmp"
        archive = false

        [[rule]]
        name = "images"
        owner = "root"
        files = "*.png"
        release_after = 0
        stub = "8M"
        stub_end = "64K"

        [[rule]]
        name = "results"
        path = "/results"
        release_after = 0
        """.replace("\n", "\r\n");

    @TempDir
    private Path dir;

    @Test
    void filesGetTheirRulesAndABadFileChangesNothing() throws Exception {
        Programs.require("umount", "file");
        try (TestVolume volume = TestVolume.create(dir, PORT)) {
            volume.mount("");
            Path top = volume.mountPoint();
            try (ArchiveAgent agent = new ArchiveAgent(top, dir)) {
                assertThat(agent.succeed(SECONDS, "rules", "--set", rulesFile(RULES)))
                        .contains("3 rules set");
                Programs.Result bad = agent.run(SECONDS, "rules", "--set", rulesFile("[[rule]]\r\nrelase = false\r\n"));
                assertThat(bad.exitCode()).isOne();
                assertThat(bad.output()).contains("line 2", "relase", "the old rules stay");
                assertThat(agent.succeed(SECONDS, "rules")).contains("/projects/*/tmp");

                Path scratch = Files.createDirectories(top.resolve("projects/a/tmp/run/deep"));
                Files.writeString(scratch.resolve("out"), "result");
                Path image = Files.write(top.resolve("a.png"), image());
                String tried =
                        "[[rule]]\nname = 'keep'\nfiles = '*.{png,tif}'\nrelease = false\n[[rule]]\npath = '/no'";
                assertThat(agent.succeed(SECONDS, "rules", "--set", rulesFile(tried), "--dry-run"))
                        .contains("2 rules would be set", "line 6: path: the volume has no '/no'")
                        .containsPattern("keep +1 +12\\S* MiB +/a.png")
                        .containsPattern("gain a store +1 .*/projects/a/tmp/run/deep/out")
                        .contains("no file gets the rule 'rule 2'");
                agent.succeed(SECONDS, "run", "--once");
                // no agent runs, so a recall would never end
                assertThat(Programs.succeed(SECONDS, List.of("file", image.toString())))
                        .contains("PNG image data");
                assertThat(offlineBlocks(image)).isEqualTo((4 << 20) / 4096 - 16);
                assertThat(agent.run(SECONDS, "release", scratch.toString()).output())
                        .contains("its rule keeps it online");
                assertThat(agent.succeed(SECONDS, "verify", "--all")).contains("verified 1 objects");

                Files.move(scratch.getParent(), top.resolve("results"));
                Path moved = top.resolve("results/deep/out");
                agent.succeed(SECONDS, "run", "--once");
                assertThat(offlineBlocks(moved)).isOne();

                agent.start();
                assertThat(moved).hasContent("result");
                assertThat(image).hasBinaryContent(image());
                assertThat(Programs.scoutfs("archive", "state", "--explain", moved.toString()))
                        .contains("rule: results", "copies: 1 of 1");
                assertThat(JsonLines.parse(
                                        Programs.scoutfs("archive", "state", "--explain", "--json", image.toString()))
                                .getFirst())
                        .containsEntry("rule", "images");
                agent.stop();
            }
            volume.unmount();
            volume.check();
        }
    }

    private String rulesFile(String text) throws IOException {
        return Files.writeString(dir.resolve("rules.toml"), text).toString();
    }

    private static byte[] image() {
        byte[] bytes = new byte[12 << 20];
        new Random(1).nextBytes(bytes);
        byte[] header = HexFormat.of().parseHex("89504e470d0a1a0a0000000d49484452000008000000080008020000");
        System.arraycopy(header, 0, bytes, 0, header.length);
        return bytes;
    }

    private static long offlineBlocks(Path file) {
        return Long.parseLong(InProcess.run("stat", "-s", "offline_blocks", file.toString())
                .out()
                .strip());
    }
}

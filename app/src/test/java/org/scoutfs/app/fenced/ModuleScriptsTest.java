package org.scoutfs.app.fenced;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scoutfs.app.InProcess;

/** Scripts that know only the mounts of the kernel module are refused. No script is run here. */
class ModuleScriptsTest {
    static final String ASKS_SYSFS = "grep -qs \"$SCOUTFS_FENCED_REQ_RID\" /sys/fs/scoutfs/*/rid || exit 0\nexit 1\n";

    private static final String REFUSAL = "looks for mounts in /sys/fs/scoutfs but not in /run/scoutfs";

    @TempDir
    private Path dir;

    private Path script(String name, String text) throws IOException {
        Files.createDirectories(dir.resolve(name).getParent());
        Path file = Files.writeString(dir.resolve(name), "#!/bin/bash\n" + text.replace("DIR", dir.toString()));
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Path config(Path script, String arguments) throws IOException {
        return Files.writeString(
                dir.resolve("conf"),
                "PATH=$PATH:%s/bin\nSCOUTFS_FENCED_RUN='%s'\nSCOUTFS_FENCED_RUN_ARGS='%s'\n"
                        .formatted(dir, script, arguments));
    }

    private void assertRefused(Path script, String arguments, String named) {
        assertThatThrownBy(() -> FencedConfig.read(config(script, arguments)))
                .isInstanceOf(FencedConfig.Unusable.class)
                .hasMessageContainingAll(named, REFUSAL, "/usr/libexec/scoutfs-fenced");
    }

    private void assertAccepted(Path script) throws Exception {
        assertThat(FencedConfig.read(config(script, "")).script()).isEqualTo(script);
    }

    @Test
    void theAgentDoesNotStartAndTheTestFindsAProblem() throws Exception {
        String config = config(script("vendor", ASKS_SYSFS), "").toString();
        String requests = dir.resolve("run").toString();

        InProcess.Result test = InProcess.run("fenced", "--test", "-c", config, "--requests", requests);
        assertThat(test.out()).contains("problem: the fence script " + dir.resolve("vendor") + " " + REFUSAL);
        assertThat(test.exitCode()).isOne();
        InProcess.Result agent = InProcess.run("fenced", "-c", config, "--requests", requests);
        assertThat(agent.err()).contains(REFUSAL);
        assertThat(agent.exitCode()).isOne();
    }

    @Test
    void commentsDoNotCount() throws Exception {
        assertRefused(script("old", "# One day: /run/scoutfs\n" + ASKS_SYSFS), "", "old");
        assertAccepted(script("new", "exit 1 # It no longer looks at /sys/fs/scoutfs.\n"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"exec 9> /run/scoutfs-fence.lock", "date >> /var/run/scoutfs/fence.log"})
    void similarPathsDoNotCount(String line) throws Exception {
        assertRefused(script("old", line + "\n" + ASKS_SYSFS), "", "old");
    }

    @Test
    void linksAndArgumentsAreFollowed() throws Exception {
        Path vendor = script("vendor", ASKS_SYSFS);
        Path plain = Files.writeString(dir.resolve("plain"), ASKS_SYSFS);

        assertRefused(Files.createSymbolicLink(dir.resolve("link"), vendor), "", "link");
        assertRefused(Path.of("/usr/bin/env"), "A=b " + vendor, "vendor");
        assertRefused(Path.of("/bin/bash"), plain.toString(), "plain");
        assertRefused(Path.of("/bin/bash"), "-c cat</sys/fs/scoutfs/*/rid", "SCOUTFS_FENCED_RUN_ARGS");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "exec DIR/bin/vendor \"$@\"",
                "ls /run/scoutfs; false || vendor",
                "\"$(dirname \"$0\")\"/../bin/vendor",
                "here=${0%/*}; \"$here/../bin/vendor\"",
                "\"${FENCE:-DIR/bin/vendor}\"",
                ". DIR/library",
                "DIR/site/second"
            })
    void wrappersAreFollowed(String call) throws Exception {
        script("bin/vendor", ASKS_SYSFS);
        script("site/second", "DIR/site/wrapper; DIR/bin/vendor\n");
        Files.writeString(dir.resolve("library"), ASKS_SYSFS);

        assertRefused(script("site/wrapper", call + "\n"), "", "which the fence script");
    }

    @Test
    void scriptsThatKnowBothOrNeitherAreAccepted() throws Exception {
        Files.writeString(dir.resolve("log"), "cat: /sys/fs/scoutfs/*/rid: No such file or directory\n");

        assertAccepted(script("both", "cat /sys/fs/scoutfs/*/rid /run/scoutfs/*/rid\n"));
        assertAccepted(script("neither", "bash DIR/both >> DIR/log; DIR/neither; tail DIR/missing /proc/self/stat\n"));
    }

    @Test
    void theReadyScriptsAreAccepted() throws Exception {
        try (Stream<Path> ready = Files.list(Path.of("../packaging/fence").toRealPath())) {
            for (Path script : ready.toList()) {
                assertAccepted(script);
            }
        }
    }
}

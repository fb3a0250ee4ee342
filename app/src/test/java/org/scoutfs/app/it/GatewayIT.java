package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Programs that go about their work as those do that were written for the kernel module: an S3 gateway, and an archive
 * manager on the Go bindings (spec/interfaces/clients.md#clients-that-exist and spec/interfaces/conformance.md, item
 * 11). Both under a storm of signals.
 */
@Tag("slow")
class GatewayIT {
    private static final int PORT = 23980;

    @TempDir
    private static Path dir;

    private static boolean mounted;

    @BeforeAll
    static void mount() throws Exception {
        Programs.require("gcc", "truncate", "umount", "unshare");
        TestVolume.create(dir, PORT).mount("");
        mounted = true;
    }

    @AfterAll
    static void unmount() throws Exception {
        if (!mounted) {
            return;
        }
        try (TestVolume volume = TestVolume.existing(dir)) {
            volume.unmount();
            volume.check();
        }
    }

    private static Path newDirectory(String name) throws Exception {
        return Files.createDirectory(TestVolume.existing(dir).mountPoint().resolve(name));
    }

    private static List<String> lines(String... command) throws Exception {
        return Programs.succeed(60, List.of(command)).lines().toList();
    }

    /** Once where {@code /sys/fs/scoutfs} shows the mounts, and once as it is. */
    @Test
    void gateway() throws Exception {
        Path repository = Path.of("..").toRealPath();
        String program = dir.resolve("gateway").toString();
        String source = Programs.resource("gateway.c", dir).toString();
        String headers = "-I" + repository.resolve("packaging/include");
        assertThat(lines("gcc", "-Wall", "-Wno-unused-result", headers, "-o", program, source, "-lpthread"))
                .isEmpty();
        String shadow = repository.resolve("packaging/scoutfs-sysfs-shadow").toString();
        assertThat(lines(shadow, program, newDirectory("shown").toString()))
                .containsExactlyElementsOf(Files.readAllLines(Programs.resource("gateway.txt", dir)));
        assertThat(lines(program, newDirectory("hidden").toString()))
                .startsWith("format_version unknown", "quorum unknown")
                .contains("whole same", "reader got the same, offline 0", "path hidden/whole");
    }

    @Test
    void archiveManagerInGo() throws Exception {
        Programs.require("go");
        String program = dir.resolve("bindings").toString();
        String source = Programs.resource("bindings.go", dir).toString();
        Programs.succeed(
                120, List.of("env", "GO111MODULE=off", "GOCACHE=" + dir, "go", "build", "-o", program, source));
        assertThat(lines(program, newDirectory("go").toString()))
                .containsExactly("files 200 staged 200 bad 0 in the change index 200");
    }
}

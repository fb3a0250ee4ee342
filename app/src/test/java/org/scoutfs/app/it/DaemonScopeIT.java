package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where daemon and guardian run under a real systemd, and what they outlive: see {@code scope.sh}. */
@Tag("system")
class DaemonScopeIT {
    @TempDir
    private Path dir;

    @Test
    void mountMadeByHandOutlivesItsLoginAndEndsBeforeTheNetwork() throws Exception {
        Programs.require("systemd-nspawn", "busctl", "dbus-daemon", "pgrep", "unshare");
        List<String> command = List.of(
                "unshare",
                "-m",
                "bash",
                Programs.resource("scope.sh", dir).toString(),
                Path.of("..").toRealPath().toString(),
                System.getProperty("java.home"),
                Files.createDirectory(dir.resolve("container")).toString());

        assertThat(Programs.succeed(600, command).lines())
                .containsSubsequence(
                        "after the login: scoutfs-mount.scope",
                        "after a restart from a login: scoutfs-mount.scope",
                        "after a crash: scoutfs-mount.scope",
                        "from a mount unit: work-mnt.mount",
                        "in the foreground: front.scope",
                        "without a bus: deaf.scope, 1 line in the log",
                        "at shutdown: mounted for its users: yes, mounts when the network stops: 0",
                        "done");
    }
}

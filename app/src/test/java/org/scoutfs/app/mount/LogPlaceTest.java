package org.scoutfs.app.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.scoutfs.testing.Needs;

class LogPlaceTest {
    private static final int SOMEBODY = 1234;

    @TempDir
    private Path dir;

    private Path first;
    private Path second;
    private LogPlace logs;

    @BeforeEach
    void choosePlaces() throws Exception {
        first = dir.resolve("state/scoutfs");
        second = dir.resolve("run/scoutfs");
        logs = new LogPlace((Integer) Files.getAttribute(dir, "unix:uid"));
    }

    private Path chosen() {
        return logs.in(List.of(first, second), "data.log", dir.resolve("mnt"));
    }

    @Test
    void makesItsDirectory() throws Exception {
        Path file = chosen();

        assertThat(file).isEqualTo(first.toRealPath().resolve("data.log")).isRegularFile();
        assertThat(chosen()).as("the next time").isEqualTo(file);
    }

    @Test
    void aDirectoryInWhichOthersMayWriteIsNotUsed() throws Exception {
        Files.createDirectories(first);
        Files.setPosixFilePermissions(first, PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(chosen().getParent()).isEqualTo(second.toRealPath());
    }

    @Test
    void norOneThatTheyCanReplace() throws Exception {
        Files.createDirectories(first);
        Files.setPosixFilePermissions(first.getParent(), PosixFilePermissions.fromString("rwxrwxrwx"));

        assertThat(chosen().getParent()).isEqualTo(second.toRealPath());
    }

    @Test
    void norOneOfAnotherUser() throws Exception {
        Files.createDirectories(first);
        giveAway(first);

        assertThat(chosen().getParent()).isEqualTo(second.toRealPath());
    }

    @Test
    void norOneBehindALinkOfAnotherUser() throws Exception {
        Path target = Files.createDirectory(dir.resolve("target"));
        Files.createDirectory(first.getParent());
        Files.createSymbolicLink(first, target);
        giveAway(first);

        assertThat(chosen().getParent()).isEqualTo(second.toRealPath());
        assertThat(target).isEmptyDirectory();
    }

    @Test
    void whatIsNoFileDoesNotBlockTheMount() throws Exception {
        Files.createDirectories(first.resolve("data.log"));

        assertThat(chosen().getParent()).isEqualTo(second.toRealPath());
    }

    /** A daemon that writes below its own mount waits for itself. */
    @Test
    void nothingBelowTheMountPoint() throws Exception {
        assertThat(logs.in(List.of(first, second), "data.log", dir.toRealPath().resolve("state")))
                .isEqualTo(second.toRealPath().resolve("data.log"));
    }

    @Test
    void thereMayBeNoPlaceAtAll() throws Exception {
        Files.createFile(dir.resolve("state"));
        Files.createFile(dir.resolve("run"));

        assertThat(chosen()).isNull();
    }

    @Test
    void placesAreOfTheUserAlone() {
        assertThat(LogPlace.places(0, Map.of("HOME", "/home/u", "XDG_STATE_HOME", "/x")))
                .containsExactly(Path.of("/var/log/scoutfs"), Path.of("/run/scoutfs-log"));
        assertThat(LogPlace.places(
                        SOMEBODY,
                        Map.of("HOME", "/home/u", "XDG_STATE_HOME", "relative", "XDG_RUNTIME_DIR", "/run/user/1234")))
                .containsExactly(Path.of("/home/u/.local/state/scoutfs"), Path.of("/run/user/1234/scoutfs"));
    }

    private static void giveAway(Path path) throws Exception {
        Needs.root();
        Files.setAttribute(path, "unix:uid", SOMEBODY, LinkOption.NOFOLLOW_LINKS);
    }
}

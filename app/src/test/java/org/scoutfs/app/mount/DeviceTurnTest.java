package org.scoutfs.app.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceTurnTest {
    @Test
    void otherUsersCannotOpenTheLock(@TempDir Path dir) throws IOException {
        Path old = Files.createFile(dir.resolve("old"));
        Files.setPosixFilePermissions(old, PosixFilePermissions.fromString("rw-r--r--"));

        for (Path lock : List.of(old, dir.resolve("new"))) {
            DeviceTurn.openPrivate(lock).close();

            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(lock)))
                    .isEqualTo("rw-------");
        }
    }
}

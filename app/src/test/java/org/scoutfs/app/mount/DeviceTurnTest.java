package org.scoutfs.app.mount;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceTurnTest {
    @Test
    void otherUsersCannotOpenTheLock(@TempDir Path dir) throws IOException {
        Path lock = dir.resolve("lock");
        DeviceTurn.openPrivate(lock).close();

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(lock)))
                .isEqualTo("rw-------");
    }
}

package org.scoutfs.archive.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockFileTest {
    @TempDir
    private Path directory;

    @Test
    void theHolderKeepsItsLockWhenItAsksOrTriesAgain() throws Exception {
        Path file = directory.resolve("lock");
        try (LockFile _ = LockFile.tryLock(file, LockOwner.ALONE)) {
            assertThat(LockFile.isLocked(file)).isTrue();
            assertThat(LockFile.tryLock(file, LockOwner.ALONE)).isNull();

            assertThat(LockProbe.isLocked(file)).as("by the kernel").isTrue();
        }
        assertThat(LockFile.isLocked(file)).isFalse();
    }
}

package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An intruder destroys all that the hosts' keys can reach, and each file comes back from an encrypted bucket that was
 * set up by the manual.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
class IntrusionDrillIT {
    private static final int PORT = 23741;

    @Test
    void allFilesComeBackWithAndWithoutJava(@TempDir Path dir) throws Exception {
        assertThat(MinioScript.run("intrusion.sh", dir, PORT)).contains("The drill has passed.");
    }
}

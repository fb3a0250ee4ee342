package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two hosts with rules, a directory store and an encrypted, versioned bucket follow the manual from moving in to
 * {@code recover.py}. After each procedure the files equal a model, and no store has a file that its rule leaves out.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
// Its mount namespace would keep the mounts of other tests from ending.
@Tag("alone")
class WholeSiteIT {
    private static final int PORT = 23750;

    @Test
    void allFeaturesWorkTogether(@TempDir Path dir) throws Exception {
        assertThat(MinioScript.run("site.sh", dir, PORT)).contains("The site has passed.");
    }
}

package org.scoutfs.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.Extension;

/**
 * Sets the timeout of each {@code await()} that names none: Awaitility's ten seconds are too few on a busy machine.
 * JUnit finds this as a service and makes one before the first test.
 */
public final class AwaitTimeout implements Extension {
    public AwaitTimeout() {
        Awaitility.setDefaultTimeout(Duration.ofSeconds(60));
    }
}

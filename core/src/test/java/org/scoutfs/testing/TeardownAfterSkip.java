package org.scoutfs.testing;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * JUnit runs the teardown also if {@link Needs} skipped the test during its setup. The teardown then finds fields that
 * were never set. This keeps such a test skipped; any other exception of a teardown fails it. JUnit finds it as a
 * service and applies it to all tests.
 */
public final class TeardownAfterSkip implements LifecycleMethodExecutionExceptionHandler {
    @Override
    public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable thrown) throws Throwable {
        boolean skipped = context.getExecutionException().orElse(null) instanceof TestAbortedException;
        if (!(skipped && thrown instanceof NullPointerException)) {
            throw thrown;
        }
    }

    @Override
    public void handleAfterAllMethodExecutionException(ExtensionContext context, Throwable thrown) throws Throwable {
        handleAfterEachMethodExecutionException(context, thrown);
    }
}

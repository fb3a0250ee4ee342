package org.scoutfs.archive.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Failures are provoked on purpose; what the engine says about them would drown the report. */
final class QuietEngine implements BeforeAllCallback, AfterAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
        if (!Boolean.getBoolean("scoutfs.log") && LoggerFactory.getLogger("org.scoutfs") instanceof Logger engine) {
            engine.setLevel(Level.OFF);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (LoggerFactory.getLogger("org.scoutfs") instanceof Logger engine) {
            engine.setLevel(null);
        }
    }
}

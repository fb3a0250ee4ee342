package org.scoutfs.testing;

import java.lang.foreign.Arena;
import org.junit.jupiter.api.extension.Extension;
import org.scoutfs.libc.CFunction;

/**
 * Sends the standard error that child processes inherit to the file that the build names. Maven redirects only
 * {@link System#err}, and prints the rest. JUnit finds this as a service and makes one before the first test.
 */
public final class ChildErrors implements Extension {
    private static final int O_WRONLY_CREAT_APPEND = 02101;
    private static final int STDERR = 2;

    public ChildErrors() {
        String file = System.getProperty("test.stderr");
        if (file == null) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            long fd = CFunction.ofInt("open").call(arena.allocateFrom(file).address(), O_WRONLY_CREAT_APPEND, 0644);
            // Without the file, the console is the better place.
            if (fd >= 0) {
                CFunction.ofInt("dup2").call(fd, STDERR);
                CFunction.ofInt("close").call(fd);
            }
        }
    }
}

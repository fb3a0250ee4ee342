package org.scoutfs.device;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Programs that some tests need, and root. */
final class Commands {
    private Commands() {}

    /** The output of a program without its last newline; it must succeed. */
    static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new AssertionError(String.join(" ", command) + " failed: " + output);
        }
        return output;
    }

    /** Runs a program that undoes something, and tells if it could not. */
    static void cleanUp(String... command) throws Exception {
        Process process = new ProcessBuilder(command).inheritIO().start();
        if (process.waitFor() != 0) {
            throw new IllegalStateException("clean-up failed: " + String.join(" ", command));
        }
    }
}

package org.scoutfs.app.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.libc.NameText;

/** The end of what a program has printed, and its exit code; -1 if it did not end in time, and was killed. */
record Program(String text, int exitCode) {
    private static final int TEXT_BYTES = 4 << 20;

    static Program run(long limitMs, List<String> command) throws IOException, InterruptedException {
        Path out = Files.createTempFile("scoutfs-support", null);
        try {
            Process process = new ProcessBuilder(ProcessText.command(command))
                    .redirectErrorStream(true)
                    .redirectOutput(out.toFile())
                    .start();
            boolean ended = process.waitFor(limitMs, TimeUnit.MILLISECONDS);
            if (!ended) {
                process.destroyForcibly();
            }
            return new Program(end(out), ended ? process.exitValue() : -1);
        } finally {
            Files.deleteIfExists(out);
        }
    }

    /** The last part of a file that may be large. */
    static String end(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            in.skipNBytes(Math.max(0, Files.size(file) - TEXT_BYTES));
            return NameText.decode(in.readNBytes(TEXT_BYTES));
        }
    }
}

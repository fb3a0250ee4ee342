package org.scoutfs.app.it;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.testing.Needs;

/** Child processes of a test. Each one ends or is killed before its method returns. */
final class Programs {
    private static final long KILL_SECONDS = 10;

    /**
     * How a program ended.
     *
     * @param output standard output and error, interleaved
     */
    record Result(int exitCode, String output) {
        List<String> lines() {
            return output.lines().toList();
        }
    }

    private Programs() {}

    /** Skips the test unless it may mount and the programs are there. */
    static void require(String... programs) {
        Needs.fuse();
        Needs.programs(programs);
    }

    /**
     * The interpreter itself: a {@code python3} on the path may be a script that looks for it, which takes longer than
     * most of ours.
     */
    static String python() {
        return Python.PROGRAM;
    }

    private static final class Python {
        static final String PROGRAM = find();

        private static String find() {
            try {
                return succeed(10, List.of("python3", "-c", "import sys; print(sys.executable)"))
                        .strip();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }
    }

    /** The {@code scoutfs} command; it must succeed. */
    static String scoutfs(String... words) throws IOException, InterruptedException {
        return succeed(60, CommandJvm.command(words));
    }

    /**
     * Returns the output of a command that looks at every mount of this host, such as {@code status}. It needs a
     * process of its own: an unmount by another test waits for such a process, but not for the JVM of a test.
     */
    static String observe(String... words) throws IOException, InterruptedException {
        return run(60, CommandJvm.command(words)).output();
    }

    /** A shell script; it must succeed. */
    static String shell(long timeoutSeconds, String script) throws IOException, InterruptedException {
        return succeed(timeoutSeconds, List.of("sh", "-ec", script));
    }

    static String succeed(long timeoutSeconds, List<String> command) throws IOException, InterruptedException {
        Result result = run(timeoutSeconds, command);
        if (result.exitCode() != 0) {
            throw new AssertionError(command + " ended with " + result.exitCode() + ":\n" + result.output());
        }
        return result.output();
    }

    /** Runs a program to its end; one that takes too long is killed and fails the test. */
    static Result run(long timeoutSeconds, List<String> command) throws IOException, InterruptedException {
        Process process = start(command);
        CompletableFuture<String> output = output(process);
        try {
            if (!process.waitFor(timeoutSeconds, TimeUnit.SECONDS)) {
                throw new AssertionError(command + " did not end within " + timeoutSeconds + " s");
            }
            return new Result(process.exitValue(), output.join());
        } finally {
            // closes its output too: not before it was read
            process.destroyForcibly().waitFor(KILL_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** In the root directory, without input. The caller ends it. */
    static Process start(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(Path.of("/").toFile())
                .redirectErrorStream(true)
                .start();
        process.getOutputStream().close();
        return process;
    }

    /** What it prints until its end. */
    static CompletableFuture<String> output(Process process) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> Thread.ofVirtual().start(task));
    }

    /** Copies a file of the test's resources into a directory. */
    static Path resource(String name, Path directory) throws IOException {
        Path file = directory.resolve(name);
        try (InputStream text = Programs.class.getResourceAsStream(name)) {
            if (text == null) {
                throw new IOException("no resource " + name);
            }
            Files.copy(text, file, StandardCopyOption.REPLACE_EXISTING);
        }
        return file;
    }
}

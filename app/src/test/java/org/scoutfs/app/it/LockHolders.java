package org.scoutfs.app.it;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Programs that take an exclusive flock(2), and keep it until this is closed. */
final class LockHolders implements AutoCloseable {
    private final List<Process> processes = new ArrayList<>();

    /** Returns at once. The words of {@code as} run it as another user. */
    Process start(List<String> as, Path file) throws IOException {
        Process process = new ProcessBuilder(
                        Stream.concat(as.stream(), Stream.of("flock", "-F", file.toString(), "cat"))
                                .toList())
                .redirectErrorStream(true)
                .start();
        processes.add(process);
        return process;
    }

    /** Returns when it has the lock. */
    Process hold(List<String> as, Path file) throws IOException {
        Process process = start(as, file);
        process.getOutputStream().write('!');
        process.getOutputStream().flush();
        if (process.getInputStream().read() != '!') {
            throw new AssertionError(
                    "no lock on " + file + ": " + Programs.output(process).join());
        }
        return process;
    }

    void endAll() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        processes.clear();
    }

    @Override
    public void close() {
        // Not waited for: the mount may hang.
        processes.forEach(Process::destroyForcibly);
    }
}

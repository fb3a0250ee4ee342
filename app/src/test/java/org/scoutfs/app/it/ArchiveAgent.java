package org.scoutfs.app.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.CommandJvm;
import org.scoutfs.app.InProcess;

/** {@code scoutfs archive} of a mount into a directory beside it. Closing it kills the agent that runs. */
final class ArchiveAgent implements AutoCloseable {
    private static final long END_SECONDS = 60;

    private final Path mountPoint;
    private final String store;
    private final Path log;
    private final Map<String, String> environment;
    private List<String> launcher = List.of();
    private @Nullable Process running;

    /** Makes the store, and lets the volume release onto it alone. */
    ArchiveAgent(Path mountPoint, Path directory) throws IOException, InterruptedException {
        this(mountPoint, directory.resolve("store").toString(), directory.resolve("agent.log"), Map.of());
        Programs.scoutfs("archive", "store", "add", "-p", mountPoint.toString(), "store", store);
        acceptOneCopy(mountPoint);
    }

    /** Lets a volume release onto one copy, as it must if its stores share the temporary file system. */
    static void acceptOneCopy(Object mountPoint) {
        set(mountPoint, "--min-copies", "1");
    }

    /** Runs {@code archive settings}. */
    static void set(Object mountPoint, String... options) {
        List<String> words = new ArrayList<>(List.of("archive", "settings", "-p", mountPoint.toString()));
        words.addAll(List.of(options));
        InProcess.Result result = InProcess.run(words.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    /**
     * For a store that is there.
     *
     * @param store as the option has it
     * @param environment of the agent, besides that of the test
     */
    ArchiveAgent(Path mountPoint, String store, Path log, Map<String, String> environment) {
        this.mountPoint = mountPoint;
        this.store = store;
        this.log = log;
        this.environment = environment;
    }

    /** For a store that is there. */
    static ArchiveAgent ofStore(Path mountPoint, Path directory) {
        return new ArchiveAgent(
                mountPoint, directory.resolve("store").toString(), directory.resolve("agent.log"), Map.of());
    }

    /** For the stores that the volume knows. */
    static ArchiveAgent withoutStore(Path mountPoint, Path log) {
        return new ArchiveAgent(mountPoint, "", log, Map.of());
    }

    /** Another one for the same store. */
    ArchiveAgent onMount(Path other) {
        return new ArchiveAgent(other, store, log.resolveSibling("agent-" + other.getFileName() + ".log"), environment);
    }

    /** Makes it run the commands of another release. */
    ArchiveAgent launchedBy(String... words) {
        launcher = List.of(words);
        return this;
    }

    private List<String> program() {
        return launcher.isEmpty() ? command(environment) : new ArrayList<>(launcher);
    }

    private List<String> words(String command, String... more) {
        List<String> words = new ArrayList<>(List.of("archive", command, "-p", mountPoint.toString()));
        if (!store.isEmpty() && !List.of("run", "rules").contains(command)) {
            words.addAll(List.of("--store", store));
        }
        words.addAll(List.of(more));
        return words;
    }

    Path store() {
        return Path.of(store);
    }

    /** A command of this program with an environment. */
    static List<String> command(Map<String, String> environment) {
        List<String> words = new ArrayList<>(List.of("env"));
        environment.forEach((name, value) -> words.add(name + "=" + value));
        words.addAll(CommandJvm.command());
        // These commands hash: see test.commands in pom.xml.
        int compiler = words.indexOf("-XX:TieredStopAtLevel=1");
        words.remove(compiler);
        words.addAll(
                compiler,
                Arrays.stream(System.getenv()
                                .getOrDefault("SCOUTFS_JAVA_OPTS", "")
                                .split(" "))
                        .filter(word -> !word.isEmpty())
                        .toList());
        return words;
    }

    /** Runs a command of the agent to its end. */
    Programs.Result run(long timeoutSeconds, String command, String... more) throws IOException, InterruptedException {
        List<String> java = program();
        java.addAll(words(command, more));
        return Programs.run(timeoutSeconds, java);
    }

    String succeed(long timeoutSeconds, String command, String... more) throws IOException, InterruptedException {
        Programs.Result result = run(timeoutSeconds, command, more);
        assertThat(result.exitCode())
                .as("archive %s: %s", command, result.output())
                .isZero();
        return result.output();
    }

    /** Returns what {@code status --long} says of the volume, whatever its exit code. */
    String status() throws IOException, InterruptedException {
        List<String> java = program();
        java.addAll(List.of("status", "--long", mountPoint.toString()));
        return Programs.run(END_SECONDS, java).output();
    }

    /** Archives and releases all files with {@code run --once}, and returns what that has printed. */
    String archiveAndReleaseAll(long timeoutSeconds) throws IOException, InterruptedException {
        set(mountPoint, "--release-after", "0");
        try {
            return succeed(timeoutSeconds, "run", "--once");
        } finally {
            set(mountPoint, "--unset", "release-after");
        }
    }

    /** Starts {@code archive run}. */
    void start(String... more) throws IOException {
        List<String> java = program();
        java.addAll(words("run", more));
        running = new ProcessBuilder(java)
                .directory(Path.of("/").toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    private Process running() {
        Process process = running;
        if (process == null) {
            throw new IllegalStateException("no agent runs");
        }
        return process;
    }

    boolean isAlive() {
        return running().isAlive();
    }

    /** kill -9. */
    void kill() throws InterruptedException {
        Process process = running();
        process.destroyForcibly();
        assertThat(process.waitFor(END_SECONDS, TimeUnit.SECONDS)).isTrue();
        running = null;
    }

    /** SIGTERM; it must end by itself and without a failure. */
    void stop() throws InterruptedException, IOException {
        Process process = running();
        process.destroy();
        assertThat(process.waitFor(END_SECONDS, TimeUnit.SECONDS))
                .as("the agent ends: %s", log())
                .isTrue();
        assertThat(process.exitValue()).as("exit code of the agent: %s", log()).isZero();
        running = null;
    }

    String log() throws IOException {
        return Files.exists(log) ? Files.readString(log) : "";
    }

    /** Whether an agent has said that it has got each of these roles. */
    boolean archivesAndReleases() throws IOException {
        return log().contains("this agent archives") && log().contains("this agent releases");
    }

    @Override
    public void close() throws IOException {
        Process process = running;
        if (process != null) {
            process.destroyForcibly();
        }
    }
}

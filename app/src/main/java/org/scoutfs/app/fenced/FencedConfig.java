package org.scoutfs.app.fenced;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.common.value.LimitedInput;
import org.scoutfs.common.value.PastedText;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;

/**
 * What the configuration file says. It is a bash script, so bash evaluates it and tells the outcome.
 *
 * @param file absolute path
 * @param variables all whose names begin with {@value #PREFIX}, for the log
 * @param delayMs between two scans
 * @param timeoutMs how long the script may run for one request
 * @param script executable
 * @param arguments of the script
 * @param environment of the script: what the file leaves exported
 */
record FencedConfig(
        String file,
        SortedMap<String, String> variables,
        long delayMs,
        long timeoutMs,
        Path script,
        List<String> arguments,
        Map<String, String> environment) {
    static final String PREFIX = "SCOUTFS_FENCED_";

    /** What a shell gives for a command that it cannot start. */
    private static final int NOT_STARTED = 127;

    /** What timeout(1) gives for a command that it ended. */
    private static final int TIMED_OUT = 124;

    private static final String DELAY = PREFIX + "DELAY";
    private static final String TIMEOUT = PREFIX + "RUN_TIMEOUT";
    private static final String RUN = PREFIX + "RUN";
    private static final String TEST_IP = PREFIX + "TEST_IP";

    /** As long as a request lives before its server gives it up. */
    private static final String DEFAULT_TIMEOUT_SECONDS = "30";

    /** The delay adds to every stall that ends with a fence. */
    private static final String DEFAULT_DELAY_SECONDS = "0.2";

    private static final double MAX_SECONDS = 86_400;
    private static final Map<String, Integer> UNITS = Map.of("", 1, "s", 1, "m", 60, "h", 3600, "d", 86_400);
    private static final Pattern DURATION = Pattern.compile("(\\d+\\.?\\d*|\\.\\d+)([smhd]?)");

    /**
     * What it prints itself goes to standard error. Arguments are split into words by the shell, unless they are an
     * array.
     */
    private static final String EVALUATE = """
        exec 3>&1 >&2
        # a text that is given instead of the file is no input for what it runs
        exec 4<&0 < /dev/null
        if [[ $1 == /dev/stdin ]]; then source /dev/fd/4; else source "$1"; fi
        exec 4<&-
        {
            for name in "${!SCOUTFS_FENCED_@}"; do printf 'variable %s=%s\\0' "$name" "${!name}"; done
            words=(${SCOUTFS_FENCED_RUN_ARGS:-})
            read -r _ attributes _ <<< "$(declare -p SCOUTFS_FENCED_RUN_ARGS 2> /dev/null)"
            if [[ $attributes == *a* ]]; then
                words=("${SCOUTFS_FENCED_RUN_ARGS[@]}")
            fi
            for word in "${words[@]}"; do printf 'argument %s\\0' "$word"; done
            printf 'environment\\0'
            env -0
        } >&3
        """;

    /** The configuration cannot be used; the message is one line. */
    static final class Unusable extends Exception {
        private static final long serialVersionUID = 1;

        Unusable(String message) {
            super(message);
        }
    }

    /**
     * @throws Unusable if the file cannot be read or evaluated, or names no executable, or one that knows only the
     *     kernel module
     */
    static FencedConfig read(Path path) throws Unusable {
        Path file = path.toAbsolutePath().normalize();
        String name = NameText.of(file);
        if (!Files.isRegularFile(file)) {
            throw new Unusable("configuration file " + PastedText.explained(name)
                    + " does not exist: make it, scoutfs-fenced(8) says what it" + " has to set");
        }
        byte[] bytes;
        try {
            bytes = LimitedInput.read(file, LimitedInput.SETTINGS_BYTES);
        } catch (LimitedInput.TooLongException e) {
            throw new Unusable("configuration file " + e.getMessage());
        } catch (IOException e) {
            throw new Unusable("configuration file " + name + " cannot be read");
        }
        String repaired = PastedScript.repaired(bytes);
        if ((repaired == null ? NameText.decode(bytes) : repaired).indexOf(0) >= 0) {
            throw new Unusable("configuration file " + name + " has a NUL character: it is damaged or no text;"
                    + " save it as UTF-8");
        }
        String input = Objects.requireNonNullElse(repaired, "");
        String from = repaired == null ? name : "/dev/stdin";
        run(name, List.of("bash", "-n", from), input);
        FencedConfig config = parse(name, run(name, List.of("bash", "-c", EVALUATE, "scoutfs-fenced", from), input));
        ModuleScripts.refuse(config);
        return config;
    }

    private static String run(String file, List<String> command, String input) throws Unusable {
        try {
            Process bash = new ProcessBuilder(ProcessText.command(command))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            give(bash, input);
            String output = NameText.decode(bash.getInputStream().readAllBytes());
            int status = bash.waitFor();
            if (status != 0) {
                throw new Unusable("configuration file " + file + " is not a valid bash script, status " + status);
            }
            return output;
        } catch (IOException e) {
            throw new Unusable("cannot evaluate " + file + " with bash: " + Reason.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Unusable("interrupted while evaluating " + file);
        }
    }

    private static void give(Process bash, String input) {
        try (OutputStream to = bash.getOutputStream()) {
            to.write(NameText.encode(input));
        } catch (IOException e) {
            // it has ended before the end of the text: its status says more
        }
    }

    private static FencedConfig parse(String file, String output) throws Unusable {
        SortedMap<String, String> variables = new TreeMap<>();
        List<String> arguments = new ArrayList<>();
        Map<String, String> environment = new LinkedHashMap<>();
        List<String> entries = List.of(output.split("\0"));
        int end = entries.indexOf("environment");
        if (end < 0) {
            throw new Unusable("configuration file " + file + " ends the shell that evaluates it");
        }
        for (String entry : entries.subList(0, end)) {
            if (entry.startsWith("variable ")) {
                put(variables, entry.substring("variable ".length()));
            } else if (entry.startsWith("argument ")) {
                arguments.add(entry.substring("argument ".length()));
            }
        }
        entries.subList(end + 1, entries.size()).forEach(entry -> put(environment, entry));
        return new FencedConfig(
                file,
                variables,
                millis(variables, DELAY, DEFAULT_DELAY_SECONDS),
                millis(variables, TIMEOUT, DEFAULT_TIMEOUT_SECONDS),
                script(file, variables.get(RUN)),
                List.copyOf(arguments),
                environment);
    }

    /** @param pair {@code NAME=VALUE}; a name may be missing, and then counts for nothing */
    private static void put(Map<String, String> all, String pair) {
        int equals = pair.indexOf('=');
        if (equals > 0) {
            all.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
    }

    /** As sleep(1) takes it. */
    private static long millis(SortedMap<String, String> variables, String name, String otherwise) throws Unusable {
        String text = variables.getOrDefault(name, otherwise);
        Matcher m = DURATION.matcher(PastedText.strip(text));
        double seconds = m.matches() ? Double.parseDouble(m.group(1)) * UNITS.getOrDefault(m.group(2), 1) : -1;
        if (!(seconds > 0 && seconds <= MAX_SECONDS)) {
            throw new Unusable(
                    PastedText.explained(name + " '" + text + "' is not a number of seconds above 0 and up to a day"));
        }
        return Math.max(1, Math.round(seconds * 1000));
    }

    private static Path script(String file, @Nullable String run) throws Unusable {
        if (run == null || run.isEmpty()) {
            throw new Unusable(RUN + " is not set in " + file + ": it has to name the script that fences");
        }
        for (String name : List.of(run, PastedText.strip(run))) {
            Path script = NameText.path(name);
            if (Files.isRegularFile(script) && Files.isExecutable(script)) {
                return script;
            }
        }
        throw new Unusable(PastedText.explained(RUN + " '" + run + "' is not an executable file"));
    }

    /**
     * Runs the script for one request to its end, or until its time is up, when it is killed with everything it has
     * started. Its output goes where this process's goes.
     *
     * @return its exit status: 0 = the mount can write no more
     */
    int run(RequestScan.PendingFence request, FencedService.FencedLog log) throws InterruptedException {
        try {
            // The script may have been replaced since the configuration was read, as by the upgrade of its package.
            ModuleScripts.refuseBeforeFence(this);
        } catch (Unusable e) {
            log.error("cannot run " + NameText.of(script) + ": " + e.getMessage());
            return NOT_STARTED;
        }
        return runScript(
                Map.of(
                        PREFIX + "REQ_RID", request.rid(),
                        PREFIX + "REQ_IP", request.address(),
                        PREFIX + "REQ_REASON", request.reason(),
                        PREFIX + "REQ_DIR", NameText.of(request.directory())),
                log);
    }

    /** Runs the script in its test mode, which it must have declared. Otherwise as for a request. */
    int test(String address, FencedService.FencedLog log) throws InterruptedException {
        return runScript(Map.of(TEST_IP, address), log);
    }

    private int runScript(Map<String, String> task, FencedService.FencedLog log) throws InterruptedException {
        String name = NameText.of(script);
        List<String> command = new ArrayList<>(List.of(name));
        command.addAll(arguments);
        Map<String, String> variables = new LinkedHashMap<>(environment);
        // Whatever was exported: a test has no mount to fence, and a request is never answered by a test.
        variables.keySet().removeIf(variable -> variable.startsWith(PREFIX + "REQ_") || variable.equals(TEST_IP));
        variables.putAll(task);
        Process running;
        try {
            running = ProcessText.builder(command, variables)
                    .redirectInput(new File("/dev/null"))
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            log.error("cannot run " + name + ": " + Reason.of(e));
            return NOT_STARTED;
        }
        try {
            if (running.waitFor(timeoutMs, TimeUnit.MILLISECONDS)) {
                return running.exitValue();
            }
            log.error(name + " has not ended after " + timeoutMs + " ms and is killed");
            return TIMED_OUT;
        } finally {
            // its children first, as long as they can be told to be its
            running.descendants().forEach(ProcessHandle::destroyForcibly);
            running.destroyForcibly();
        }
    }

    /**
     * A bash script as people save and paste it. Only what a script that works does not have is put right: a byte order
     * mark, UTF-16, line ends that are all those of Windows, and no-break spaces around the beginning of an assignment,
     * which bash takes for part of a command's name.
     */
    static final class PastedScript {
        private static final Pattern ASSIGNMENT =
                Pattern.compile("(?m)^[\\h\\p{Cf}]*(export[\\h\\p{Cf}]+)?(?=" + FencedConfig.PREFIX + "\\w*\\+?=)");

        private PastedScript() {}

        /** What bash is to read instead of the file; null if that is as it should be. */
        static @Nullable String repaired(byte[] file) {
            String text = withPlainLineEnds(PastedText.decode(file));
            text = ASSIGNMENT.matcher(text).replaceAll(start -> PastedText.withPlainBlanks(start.group()));
            return text.equals(NameText.decode(file)) ? null : text;
        }

        /** A carriage return before some of the newlines only may be meant, in quotes. */
        private static String withPlainLineEnds(String text) {
            if (text.indexOf('\n') < 0) {
                return text.replace('\r', '\n');
            }
            String plain = text.replace("\r\n", "\n");
            long newlines = plain.chars().filter(c -> c == '\n').count();
            return text.length() - plain.length() == newlines ? plain : text;
        }
    }
}

package org.scoutfs.app.fenced;

import static org.scoutfs.app.fenced.Finding.Kind.NOT_TRIED;
import static org.scoutfs.app.fenced.Finding.Kind.OK;
import static org.scoutfs.app.fenced.Finding.Kind.PROBLEM;
import static org.scoutfs.app.fenced.Finding.Kind.WARNING;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;
import org.scoutfs.quorum.EarlierLeaders;

/** What can be seen of a configuration and its script without running the script. */
final class SetupCheck {
    /** By this line a script declares that it knows the test mode (spec/interfaces/fencing.md#the-test-mode). */
    static final String TEST_MARK = "# scoutfs-fenced: has a test mode";

    private static final int HEAD_BYTES = 8192;
    private static final long MAX_GOOD_DELAY_MS = 1_000;
    private static final long MIN_GOOD_TIMEOUT_MS = 10_000;
    private static final int WRITABLE_BY_OTHERS = 0022;
    private static final int STICKY = 01000;

    private SetupCheck() {}

    static List<Finding> of(FencedConfig config) throws InterruptedException {
        List<Finding> findings = new ArrayList<>();
        if (!config.script().isAbsolute()) {
            findings.add(WARNING.of("SCOUTFS_FENCED_RUN is relative, and the service runs in /: give the whole path"));
        }
        try {
            findings.add(script(config));
            findings.add(rights(NameText.path(config.file())));
            findings.add(rights(config.script()));
        } catch (IOException e) {
            findings.add(PROBLEM.of("cannot examine the script and its configuration: " + Reason.of(e)));
        }
        findings.add(delay(config.delayMs()));
        findings.add(timeout(config.timeoutMs()));
        return findings;
    }

    /** False also for a script that cannot be read. */
    static boolean hasTestMode(Path script) {
        try {
            return head(script).lines().anyMatch(TEST_MARK::equals);
        } catch (IOException e) {
            return false;
        }
    }

    private static String head(Path script) throws IOException {
        try (InputStream in = Files.newInputStream(script)) {
            return NameText.decode(in.readNBytes(HEAD_BYTES));
        }
    }

    private static Finding script(FencedConfig config) throws IOException, InterruptedException {
        String name = NameText.of(config.script());
        String first = head(config.script()).split("\n", 2)[0];
        if (first.startsWith("\177ELF")) {
            return OK.of(name + " is an executable program");
        }
        if (!first.startsWith("#!")) {
            return WARNING.of(name + " does not begin with #!, so a shell runs it: name its interpreter there");
        }
        if (first.endsWith("\r")) {
            return PROBLEM.of(name + " has the line ends of Windows and cannot start: convert it with dos2unix");
        }
        List<String> words = List.of(first.substring(2).strip().split("[ \t]+"));
        boolean byEnv = words.getFirst().endsWith("/env") && words.size() == 2;
        String wanted = byEnv ? words.getLast() : words.getFirst();
        Path interpreter = find(wanted, byEnv ? config.environment().getOrDefault("PATH", "/bin:/usr/bin") : ".");
        if (interpreter == null) {
            return PROBLEM.of("the interpreter '" + wanted + "' of " + name
                    + " is not there: install it, or correct the first line");
        }
        return syntax(interpreter, name);
    }

    private static @Nullable Path find(String program, String directories) {
        if (program.indexOf(0) >= 0) {
            return null;
        }
        return Arrays.stream(directories.split(":"))
                .map(directory -> NameText.path(directory).resolve(NameText.path(program)))
                .filter(path -> Files.isRegularFile(path) && Files.isExecutable(path))
                .findFirst()
                .orElse(null);
    }

    /** Only of shells, whose -n runs nothing. The same option of other interpreters runs the script, or parts of it. */
    private static Finding syntax(Path interpreter, String script) throws IOException, InterruptedException {
        String shell = String.valueOf(interpreter.getFileName());
        if (!Set.of("bash", "sh", "dash").contains(shell)) {
            return NOT_TRIED.of("the syntax of " + script + ", which is no shell script; its interpreter is there");
        }
        List<String> command = new ArrayList<>(List.of(NameText.of(interpreter), "-n"));
        if (shell.equals("bash")) {
            // The script may switch it on before it uses it.
            command.addAll(List.of("-O", "extglob"));
        }
        command.addAll(List.of("--", script));
        Process parser = new ProcessBuilder(ProcessText.command(command))
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .start();
        String output = NameText.decode(parser.getInputStream().readAllBytes());
        return parser.waitFor() == 0
                ? OK.of(script + " is executable, and " + shell + " accepts its syntax")
                : PROBLEM.of("correct the syntax of the script: " + output.split("\n", 2)[0]);
    }

    /** The agent runs both files as root. */
    private static Finding rights(Path file) throws IOException {
        String name = NameText.of(file);
        for (Path part = file.toRealPath(); part != null; part = part.getParent()) {
            int mode = (Integer) Files.getAttribute(part, "unix:mode");
            boolean sticky = Files.isDirectory(part) && (mode & STICKY) != 0;
            if ((Integer) Files.getAttribute(part, "unix:uid") != 0 || ((mode & WRITABLE_BY_OTHERS) != 0 && !sticky)) {
                return WARNING.of("users other than root can change " + name + ": make " + NameText.of(part)
                        + " belong to root, and writable only by root");
            }
        }
        return OK.of("only root can change " + name);
    }

    private static Finding delay(long delayMs) {
        String text = "SCOUTFS_FENCED_DELAY: a request waits up to " + delayMs + " ms for the agent";
        if (delayMs >= EarlierLeaders.FENCE_WAIT_MS) {
            return PROBLEM.of(text + ", and a new leader gives up after " + EarlierLeaders.FENCE_WAIT_MS
                    + " ms: remove the setting");
        }
        return delayMs > MAX_GOOD_DELAY_MS
                ? WARNING.of(text + ", and the cluster with it: remove the setting")
                : OK.of(text);
    }

    private static Finding timeout(long timeoutMs) {
        String text = "SCOUTFS_FENCED_RUN_TIMEOUT: the script is killed after " + timeoutMs + " ms; a new leader waits "
                + EarlierLeaders.FENCE_WAIT_MS + " ms";
        return timeoutMs < MIN_GOOD_TIMEOUT_MS
                ? WARNING.of(text + ". A script may need " + MIN_GOOD_TIMEOUT_MS + " ms for a dead host: raise it")
                : OK.of(text);
    }
}

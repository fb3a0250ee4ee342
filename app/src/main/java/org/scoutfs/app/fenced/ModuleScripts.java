package org.scoutfs.app.fenced;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.scoutfs.common.system.TimedCalls;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.NameText;

/**
 * Refuses fence scripts that were written for the kernel module (spec/interfaces/fencing.md#scripts-for-the-module).
 * Such a script asks a host whether {@code /sys/fs/scoutfs} still shows the mount, and reports success if not. Our
 * mounts are never there, so it reports every living one as fenced, and a late write then destroys synced data.
 *
 * <p>This reads text, and cannot prove a script right. Each file is judged by itself, because a wrapper that tries a
 * good script first still ends in the bad one. Any thread.
 */
final class ModuleScripts {
    private static final String MODULE_MOUNTS = "/sys/fs/scoutfs";

    /**
     * A script finds our mounts by their directories, or by their locks in /proc/locks as fence-local does. A lock file
     * or log with a similar path does not count.
     */
    private static final Pattern OWN_MOUNTS = Pattern.compile("/run/scoutfs(?![-.\\w]|/(?!f\\.)\\w)|OFDLCK");

    private static final int MAX_BYTES = 32 << 20;
    private static final int MAX_FILES = 100;

    private static final long SEARCH_MS = 20_000;

    /** A script may name a path on the very volume that waits for the fence. */
    private static final long SEARCH_BEFORE_FENCE_MS = 2_000;

    private static final String PROGRAM = "\177ELF";
    private static final Pattern COMMENT = Pattern.compile("(?m)(^|\\h)#.*$");
    private static final Pattern WORD = Pattern.compile("[\\w./+@\\x80-\\xff-]+");
    private static final Pattern SOURCES = Pattern.compile("(^|[\\s;&|(/])(source|\\.|bash|sh|python3?|perl)\\h");

    private ModuleScripts() {}

    /** A file that a script names; {@code sourced} if it runs as a script whatever its mode and its first line. */
    private record Named(Path file, boolean sourced) {}

    /** @throws FencedConfig.Unusable if the script, its arguments or a script that they name know only the module */
    static void refuse(FencedConfig config) throws FencedConfig.Unusable {
        if (!search(config, SEARCH_MS)) {
            throw new FencedConfig.Unusable("a file that the fence script " + NameText.of(config.script())
                    + " names cannot be read within " + SEARCH_MS / 1000 + " s: keep all that it uses on a local disk");
        }
    }

    /** As {@link #refuse}, for a configuration that has passed it: a named file that hangs does not stop the fence. */
    static void refuseBeforeFence(FencedConfig config) throws FencedConfig.Unusable {
        search(config, SEARCH_BEFORE_FENCE_MS);
    }

    /** Returns whether the search has ended in time. */
    private static boolean search(FencedConfig config, long timeoutMs) throws FencedConfig.Unusable {
        String name = NameText.of(config.script());
        String script;
        try {
            script = read(config.script());
        } catch (IOException e) {
            throw new FencedConfig.Unusable("the fence script " + name + " cannot be read: " + Reason.of(e));
        }
        String arguments =
                new String(NameText.encode(String.join(" ", config.arguments())), StandardCharsets.ISO_8859_1);
        if (knowsOnlyModule(script)) {
            throw refusal("the fence script " + name);
        }
        if (knowsOnlyModule(arguments)) {
            throw refusal(FencedConfig.PREFIX + "RUN_ARGS");
        }
        // The name of a program says whether its arguments are scripts, as with bash.
        String calls = script.startsWith(PROGRAM) ? name.replaceAll("[^!-~]", "") + " " : script + "\n";
        try {
            String helper = new TimedCalls<String>()
                    .ask(Map.of(name, () -> findHelper(config, calls + arguments)), timeoutMs)
                    .get(name);
            if (helper != null && !helper.isEmpty()) {
                throw refusal(helper + ", which the fence script " + name + " may run,");
            }
            return helper != null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FencedConfig.Unusable("interrupted while reading " + name);
        }
    }

    private static FencedConfig.Unusable refusal(String what) {
        return new FencedConfig.Unusable(what + " looks for mounts in " + MODULE_MOUNTS + " but not in /run/scoutfs, so"
                + " it would report a mount of this program as fenced while that still writes: on all hosts, use a"
                + " script that always switches the host off, or one in /usr/libexec/scoutfs-fenced; see fencing.md");
    }

    private static boolean knowsOnlyModule(String text) {
        return text.contains(MODULE_MOUNTS) && !OWN_MOUNTS.matcher(text).find();
    }

    /** Returns a character for each byte, without the comments of a script. */
    private static String read(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1);
            return text.startsWith(PROGRAM) ? text : COMMENT.matcher(text).replaceAll("");
        }
    }

    /** Follows names from script to script. Returns the first one that knows only the module; empty if none does. */
    private static String findHelper(FencedConfig config, String calls) {
        List<Path> searched = new ArrayList<>();
        for (String directory : config.environment().getOrDefault("PATH", "").split(":", -1)) {
            searched.add(NameText.path(directory));
        }
        Deque<Named> open = new ArrayDeque<>(named(config.script(), calls, searched));
        Set<Path> seen = new HashSet<>();
        while (!open.isEmpty() && seen.size() < MAX_FILES) {
            Named next = open.remove();
            try {
                if (isScript(next) && seen.add(next.file.toRealPath())) {
                    String text = read(next.file);
                    if (knowsOnlyModule(text)) {
                        return NameText.of(next.file);
                    }
                    open.addAll(named(next.file, text, searched));
                }
            } catch (IOException e) {
                // The fence script cannot read it either.
            }
        }
        return "";
    }

    /** Leaves out logs, which may quote the path, and programs such as the module's own utility. */
    private static boolean isScript(Named named) throws IOException {
        // Reading a file of /proc, which has no size, may block or have effects.
        if (!Files.isRegularFile(named.file) || Files.size(named.file) == 0) {
            return false;
        }
        boolean runs = named.sourced || Files.isExecutable(named.file);
        try (InputStream in = Files.newInputStream(named.file)) {
            String head = new String(in.readNBytes(PROGRAM.length()), StandardCharsets.ISO_8859_1);
            return head.startsWith("#!") || (runs && !head.equals(PROGRAM));
        }
    }

    /** Takes each word for a path, for the name of a file beside the script, and for that of a command. */
    private static Set<Named> named(Path script, String text, List<Path> searched) {
        List<Path> beside = new ArrayList<>(List.of(script.toAbsolutePath().resolveSibling("")));
        try {
            beside.add(script.toRealPath().resolveSibling(""));
        } catch (IOException e) {
            // It was removed after it was read.
        }
        Set<Named> found = new LinkedHashSet<>();
        text.lines().forEach(line -> {
            Matcher sources = SOURCES.matcher(line);
            int sourcedFrom = sources.find() ? sources.end() : line.length();
            for (Matcher words = WORD.matcher(line); words.find(); ) {
                boolean sourced = words.start() >= sourcedFrom
                        && !line.substring(0, words.start()).contains(">");
                String word = NameText.decode(words.group().getBytes(StandardCharsets.ISO_8859_1));
                candidates(word, beside, searched).forEach(file -> found.add(new Named(file, sourced)));
            }
        });
        return found;
    }

    private static List<Path> candidates(String word, List<Path> beside, List<Path> searched) {
        // "${NAME:-/default}" leaves a hyphen before the path, and "$here/helper" the name of a variable.
        int slash = word.indexOf('/');
        Path last = NameText.path(word.substring(slash + 1).replaceFirst("^/+", ""));
        List<Path> files = new ArrayList<>();
        beside.forEach(directory -> files.add(directory.resolve(last)));
        if (slash < 0) {
            searched.forEach(directory -> files.add(directory.resolve(last)));
        } else {
            files.add(Path.of("/").resolve(last));
        }
        return files;
    }
}

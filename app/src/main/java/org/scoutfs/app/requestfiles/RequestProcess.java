package org.scoutfs.app.requestfiles;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.mount.ClassPath;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;

/**
 * The process that answers one request. It has the user and the groups of the owner, and nothing of the service. A
 * process of {@code getent} goes first. Nothing here waits for it, since a directory service may hang.
 */
final class RequestProcess {
    static final String ANSWER = "--answer";
    static final String EARLY = "--was-there-before";

    /** An undelete may wait for tape. The same request goes on where this has ended it. */
    static final Duration TIMEOUT = Duration.ofHours(1);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_REPORT_BYTES = 400;

    /** For an owner whom this host does not know. The group of the file may be one that the owner is not in. */
    private static final List<String> NO_GROUPS = List.of("--regid=65534", "--clear-groups");

    private final Path folder;
    private final String name;
    private final String user;
    private final boolean early;
    private Process process;
    private Instant end = Instant.now().plus(LOOKUP_TIMEOUT);
    private boolean begun;

    /** @param early the request was there before the service started */
    RequestProcess(Path folder, String name, int uid, boolean early) throws IOException {
        this.folder = folder;
        this.name = name;
        this.user = Integer.toUnsignedString(uid);
        this.early = early;
        this.process = new ProcessBuilder("getent", "passwd", user)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private Process startAsOwner(List<String> groups) throws IOException {
        List<String> words =
                new ArrayList<>(List.of("setpriv", "--no-new-privs", "--inh-caps=-all", "--reuid=" + user));
        words.addAll(groups);
        // The user, and not root, enters the directory in which paths begin.
        words.addAll(List.of("sh", "-c", "cd -- \"$0/..\" && exec \"$@\"", NameText.of(folder)));
        words.addAll(ClassPath.scoutfs("-Xmx256m", "-XX:TieredStopAtLevel=1"));
        words.addAll(List.of("archive", "requests", ANSWER + "=" + name));
        if (early) {
            words.add(EARLY);
        }
        words.add(NameText.of(folder));
        return ProcessText.builder(words, Map.of("PATH", "/usr/bin:/bin", "LC_ALL", "C.UTF-8"))
                .directory(new File("/"))
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Returns the options of setpriv for what getent has found. */
    private static List<String> groups(Process getent) throws IOException {
        try (InputStream entry = getent.getInputStream()) {
            String[] fields = new String(entry.readNBytes(entry.available()), ISO_8859_1).split(":", -1);
            return getent.exitValue() == 0 && fields.length > 3
                    ? List.of("--regid=" + fields[3], "--init-groups")
                    : NO_GROUPS;
        }
    }

    /** Whether the process of the owner was started. */
    boolean hasBegun() {
        return begun;
    }

    /** Returns what the log says of the request; null while the process runs. Ends one that takes too long. */
    @Nullable
    String outcome(Instant now) throws IOException {
        if (!begun && !process.isAlive()) {
            process = startAsOwner(groups(process));
            end = now.plus(TIMEOUT);
            begun = true;
        } else if (!begun && now.isAfter(end)) {
            process.destroyForcibly();
            return "has to wait: 'getent passwd " + user + "' did not end in " + LOOKUP_TIMEOUT.toSeconds()
                    + " s; check the directory service of this host";
        }
        if (process.isAlive()) {
            if (now.isAfter(end.plus(STOP_TIMEOUT))) {
                process.toHandle().destroyForcibly();
            } else if (now.isAfter(end)) {
                stop();
            }
            return null;
        }
        try (InputStream errors = process.getErrorStream()) {
            String report = NameText.decode(errors.readNBytes(Math.min(errors.available(), MAX_REPORT_BYTES)));
            return process.exitValue() == 0
                    ? "has ended"
                    : "has ended with " + process.exitValue() + ": " + ShownText.of(report.strip());
        }
    }

    void stop() {
        process.toHandle().destroy();
    }

    void awaitStop() {
        try {
            if (!process.waitFor(STOP_TIMEOUT)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

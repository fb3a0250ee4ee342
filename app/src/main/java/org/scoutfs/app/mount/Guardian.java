package org.scoutfs.app.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.MountedDevice;
import org.scoutfs.libc.NameText;

/**
 * A shell that outlives the daemon. It keeps the {@link InheritedDescriptors} open, and starts the next daemon when
 * this one is dead (spec/fuse/restarts.md#the-guardian). If there is to be none, or that gives up, it aborts the FUSE
 * connections. Safe for all threads.
 *
 * <p>A daemon that is killed while one of its threads waits in the kernel, for a page or a directory that is held until
 * some request is answered, does not end: nobody answers any more. It keeps its descriptors, so callers hang instead of
 * getting an error, and its sign of life says to other mounts that it lives. Nothing helps but to answer that request
 * or to abort the connection from outside (spec/fuse/life-cycle.md#when-things-fail). After an abort the mount point
 * stays and says ENOTCONN until it is unmounted.
 *
 * <p>An end of the daemon with all its threads closes the pipe to the shell. If a thread cannot end the pipe stays
 * open, and the kernel sends the shell a signal, since the thread that started it is dead: so {@link #start} is called
 * by a thread that lives as long as the daemon. A parent process would learn nothing, as a process counts as ended only
 * with its last thread. Where no program can ask the kernel for that signal the shell polls each second whether the
 * daemon's first thread is dead.
 */
final class Guardian implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Guardian.class.getName());

    private static final Path CONNECTIONS = Path.of("/sys/fs/fuse/connections");
    private static final Path SETSID = Path.of("/usr/bin/setsid");
    private static final Path SETPRIV = Path.of("/usr/bin/setpriv");

    /** Its {@code read} can stop waiting, which not every /bin/sh has. */
    private static final Path BASH = Path.of("/bin/bash");

    private static final int ANSWER_MS = 60_000;

    private static final String SCRIPT = "guardian.sh";

    /** Read once: an upgrade may replace the jar before a guardian has to be started again. */
    private static final String SCRIPT_TEXT = readScript();

    private final Path connections;
    private final Child shell;

    @GuardedBy("this")
    private boolean closed;

    private Guardian(Path connections, Child shell) {
        this.connections = connections;
        this.shell = shell;
    }

    /**
     * On the thread whose end is the daemon's.
     *
     * @param kept descriptors that it keeps open, and gives the next daemon
     */
    static Guardian start(List<Integer> kept) throws IOException {
        if (FuseAccess.isRoot() && Files.isDirectory(CONNECTIONS)) {
            MountedDevice.showConnections();
        }
        return start(CONNECTIONS, kept);
    }

    /** @param connections where the kernel shows connections, a directory for each, with a file {@code abort} */
    static Guardian start(Path connections, List<Integer> kept) throws IOException {
        long daemon = ProcessHandle.current().pid();
        if (Files.isExecutable(SETPRIV)) {
            try {
                List<String> before = List.of(SETPRIV.toString(), "--pdeathsig", "USR1", "--");
                return start(connections, kept, before, "/bin/sh", "", daemon);
            } catch (IOException e) {
                LOG.log(System.Logger.Level.DEBUG, "{0} --pdeathsig does not work: {1}", SETPRIV, e.getMessage());
            }
        }
        if (Files.isExecutable(BASH)) {
            return startPolling(connections, kept, daemon);
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "neither {0} (util-linux) with --pdeathsig nor {2}: if this daemon is killed while it waits in the"
                        + " kernel, its callers hang until somebody writes to {1}/N/abort",
                SETPRIV,
                connections,
                BASH);
        return start(connections, kept, List.of(), "/bin/sh", "", daemon);
    }

    /** Without the kernel's signal. */
    static Guardian startPolling(Path connections, List<Integer> kept, long daemon) throws IOException {
        return start(connections, kept, List.of(), BASH.toString(), "-t1", daemon);
    }

    private static Guardian start(
            Path connections, List<Integer> kept, List<String> before, String sh, String pollOption, long daemon)
            throws IOException {
        List<String> command = new ArrayList<>(before);
        if (Files.isExecutable(SETSID)) {
            // It outlives the session in which the daemon was started.
            command.add(SETSID.toString());
        }
        command.addAll(List.of(
                sh, "-c", SCRIPT_TEXT, "scoutfs-guardian", connections.toString(), Long.toString(daemon), pollOption));
        Child shell = Child.start(command, Map.of(), kept);
        if (shell.readLine(ANSWER_MS) == null) {
            shell.kill();
            shell.close();
            throw new IOException("the guardian of the daemon has ended");
        }
        return new Guardian(connections, shell);
    }

    /** Without its comments: it is an argument of the shell, which {@code ps} shows and {@code pgrep -f} searches. */
    private static String readScript() {
        try (InputStream file = Objects.requireNonNull(Guardian.class.getResourceAsStream(SCRIPT), SCRIPT)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.strip().startsWith("#"))
                    .collect(Collectors.joining("\n"));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + SCRIPT + " from the jar of the command", e);
        }
    }

    /** Aborts this connection too when the daemon is dead. */
    void watch(long connection) {
        Path abort = connections.resolve(Long.toUnsignedString(connection)).resolve("abort");
        try {
            say("watch " + Long.toUnsignedString(connection) + ":" + Files.getAttribute(abort, "unix:ino"));
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "nobody will abort FUSE connection {0} if this daemon is killed: {1}",
                    Long.toUnsignedString(connection),
                    Reason.of(e));
        }
    }

    /** The command line of the daemon that is to follow this one; empty for none. */
    void setNext(List<String> words) throws IOException {
        String script = words.stream()
                .map(word -> "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
        say("next " + (words.isEmpty() ? "" : NameText.octal("exec " + script)));
    }

    /**
     * From now on this daemon's end alone means nothing, until {@link #watchDaemonAgain}.
     *
     * @return a descriptor for its successor: the guardian acts when that is closed, too
     */
    int awaitSuccessor() throws IOException {
        say("wait");
        return shell.input();
    }

    void watchDaemonAgain() throws IOException {
        say("resume");
    }

    long pid() {
        return shell.pid();
    }

    synchronized boolean hasEnded() {
        return shell.hasEnded();
    }

    /** The mounts have ended in order. On return it has closed what it has kept. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            shell.writeLine("done");
            shell.readLine(ANSWER_MS);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "the guardian is gone: {0}", Reason.of(e));
        }
        shell.kill();
        shell.close();
    }

    /** It has heard the line on return. */
    private synchronized void say(String line) throws IOException {
        if (!closed) {
            shell.writeLine(line);
        }
        if (closed || shell.readLine(ANSWER_MS) == null) {
            throw new IOException("the guardian of the daemon has ended");
        }
    }

    /** For tests. */
    Child shell() {
        return shell;
    }
}

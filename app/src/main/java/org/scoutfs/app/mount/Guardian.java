package org.scoutfs.app.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
 * with its last thread. Where no program can ask the kernel for that signal the shell looks each second whether the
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

    /**
     * Reads lines:
     *
     * <ul>
     *   <li>{@code watch NUMBER:INODE}: the inode of the abort file tells a connection from a later one with the same
     *       number;
     *   <li>{@code next SCRIPT}: starts the next daemon, as a format for printf; none if it is empty;
     *   <li>{@code wait}, {@code look}: a successor has the pipe too, and only the end of both counts; or not any more;
     *   <li>{@code done}.
     * </ul>
     *
     * Signals for a whole group of processes mean the daemon, which tells us. The third argument is empty, or what
     * makes {@code read} stop waiting: then its status is neither 0 nor 1, that of the end of the pipe. A next daemon
     * that has a guardian of its own kills this one; the exit statuses of others are those of {@link Successor}.
     * SIGUSR2 ends the mount without another daemon: that is how {@code fence-local} does it.
     */
    private static final String SCRIPT = """
        trap '' HUP INT QUIT TERM
        connections= next= looks=$3
        succeed() {
            echo "scoutfs: daemon $2 is dead, another one is started" >&2
            for attempt in 1 2 3; do
                (
                    trap - HUP INT QUIT TERM USR1 USR2
                    export SCOUTFS_GUARDIAN=$$ SCOUTFS_PREDECESSOR=$2 SCOUTFS_ASKED=
                    eval "$(printf "$next")"
                ) < /dev/null >&2
                case $? in
                    0) exit 0 ;;
                    75) break ;;
                esac
            done
        }
        end() {
            trap '' USR1
            [ -z "$next" ] || succeed "$@"
            for c in $connections; do
                file=$1/${c%:*}/abort
                if [ "$(stat -c %i "$file" 2> /dev/null)" = "${c#*:}" ] && echo 1 > "$file"; then
                    echo "scoutfs: daemon $2 is dead, its FUSE connection ${c%:*} is aborted" >&2
                fi
            done
            exit 0
        }
        trap 'end "$@"' USR1
        trap 'next=; end "$@"' USR2
        echo ok
        while :; do
            read -r $looks verb word
            case $? in
                0) ;;
                1) break ;;
                *)
                    [ -n "$looks" ] && read -r stat 2> /dev/null < "/proc/$2/stat" || break
                    case ${stat##*) } in [ZX]*) break ;; esac
                    continue ;;
            esac
            case $verb in
                watch) connections="$connections $word" ;;
                next) next=$word ;;
                wait) trap '' USR1; looks= ;;
                look) trap 'end "$@"' USR1; looks=$3 ;;
                done) exit 0 ;;
            esac
            echo ok
        done
        end "$@"
        """;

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
            Path connections, List<Integer> kept, List<String> before, String sh, String looks, long daemon)
            throws IOException {
        List<String> command = new ArrayList<>(before);
        if (Files.isExecutable(SETSID)) {
            // It outlives the session in which the daemon was started.
            command.add(SETSID.toString());
        }
        command.addAll(List.of(
                sh, "-c", "cd /\n" + SCRIPT, "scoutfs-guardian", connections.toString(), Long.toString(daemon), looks));
        Child shell = Child.start(command, Map.of(), kept);
        if (shell.readLine(ANSWER_MS) == null) {
            shell.kill();
            shell.close();
            throw new IOException("the guardian of the daemon has ended");
        }
        return new Guardian(connections, shell);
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
        say("look");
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

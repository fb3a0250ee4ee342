package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.system.ProcessEnd;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.mount.FuseConnection;
import org.scoutfs.fuse.mount.MountUsers;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;

/** Waits for the end of a mount's daemon, and says what that waits for if somebody has to do something about it. */
final class DaemonEnd {
    private static final System.Logger LOG = System.getLogger(DaemonEnd.class.getName());
    private static final long POLL_SECONDS = 2;

    /** An end by force tries to write what it can for some seconds. */
    private static final long FORCED_SECONDS = 15;

    private final @Nullable ProcessHandle daemon;
    private final String directory;
    private final @Nullable FuseConnection connection;
    private final Consumer<String> notice;
    private String reported = "";

    /**
     * @param daemon null if it is not known
     * @param connection of the mount; null if it is not mounted any more
     */
    DaemonEnd(
            @Nullable ProcessHandle daemon,
            String directory,
            @Nullable FuseConnection connection,
            Consumer<String> notice) {
        this.daemon = daemon;
        this.directory = directory;
        this.connection = connection;
        this.notice = notice;
    }

    void await(long timeoutSeconds) throws FsException, InterruptedException {
        if (daemon == null) {
            return;
        }
        for (long left = timeoutSeconds; !hasEnded(daemon, Math.min(left, POLL_SECONDS)); left -= POLL_SECONDS) {
            if (left <= POLL_SECONDS) {
                throw late(timeoutSeconds);
            }
            poll();
        }
        String lost = takeLost(daemon.pid());
        if (lost != null) {
            throw new FsException(
                    Errno.EIO, "'" + directory + "' is unmounted, and its last changes are lost: " + lost);
        }
    }

    /** A file beside the control directories, named after the process. */
    private static Path lost(long pid) {
        return MountFacts.RUN.resolve("lost." + pid);
    }

    /** Tells whoever unmounts this daemon's mount what it could not write: to them the process is just gone. */
    static void reportLost(String reason) {
        try {
            Files.writeString(lost(ProcessHandle.current().pid()), reason);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.DEBUG, "only the log tells of lost changes: {0}", Reason.of(e));
        }
    }

    /** What a daemon has told before it ended; null if it lost nothing. */
    static @Nullable String takeLost(long pid) {
        try {
            String reason = NameText.decode(Files.readAllBytes(lost(pid)));
            Files.delete(lost(pid));
            return reason;
        } catch (IOException e) {
            return null;
        }
    }

    /** Its callers have got errors already; now it has to go, whatever it does. */
    void enforce() throws FsException, InterruptedException {
        if (daemon == null || hasEnded(daemon, FORCED_SECONDS)) {
            return;
        }
        daemon.destroyForcibly();
        notice.accept("the daemon of '" + directory + "'" + pid() + " did not end by itself and was killed");
        if (!hasEnded(daemon, FORCED_SECONDS)) {
            throw new FsException(
                    Errno.ETIMEDOUT,
                    "the daemon of '" + directory + "'" + pid()
                            + " is killed, but waits in the kernel: a device does not answer");
        }
    }

    private static boolean hasEnded(ProcessHandle process, long seconds) throws InterruptedException {
        try {
            ProcessEnd.await(process, seconds);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    /** Tells what is new about the wait. */
    void poll() throws InterruptedException {
        String reason = reason();
        if (!reason.isEmpty() && !reason.equals(reported)) {
            reported = reason;
            notice.accept(reason);
        }
    }

    FsException late(long seconds) throws InterruptedException {
        String reason = reason();
        return new FsException(
                Errno.ETIMEDOUT,
                reason.isEmpty()
                        ? "'" + directory + "' is unmounted, but its daemon" + pid() + " has not ended after " + seconds
                                + " s; its log may say why"
                        : reason + "; not after " + seconds + " s");
    }

    private String pid() {
        return daemon == null ? "" : " (pid " + daemon.pid() + ")";
    }

    private String reason() throws InterruptedException {
        List<String> stat = daemon == null ? List.of() : ProcessEnd.stat(daemon.pid());
        if (daemon != null && !stat.isEmpty() && stat.get(ProcessFiles.STATE).equals("T")) {
            return "the daemon of '" + directory + "'" + pid() + " is stopped; 'kill -CONT " + daemon.pid()
                    + "' lets it go on";
        }
        boolean unmounting = false;
        for (MountFacts mount : MountFacts.all(MountFacts.RUN)) {
            if (daemon != null && mount.get("pid").equals(Long.toString(daemon.pid()))) {
                unmounting = mount.get("state").equals("unmounting");
                if (!mount.get("waits_for").isEmpty()) {
                    return "'" + directory + "' is unmounted; its daemon" + pid() + " waits for "
                            + mount.get("waits_for") + ". 'scoutfs umount -f " + directory + "' ends it at once";
                }
            }
        }
        List<MountUsers.User> users = connection == null || unmounting ? List.of() : MountUsers.of(connection);
        if (users.isEmpty()) {
            return "";
        }
        long holder = users.getFirst().pid();
        return "'" + directory + "' is unmounted here, but " + MountUsers.text(users)
                + ": the mount ends when nobody has it any more. 'kill " + holder + "' or 'nsenter -m -t " + holder
                + " umount " + directory + "' helps";
    }
}

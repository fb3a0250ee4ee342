package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.scoutfs.common.mounts.DeadMounts;
import org.scoutfs.common.mounts.LocalMounts;
import org.scoutfs.common.mounts.MountFacts;
import org.scoutfs.common.mounts.MountOwner;
import org.scoutfs.common.system.ProcessText;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.FuseConnection;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.mount.MountUsers;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;

/** Takes a mount off its directory and waits for its daemon's end. Asks no mount, since each may hang. */
public final class Unmount {
    /** As in {@code 0::/system.slice/system-scoutfs.slice/NAME.service}. */
    private static final Pattern UNIT = Pattern.compile("/(scoutfs-[^/\n]*\\.service)[/\n]");

    /** How long umount(8) may take to end a connection, which no daemon has to agree to. */
    private static final long FORCE_SECONDS = 5;

    /** How long what is waited for may be nobody's business. */
    private static final long TIMEOUT_SECONDS = 2;

    /** The commands that only ask a mount about itself, and have it open for a moment. */
    private static final Set<String> OBSERVERS = Set.of("status", "metrics", "top", "support");

    private static final long OBSERVER_SECONDS = 15;
    private static final long OBSERVER_POLL_MS = 200;

    /** What to do with a mount that is in use: take its name away and not wait, or end it, whatever is lost. */
    public record How(boolean lazy, boolean force) {
        public static final How CLEAN = new How(false, false);
    }

    private final Path directory;
    private final How how;
    private final long timeoutSeconds;
    private final Consumer<String> notice;

    private Unmount(Path directory, How how, long timeoutSeconds, Consumer<String> notice) {
        this.directory = directory;
        this.how = how;
        this.timeoutSeconds = timeoutSeconds;
        this.notice = notice;
    }

    /** As {@link #unmount(Path, How, long, Consumer)}, without a word. */
    public static void unmount(Path directory, How how, long timeoutSeconds) throws FsException, IOException {
        unmount(directory, how, timeoutSeconds, line -> {});
    }

    /**
     * @param directory as a user gave it
     * @param timeoutSeconds how long to wait for the daemon's end
     * @param notice is given a line when somebody has to do something before it can end, or a process had to be killed
     * @throws FsException EINVAL if no scoutfs volume is mounted there, EBUSY if somebody uses it, ETIMEDOUT
     */
    public static void unmount(Path directory, How how, long timeoutSeconds, Consumer<String> notice)
            throws FsException, IOException {
        Path real;
        try {
            real = LocalMounts.real(directory);
        } catch (IOException e) {
            throw new FsException(Errno.ENOENT, "no directory '" + NameText.of(directory) + "'", e);
        }
        try {
            new Unmount(real, how, timeoutSeconds, notice).unmount();
        } catch (InterruptedException e) {
            throw new FsException(Errno.EINTR, "interrupted while it unmounted", e);
        }
    }

    private void unmount() throws FsException, IOException, InterruptedException {
        MountTable.Entry entry = MountTable.read().at(directory);
        if (entry == null || !LocalMounts.isOurs(entry)) {
            awaitAbsent();
            return;
        }
        FuseConnection connection = FuseConnection.of(entry);
        DaemonEnd end = new DaemonEnd(MountOwner.of(entry), name(), connection, notice);
        runPastObservers(end, connection);
        // The daemon goes on to serve the other places.
        if (!isMountedElsewhere(connection)) {
            await(end);
        }
        // A dead daemon has left its runtime directories, and this was the last that reminded of it.
        DeadMounts.clean(MountFacts.RUN);
        DeadMounts.clean(MountFacts.RUN_DEBUG);
    }

    /** A mount may be off its directory already and still have to leave the cluster, or not be on it yet. */
    private void awaitAbsent() throws FsException, InterruptedException {
        String instead = "; 'scoutfs status' shows where they are";
        for (MountFacts mount : MountFacts.all(MountFacts.RUN)) {
            String state = mount.mountPoint().equals(name()) ? mount.get("state") : "";
            String pid = mount.get("pid");
            ProcessHandle leaving = state.equals("unmounting") ? LocalMounts.daemon(pid, name()) : null;
            if (leaving != null) {
                await(new DaemonEnd(leaving, name(), null, notice));
                return;
            }
            if (state.equals("mounting")) {
                instead = " yet: process " + pid + " still waits for " + mount.get("waits_for") + ". 'kill " + pid
                        + "' gives that mount up";
            }
        }
        throw new FsException(Errno.EINVAL, "no scoutfs volume is mounted on '" + name() + "'" + instead);
    }

    private void await(DaemonEnd end) throws FsException, InterruptedException {
        if (how.force()) {
            end.enforce();
        } else if (!how.lazy()) {
            end.await(timeoutSeconds);
        }
    }

    private String name() {
        return NameText.of(directory);
    }

    private static boolean isMountedElsewhere(FuseConnection connection) throws IOException {
        return connection.isThere()
                && MountTable.read().entries().stream()
                        .anyMatch(other -> other.number().equals(connection.device()) && LocalMounts.isOurs(other));
    }

    private List<String> command() {
        boolean detach = how.lazy() || how.force();
        if (!FuseAccess.isRoot()) {
            return List.of("fusermount3", detach ? "-uz" : "-u", "--", name());
        }
        // -i: a helper for this type may well be this command
        return List.of("umount", how.force() ? "-ifl" : detach ? "-il" : "-i", name());
    }

    /** Monitoring that polls the mount at this moment must not make the unmount fail. */
    private void runPastObservers(DaemonEnd end, FuseConnection connection) throws FsException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(OBSERVER_SECONDS);
        int unexplained = 0;
        for (boolean reported = false; !run(command(), end); Thread.sleep(OBSERVER_POLL_MS)) {
            List<MountUsers.User> users = MountUsers.of(connection).stream()
                    .filter(user -> user.use() != MountUsers.Use.HAS_IT_MOUNTED)
                    .toList();
            // Without any user, one may have left just now.
            boolean waits = users.isEmpty() ? ++unexplained < 3 : users.stream().allMatch(Unmount::isObserver);
            if (!waits || System.nanoTime() - deadline > 0) {
                throw new FsException(Errno.EBUSY, busy(users));
            }
            if (!reported && !users.isEmpty()) {
                notice.accept("waiting for process " + users.getFirst().pid() + ", which polls the mount");
                reported = true;
            }
        }
    }

    private static boolean isObserver(MountUsers.User user) {
        return LocalMounts.command(ProcessText.commandLine(user.pid())).stream()
                .limit(1)
                .anyMatch(OBSERVERS::contains);
    }

    /** Returns false if the mount is in use. With a block device umount(8) waits for the daemon. */
    private boolean run(List<String> command, DaemonEnd end) throws FsException, InterruptedException {
        try {
            ProcessBuilder builder = new ProcessBuilder(ProcessText.command(command)).redirectErrorStream(true);
            builder.environment().put("LC_ALL", "C");
            Process process = builder.start();
            process.getOutputStream().close();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(how.force() ? FORCE_SECONDS : timeoutSeconds);
            while (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                if (System.nanoTime() - deadline > 0) {
                    process.destroy();
                    if (how.force()) {
                        return true;
                    }
                    throw end.late(timeoutSeconds);
                }
                end.poll();
            }
            if (process.exitValue() != 0) {
                String text =
                        NameText.decode(process.getInputStream().readAllBytes()).strip();
                if (text.contains("busy")) {
                    return false;
                }
                throw new FsException(Errno.EPERM, refused(command, text.replace('\n', ' ')));
            }
            return true;
        } catch (IOException e) {
            throw new FsException(Errno.ENOENT, "cannot run " + command.getFirst() + ": " + e.getMessage(), e);
        }
    }

    private static String refused(List<String> command, String text) {
        return command.getFirst().equals("umount")
                ? text
                : text + "; run the command as root, or as the user who mounted it";
    }

    private String busy(List<MountUsers.User> users) {
        String agent = advice(users);
        return "'" + name() + "' is in use"
                + (users.isEmpty()
                        ? "; 'fuser -vm " + name() + "' shows by whom, as root"
                        : ": " + MountUsers.text(users))
                + (agent.isEmpty() ? "; -l unmounts as soon as they are gone" : ". " + agent);
    }

    /** How to end our own programs among these users: a list of processes calls them java. Empty if there is none. */
    private static String advice(List<MountUsers.User> users) {
        return users.stream()
                .map(user -> advice(user.pid(), ProcessText.commandLine(user.pid()), unit(user.pid())))
                .filter(text -> !text.isEmpty())
                .distinct()
                .collect(Collectors.joining(". "));
    }

    /** @param unit of systemd; empty if it is none */
    static String advice(long pid, List<String> commandLine, String unit) {
        List<String> command = LocalMounts.command(commandLine);
        if (command.isEmpty()) {
            return "";
        }
        String what = switch (command.getFirst()) {
            case "archive" -> "the archive agent of this mount";
            case "scrub" -> "a scrub of this mount";
            case "metrics" -> "the service for metrics, which looks at an archive store here";
            default -> "'scoutfs " + command.getFirst() + "'";
        };
        return "Process " + pid + " is " + what + ". To end it: "
                + (unit.isEmpty() ? "kill " + pid : "systemctl stop '" + unit + "'");
    }

    private static String unit(long pid) {
        try {
            Matcher unit = UNIT.matcher(ProcessFiles.PROC.read(pid, "cgroup"));
            return unit.find() ? unit.group(1) : "";
        } catch (IOException e) {
            // it has just ended
            return "";
        }
    }
}

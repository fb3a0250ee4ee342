package org.scoutfs.app.mount;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.scoutfs.error.Reason;
import org.scoutfs.libc.ProcessFiles;

/**
 * Moves a new daemon into a scope of systemd, so that its mount outlives the login or service that has made it
 * (systemd.scope(5), systemd.kill(5)). It does so before it starts its guardian: successors are started by one of the
 * two, and so stay in the scope, wherever {@code scoutfs restart} is run.
 */
final class DaemonScope {
    private static final System.Logger LOG = System.getLogger(DaemonScope.class.getName());
    private static final long TIMEOUT_SECONDS = 10;
    private static final long POLL_MS = 5;

    /** Which manager gets the daemon, or why none does. */
    enum Choice {
        SYSTEM(""),
        USER(""),
        MOUNT_UNIT(""),
        /** Nobody else could see the mount, or unmount it. */
        OWN_NAMESPACE("it is in a mount namespace of its own"),
        /** Its manager would end at the last logout, which a login's processes may well outlive. */
        NOT_LINGERING("'loginctl enable-linger' has not been run for this user");

        /** Empty if there is nothing to say. */
        final String whyItStays;

        Choice(String whyItStays) {
            this.whyItStays = whyItStays;
        }
    }

    private DaemonScope() {}

    /** Never fails: the log says why the daemon stays where it is. */
    static void enter() {
        try {
            if (!isUnderSystemd()) {
                return;
            }
            boolean lingers = Files.exists(Path.of("/var/lib/systemd/linger/" + System.getProperty("user.name")));
            Choice choice = choose(cgroup(), FuseAccess.isRoot(), lingers, sharesMountsWithSystemd());
            if (choice == Choice.SYSTEM || choice == Choice.USER) {
                move(choice);
            } else if (!choice.whyItStays.isEmpty()) {
                stays(System.Logger.Level.INFO, choice.whyItStays);
            }
        } catch (IOException e) {
            stays(System.Logger.Level.WARNING, Reason.of(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void stays(System.Logger.Level level, String why) {
        LOG.log(level, "no scope of its own, this mount may end with the login or service that has made it: {0}", why);
    }

    /** @param cgroup what {@code /proc/self/cgroup} holds */
    static Choice choose(String cgroup, boolean root, boolean lingers, boolean sharesMounts) {
        if (cgroup.lines().anyMatch(line -> line.endsWith(".mount"))) {
            return Choice.MOUNT_UNIT;
        }
        if (!sharesMounts) {
            return Choice.OWN_NAMESPACE;
        }
        if (root) {
            return Choice.SYSTEM;
        }
        return lingers || cgroup.contains("/user@") ? Choice.USER : Choice.NOT_LINGERING;
    }

    /** Not in a container that only sees the host's {@code /run}: there its process id would name another process. */
    private static boolean isUnderSystemd() throws IOException {
        return Files.isDirectory(Path.of("/run/systemd/system"))
                && Files.readSymbolicLink(ProcessFiles.path(ProcessFiles.SELF, ""))
                        .toString()
                        .equals(pid())
                // hidepid hides it from users
                && (Files.notExists(ProcessFiles.path(1, "comm"))
                        || ProcessFiles.PROC.name(1).equals("systemd"));
    }

    /** Other users than root may not inspect process 1. Nor may root of a user namespace, for whom this is false. */
    private static boolean sharesMountsWithSystemd() {
        return !FuseAccess.isRoot()
                || ProcessFiles.namespace(1, "mnt").equals(ProcessFiles.namespace(ProcessFiles.SELF, "mnt"));
    }

    private static void move(Choice manager) throws IOException, InterruptedException {
        // Process ids come again, and the scope may outlive this daemon.
        String unit = "scoutfs-mount-" + pid() + "-" + Long.toHexString(System.nanoTime()) + ".scope";
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        List<String> properties = new ArrayList<>(List.of(
                "PIDs au 1 " + pid(),
                "Description s ScoutFS",
                "CollectMode s inactive-or-failed",
                // As a network file system: at shutdown it ends after logins, and leaves its cluster before the network
                // goes. Not before its mount unit, which systemd takes for a local one: that would be a cycle.
                "After as 3 network.target network-online.target remote-fs-pre.target",
                "Before as 1 remote-fs.target",
                // After a kill for want of memory the guardian starts a successor.
                "OOMPolicy s continue"));
        try {
            start(manager, unit, properties, deadline);
        } catch (IOException e) {
            // A systemd that has no OOMPolicy for scopes stops none.
            properties.removeLast();
            start(manager, unit, properties, deadline);
        }
        // The call has only queued a job.
        while (!cgroup().contains(unit)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("systemd has not started " + unit + " in " + TIMEOUT_SECONDS + " s");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
        LOG.log(System.Logger.Level.DEBUG, "runs in {0}", unit);
    }

    /**
     * Calls StartTransientUnit of org.freedesktop.systemd1(5). Unlike {@code systemd-run --scope}, which would have to
     * start the daemon, this can fail without harm. The mode keeps a mount at boot from waiting for the order.
     */
    private static void start(Choice manager, String unit, List<String> properties, long deadline)
            throws IOException, InterruptedException {
        // No word has a blank in it.
        String line = "busctl " + (manager == Choice.USER ? "--user" : "--system") + " --quiet call"
                + " org.freedesktop.systemd1 /org/freedesktop/systemd1 org.freedesktop.systemd1.Manager"
                + " StartTransientUnit ssa(sv)a(sa(sv)) " + unit + " ignore-dependencies " + properties.size() + " "
                + String.join(" ", properties) + " 0";
        Process busctl = new ProcessBuilder(line.split(" ", -1))
                .redirectErrorStream(true)
                .start();
        try {
            busctl.getOutputStream().close();
            if (!busctl.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new IOException("systemd does not answer in " + TIMEOUT_SECONDS + " s");
            }
            if (busctl.exitValue() != 0) {
                String said = new String(busctl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                throw new IOException("busctl: " + said.strip());
            }
        } finally {
            busctl.destroyForcibly();
        }
    }

    private static String pid() {
        return Long.toString(ProcessHandle.current().pid());
    }

    private static String cgroup() throws IOException {
        return ProcessFiles.PROC.read(ProcessFiles.SELF, "cgroup");
    }
}

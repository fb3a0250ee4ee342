package org.scoutfs.app.mount;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.scoutfs.common.mounts.DeadMounts;
import org.scoutfs.counter.Trouble;
import org.scoutfs.counter.Troubles;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.mount.KernelMount;
import org.scoutfs.fuse.mount.MountedDevice;
import org.scoutfs.fuse.restart.Succession;
import org.scoutfs.host.Host;
import org.scoutfs.host.MountIdent;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.LedgerFile;
import org.scoutfs.ledger.Takeover;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.mount.Mount;
import org.scoutfs.net.ServerNetwork;

/**
 * The start of a daemon that takes a living mount over: from a predecessor that has started it, or from one that is
 * dead (spec/fuse/restarts.md). Runs on the process's first thread.
 *
 * <p>Until it serves, the guardian of the predecessor watches it. Its exit status tells that guardian what to do: 0
 * nothing, since another daemon serves; {@value #GIVEN_UP} to end the mount; else to try again.
 */
final class Successor {
    /** Its line to the predecessor: only the end of that is waited for. */
    static final String READY = "ready";

    private static final System.Logger LOG = System.getLogger(Successor.class.getName());
    private static final int GIVEN_UP = 75;

    private static final String GUARDIAN = "SCOUTFS_GUARDIAN";
    private static final String PREDECESSOR = "SCOUTFS_PREDECESSOR";
    private static final String ASKED = "SCOUTFS_ASKED";

    /** The pipe of the predecessor's guardian, if the predecessor has started this process. */
    private static final int GUARDIAN_PIPE = Child.FIRST_GIVEN + 3;

    /** The third death within this time is the last. */
    private static final long DEATHS_SECONDS = Long.getLong("scoutfs.deaths_seconds", 60);

    /** A leader has a mount fenced 20 s after it has lost its connection, perhaps by a script that kills the daemon. */
    private static final long IN_TOUCH_SECONDS = ServerNetwork.RECONNECT_WAIT_MS / 1000 - 2;

    /** How long a mount that shuts down may take to leave the cluster. Programs wait meanwhile. */
    private static final long LEAVE_MS = 5_000;

    private static final long RESTARTED_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final MountDaemon daemon;
    private final InheritedDescriptors descriptors;
    private final Ledger ledger;
    private final boolean asked = !System.getenv(ASKED).isEmpty();
    private final long predecessor = Long.parseLong(System.getenv(PREDECESSOR));
    private final @Nullable ProcessHandle guardian =
            ProcessHandle.of(Long.parseLong(System.getenv(GUARDIAN))).orElse(null);

    /** Why the daemon before has ended; empty if it has handed over. */
    private String death = "";

    /** This mount gets no further daemon. */
    private static final class GivenUp extends RuntimeException {
        private static final long serialVersionUID = 1;

        GivenUp(String reason) {
            super(reason);
        }
    }

    private Successor(MountDaemon daemon, InheritedDescriptors descriptors, Ledger ledger) {
        this.daemon = daemon;
        this.descriptors = descriptors;
        this.ledger = ledger;
    }

    /** Whether this process was started as one. */
    static boolean isThis() {
        return System.getenv(GUARDIAN) != null;
    }

    /** For one that this daemon starts; the guardian sets them for its own. */
    static Map<String, String> variables(long guardian) {
        long self = ProcessHandle.current().pid();
        return Map.of(GUARDIAN, Long.toString(guardian), PREDECESSOR, Long.toString(self), ASKED, "1");
    }

    /**
     * Serves the mount until it ends.
     *
     * @param pipe to a predecessor that lives
     * @throws FsException if it fails before it has changed anything
     */
    static void run(MountDaemon daemon, PrintWriter pipe) throws FsException {
        InheritedDescriptors descriptors = InheritedDescriptors.inherit();
        Successor successor = new Successor(daemon, descriptors, Ledger.of(descriptors.ledgerFile()));
        successor.checkConnection();
        if (successor.asked) {
            successor.checkDevice();
            pipe.println(READY);
        }
        try (Host host = Host.system()) {
            MountIdent.call(successor.ident(), () -> {
                successor.takeOver(host);
                return successor;
            });
        } catch (GivenUp e) {
            successor.giveUp(e.getMessage());
        } catch (Exception | Error e) {
            successor.fail(e);
        } finally {
            daemon.ending().over();
        }
    }

    private String ident() {
        return Mount.ident(ledger.get(Ledger.Word.FSID), ledger.get(Ledger.Word.RID));
    }

    /** A mount that this daemon cannot serve is refused while its predecessor still serves it. */
    private void checkConnection() throws FsException {
        try {
            KernelMount kernel = KernelMount.inherit(descriptors.fuse(), ledger.get(Ledger.Word.FUSE_CONNECTION));
            if (kernel != null) {
                FuseMount.checkInheritable(Objects.requireNonNull(kernel.entry()), ledger);
            }
        } catch (IOException e) {
            throw new FsException(Errno.EIO, "the mount table cannot be read: " + Reason.of(e), e);
        }
    }

    /** Its path is the same, but may lead elsewhere by now. */
    private void checkDevice() throws FsException {
        Path kept = ProcessFiles.descriptor(descriptors.signOfLife());
        if (!MountedDevice.isSame(kept, daemon.metaPath())) {
            throw new FsException(
                    Errno.ENODEV,
                    "'" + NameText.of(daemon.metaPath()) + "' is not the mount's metadata device any more");
        }
    }

    /** The whole takeover, in its order. Returns when the mount has ended. */
    private void takeOver(Host host) throws FsException, IOException {
        // 1. The predecessor is dead, and no other successor is under way.
        Takeover takeover = new Takeover(new DaemonProcesses(descriptors.ledgerFile(), ledger), host.clock());
        Takeover.Result wait = takeover.awaitDeath(predecessor);
        switch (wait) {
            case NEEDLESS -> DaemonProcess.halt(0);
            case BLOCKED -> throw new GivenUp("an earlier successor does not end");
            case TAKEN, STUCK -> {}
        }
        long sinceNanos = System.nanoTime();

        // 2. The mount still exists, and the cluster cannot have fenced it.
        KernelMount kernel = judge();
        checkDevice();
        ledger.succeed();
        daemon.options().change(ledger.get(Ledger.Text.OPTIONS));

        // 3. The file system is built, without a write or a message: a thread of the predecessor may still run.
        EarlyControl early = daemon.earlyControl(host);
        Mount mount = daemon.prepare(host, early, ledger);

        // 4. It learns the kernel's lookups and open files, so that no mount deletes one. Requests are held.
        FuseMount fuse = daemon.inherit(host, mount, kernel, ledger, sinceNanos);
        Succession succession = Objects.requireNonNull(fuse.succession());

        // 5. The last thread of the predecessor has ended. It may wait for one of those requests.
        if (wait == Takeover.Result.STUCK) {
            awaitEnd(takeover, succession);
        }

        // 6. The mount joins the cluster. Only its first transaction shows whether the last commit has arrived.
        AtomicLong lost = new AtomicLong();
        daemon.join(mount, seq -> lost.set(succession.assessLosses(seq)));

        // 7. No request is answered after a loss: programs would build on changes that are gone.
        if (lost.get() > 0 && !daemon.options().restartsAfterLoss()) {
            shutDown(host, mount, lost.get());
        }

        // 8. This daemon gets a guardian of its own. Only now the early directory goes: it shows a failed takeover.
        early.close();
        RestartCoordinator coordinator = new RestartCoordinator(
                mount, fuse, new RestartCoordinator.RestartContext(descriptors, ledger, succession));
        dismissGuardian();

        // 9. The kernel drops what the crash has undone; requests and revocations go on.
        succession.resume();
        report(host, mount, lost.get());

        // 10. The control directory appears, and 'scoutfs restart' gets its answer.
        daemon.serve(host, mount, fuse, coordinator, this::ready);
    }

    /** Whether the mount is to go on. @return its connection */
    private KernelMount judge() throws IOException {
        KernelMount kernel = KernelMount.inherit(descriptors.fuse(), ledger.get(Ledger.Word.FUSE_CONNECTION));
        if (kernel == null || ledger.stage() == Ledger.Stage.ENDING) {
            // The guardian does not see the exit status of a successor that 'scoutfs restart' has asked for.
            String reason = ledger.get(Ledger.Text.END_REASON);
            throw new GivenUp(reason.isEmpty() ? "it was unmounted" : reason);
        }
        long now = System.nanoTime();
        if (ledger.stage() != Ledger.Stage.HANDED_OVER || !asked) {
            death = ledger.get(Ledger.Text.LAST_WORDS);
            death = death.isEmpty() ? "it was killed, or its JVM has ended" : death;
            ledger.set(Ledger.Text.LAST_WORDS, "");
        }
        if (ledger.stage() != Ledger.Stage.HANDED_OVER) {
            countDeath(now);
        }
        if (now - ledger.get(Ledger.Word.IN_TOUCH_NANOS) > TimeUnit.SECONDS.toNanos(IN_TOUCH_SECONDS)) {
            throw new GivenUp("its daemon had no leader or stood still for more than " + IN_TOUCH_SECONDS
                    + " s before it died, so the cluster may have fenced it");
        }
        return kernel;
    }

    private void countDeath(long now) {
        long earlier = ledger.get(Ledger.Word.EARLIER_DEATH_NANOS);
        if (earlier != 0 && now - earlier < TimeUnit.SECONDS.toNanos(DEATHS_SECONDS)) {
            throw new GivenUp(
                    "its daemon has died three times within " + DEATHS_SECONDS + " s; the last time " + death);
        }
        ledger.set(Ledger.Word.EARLIER_DEATH_NANOS, ledger.get(Ledger.Word.LAST_DEATH_NANOS));
        ledger.set(Ledger.Word.LAST_DEATH_NANOS, now);
    }

    /** Nothing is written, and no message is sent, before the last thread of the predecessor has ended. */
    private static void awaitEnd(Takeover takeover, Succession succession) {
        Set<Long> inos = succession.failPageRequests(true);
        LOG.log(
                System.Logger.Level.WARNING,
                "the dead daemon has not ended yet: {0}",
                inos.isEmpty()
                        ? "it may wait for a device"
                        : "it waits for pages of the inodes " + inos + ", so requests for these pages fail meanwhile");
        if (!takeover.awaitEnd()) {
            throw new GivenUp("the process of its dead daemon does not end; a device may not answer");
        }
        succession.failPageRequests(false);
    }

    /**
     * Ends a mount that has lost changes. It leaves the cluster first, for a few seconds at most: then its host is not
     * fenced, and other mounts do not wait for that. Requests stay held until the guardian aborts the connection.
     */
    private void shutDown(Host host, Mount mount, long lost) {
        announceEnd("a crash of its daemon (" + death + ") has lost the changes of " + files(lost)
                + " that were not synced, of the last ten seconds. The mount has shut down, so that no program goes on"
                + " without them");
        LOG.log(
                System.Logger.Level.ERROR,
                "unmount it with 'scoutfs umount', mount it again, and repeat the work of the programs that have"
                        + " failed");
        Thread leaving = host.threads().platform("scoutfs-leave", () -> {
            try {
                mount.close();
            } catch (FsException e) {
                LOG.log(System.Logger.Level.WARNING, "the mount cannot leave the cluster: {0}", Reason.of(e));
            }
        });
        Uninterruptibly.await(() -> leaving.join(LEAVE_MS));
        if (leaving.isAlive()) {
            LOG.log(System.Logger.Level.WARNING, "ends without having left the cluster, which will fence this mount");
        }
        DaemonProcess.halt(GIVEN_UP);
    }

    private static String files(long count) {
        return Counted.of(count, "file or directory", "files and directories");
    }

    /** That of the predecessor, which has watched this process so far. */
    private void dismissGuardian() {
        if (guardian != null) {
            guardian.destroyForcibly();
        }
        if (asked) {
            Descriptors.close(GUARDIAN_PIPE);
        }
        descriptors.ledgerFile().giveUp(LedgerFile.Role.SUCCESSOR);
    }

    private void ready() {
        daemon.ending().onSignals();
        RestartRequest.answer(
                ledger, asked ? "" : "the new daemon has failed: " + death + "; one like its predecessor goes on");
    }

    private void report(Host host, Mount mount, long lost) {
        if (death.isEmpty()) {
            LOG.log(System.Logger.Level.INFO, "this daemon has taken over");
            return;
        }
        long earlier = ledger.get(Ledger.Word.ACCEPTED_LOST_INODES) - lost;
        String what = death + "; "
                + (lost == 0
                        ? "no change was lost"
                        : "the changes of " + files(lost) + " that were not synced are lost")
                + (earlier == 0 ? "" : " this time, but earlier crashes have lost the changes of " + files(earlier));
        LOG.log(System.Logger.Level.WARNING, "this daemon follows one that has died: {0}", what);
        Troubles troubles = mount.counters().troubles();
        troubles.report(Trouble.RESTARTED, what);
        host.clock().schedule("scoutfs-restarted", RESTARTED_NANOS, () -> troubles.over(Trouble.RESTARTED));
    }

    private void fail(Throwable failure) {
        String reason = Reason.of(failure);
        // The cluster has gone on without this mount.
        if (failure instanceof FsException e
                && List.of(Errno.ESTALE, Errno.ENOLINK, Errno.ECONNABORTED).contains(e.errno())) {
            giveUp("the cluster has given it up: " + reason);
        }
        ledger.set(Ledger.Text.LAST_WORDS, reason);
        LOG.log(
                System.Logger.Level.ERROR,
                "this daemon cannot take the mount over: " + reason,
                failure instanceof FsException ? null : failure);
        DaemonProcess.halt(1);
    }

    private void giveUp(@Nullable String reason) {
        announceEnd(reason);
        DaemonProcess.halt(GIVEN_UP);
    }

    private void announceEnd(@Nullable String reason) {
        LOG.log(System.Logger.Level.ERROR, "the mount gets no further daemon: {0}", reason);
        DeadMounts.reportGivenUp(ident(), String.valueOf(reason));
        ledger.set(Ledger.Text.END_REASON, String.valueOf(reason));
        ledger.enter(Ledger.Stage.ENDING);
        RestartRequest.answer(ledger, "the mount has ended: " + reason);
    }
}

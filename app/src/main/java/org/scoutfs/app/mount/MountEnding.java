package org.scoutfs.app.mount;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.control.ControlDirectory;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.fuse.FuseMount;
import org.scoutfs.fuse.SessionEnd;
import org.scoutfs.host.MountIdent;
import org.scoutfs.libc.NameText;
import org.scoutfs.mount.Mount;

/**
 * How the mount of a {@link MountDaemon} ends, however far it has come. Safe for all threads.
 *
 * <p>The order is that of an unmount by umount(8): the kernel's last request arrives, the mount leaves the cluster, the
 * request is answered. A signal does the same by unmounting first.
 */
final class MountEnding {
    private static final System.Logger LOG = System.getLogger(MountEnding.class.getName());

    /** How long a mount that was given up may take to leave the cluster. */
    private static final long WITHDRAW_SECONDS = 20;

    /**
     * How long an unmount on a signal may take: enough for another leader to be elected and to fence the one before.
     * systemd kills what has not ended after 90 s.
     */
    private static final long SIGNAL_SECONDS = Math.max(1, Long.getLong("scoutfs.signal_seconds", 60));

    /** How long the end takes at most when nothing is waited for any more, but for a device that does not answer. */
    private static final long FORCED_SECONDS = 10;

    /** What was not synced may be lost at umount -f, but need not be if there is a leader. */
    private static final long ABORTED_NANOS = 5_000_000_000L;

    private final MountStart start;
    private final Path directory;
    private final CountDownLatch joined = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);

    private volatile String ident = MountDaemon.NO_VOLUME_YET;
    private volatile boolean signalled;
    private volatile @Nullable Mount begun;
    private volatile @Nullable FuseMount fuse;
    private volatile @Nullable RestartCoordinator coordinator;
    private volatile @Nullable ControlDirectory control;

    MountEnding(MountStart start, Path directory) {
        this.start = start;
        this.directory = directory;
    }

    /** Before it joins the cluster. */
    void begins(Mount mount) {
        begun = mount;
        ident = mount.ident();
    }

    /** Null before {@link #begins}. */
    @Nullable
    Mount mount() {
        return begun;
    }

    /** The mount has its transaction, and so can leave the cluster. */
    void joined() {
        joined.countDown();
    }

    void serves(FuseMount mounted, RestartCoordinator kept) {
        coordinator = kept;
        fuse = mounted;
    }

    void shows(ControlDirectory published) {
        control = published;
    }

    /** The process may end. */
    void over() {
        ended.countDown();
    }

    /** From now on a signal unmounts. */
    void onSignals() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> MountIdent.run(ident, this::endNow), "scoutfs-signal"));
    }

    SessionEnd of(Mount mount) {
        return new SessionEnd() {
            @Override
            public void ended(boolean orderly) {
                end(mount, orderly);
            }

            @Override
            public void failed(Throwable failure) {
                mount.failAfter(failure);
            }
        };
    }

    /** The kernel has let go of the mount; with a block device umount(8) waits until this returns. */
    private void end(Mount mount, boolean orderly) {
        noSuccessor();
        awaitJoined();
        ControlDirectory published = control;
        if (published != null) {
            published.setState(ControlDirectory.State.UNMOUNTING);
        }
        try {
            if (orderly || signalled) {
                mount.close();
            } else {
                LOG.log(
                        System.Logger.Level.INFO,
                        "the mount was ended by force: by ''umount -f'', or its FUSE connection was aborted{0}",
                        timeout());
                mount.close(ABORTED_NANOS);
            }
        } catch (FsException e) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "the unmount failed, what was not synced may be lost: {0}",
                    Reason.of(e));
            DaemonEnd.reportLost(Reason.of(e));
        }
    }

    private void noSuccessor() {
        RestartCoordinator kept = coordinator;
        if (kept != null) {
            kept.ending();
        }
    }

    /** A successor that is unmounted before it has a leader ends as its predecessor has. */
    private void awaitJoined() {
        try {
            if (joined.await(ABORTED_NANOS, TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        LOG.log(System.Logger.Level.WARNING, "unmounted before this daemon had joined the cluster, which fences it");
        DaemonProcess.halt(1);
    }

    /** The kernel does not say that it was this. */
    private String timeout() {
        FuseMount mounted = fuse;
        int seconds = mounted == null ? 0 : mounted.requestTimeoutSeconds();
        return seconds == 0
                ? ""
                : ", or a request was not answered within " + seconds + " s, after which the kernel does so: set the"
                        + " sysctls fs.fuse.max_request_timeout and fs.fuse.default_request_timeout to 0";
    }

    /** A shutdown hook, after a signal or because nobody waits for this mount: when it returns the process ends. */
    private void endNow() {
        try {
            if (!start.withdraw()) {
                unmountOnSignal();
            } else if (ended.await(WITHDRAW_SECONDS, TimeUnit.SECONDS)) {
                start.awaitLastWord();
            } else {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "ends without having left the cluster, which will fence this mount");
            }
        } catch (InterruptedException e) {
            LOG.log(System.Logger.Level.WARNING, "interrupted before the mount had left the cluster");
        }
    }

    private void unmountOnSignal() throws InterruptedException {
        FuseMount mounted = fuse;
        Mount mount = begun;
        if (mounted == null || mount == null || ended.getCount() == 0) {
            return;
        }
        signalled = true;
        noSuccessor();
        LOG.log(System.Logger.Level.INFO, "unmounting {0} on a signal", NameText.of(directory));
        Thread.ofPlatform().daemon().name("scoutfs-unmount").start(() -> MountIdent.run(ident, mounted::close));
        if (ended.await(SIGNAL_SECONDS, TimeUnit.SECONDS)) {
            return;
        }
        String reason = mount.closeWaitsFor();
        LOG.log(
                System.Logger.Level.WARNING,
                "this mount has not left the cluster within {0} s and ends as if it had been killed: changes that were"
                        + " not synced may be lost, and the cluster fences it{1}",
                SIGNAL_SECONDS,
                reason.isEmpty() ? "" : ". It waited for " + reason);
        mount.forceUnmount();
        mounted.force();
        if (!ended.await(FORCED_SECONDS, TimeUnit.SECONDS)) {
            LOG.log(System.Logger.Level.WARNING, "a device does not answer; the process ends without having closed it");
        }
    }
}

package org.scoutfs.fuse;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.operation.Lifecycle;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.Reader;
import org.scoutfs.host.Host;
import org.scoutfs.host.MountIdent;
import org.scoutfs.host.Uninterruptibly;

/**
 * How the connection of a {@link FuseMount} ends: by an unmount, by force, or by the failure of a thread
 * (spec/fuse/life-cycle.md). Safe for all threads.
 */
final class ConnectionLife implements Lifecycle {
    private static final System.Logger LOG = System.getLogger(FuseMount.class.getName());
    private static final long DESTROY_POLL_NANOS = 1_000_000;
    private static final int DESTROY_POLLS = 5_000;
    private static final int DISCONNECT_POLLS = 10_000;
    private static final int END_POLLS = 100;
    private static final long END_POLL_NANOS = 100_000_000;

    /**
     * How long umount(8) waits for everything to be written and the cluster to be left, with a block device: long
     * enough for the next leader. A machine that is shut down must not wait for one that never comes.
     */
    private static final long UMOUNT_NANOS = 60_000_000_000L;

    /** An exception in one of its threads ends the mount. */
    final Host host;

    /** Open when the session end has run. */
    final CountDownLatch over = new CountDownLatch(1);

    private final Kernel kernel;
    private final Path mountPoint;
    private final SessionEnd sessionEnd;
    private final Ending ending;
    private final CountDownLatch disconnected = new CountDownLatch(1);
    private volatile boolean isBroken;

    @SuppressWarnings("NullAway.Init") // set before the first reader starts
    private FuseParts parts;

    ConnectionLife(Kernel kernel, Path mountPoint, SessionEnd sessionEnd, Host machine) {
        this.kernel = kernel;
        this.mountPoint = mountPoint;
        this.sessionEnd = sessionEnd;
        this.host = machine.watchedBy(this::threadFailed, MountIdent.current());
        this.ending = new Ending(sessionEnd, host);
    }

    /** The parts that report to this object. */
    void of(FuseParts made) {
        parts = made;
    }

    /** As {@link FuseMount#close}. */
    void close() {
        if (disconnected.getCount() > 0 && !takeAway()) {
            LOG.log(System.Logger.Level.WARNING, "{0} is in use and is unmounted by force", mountPoint);
            kernel.force();
        }
        Uninterruptibly.await(over::await);
    }

    /** @return false if somebody keeps it */
    private boolean takeAway() {
        if (kernel.unmount(false) == -Errno.EBUSY.number()) {
            return false;
        }
        // With the last place of a mount its connection ends; another one may be in a container.
        for (int i = 0; i < DISCONNECT_POLLS && disconnected.getCount() > 0; i++) {
            pause(DESTROY_POLL_NANOS);
        }
        return disconnected.getCount() == 0;
    }

    /** As {@link FuseMount#force}. */
    void force() {
        // Later its number may be that of another one.
        if (disconnected.getCount() > 0) {
            kernel.force();
        }
    }

    private void pause(long nanos) {
        try {
            host.clock().sleep(nanos);
        } catch (InterruptedException e) {
            // The waits are short, and what follows them has to be done.
            LOG.log(System.Logger.Level.DEBUG, "interrupted while {0} is unmounted", mountPoint);
        }
    }

    /** After the kernel has let go: readers end, then everything it had is given back. */
    private void finish(boolean forced) {
        try {
            parts.end(ending, forced);
            LOG.log(System.Logger.Level.INFO, "{0} is unmounted{1}", mountPoint, forced ? " by force" : "");
        } finally {
            over.countDown();
        }
    }

    @Override
    public boolean interrupt(long unique) {
        return parts.interrupts.interrupt(unique);
    }

    @Override
    public void waits() {
        parts.interrupts.waits();
    }

    @Override
    public void destroyed(Exchange x) {
        // FORGETs may still be executed by others; nothing else can be.
        for (int i = 0; i < DESTROY_POLLS && othersBusy(x); i++) {
            pause(DESTROY_POLL_NANOS);
        }
        ending.begin(true, parts::giveBack);
        if (!ending.await(UMOUNT_NANOS)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "umount of {0} returns before everything is written; this process goes on with it",
                    mountPoint);
        }
    }

    @Override
    public void disconnected(boolean aborted) {
        parts.session.disconnect();
        synchronized (this) {
            if (disconnected.getCount() == 0) {
                return;
            }
            disconnected.countDown();
        }
        boolean forced = !ending.hasBegun() && (aborted || isBroken || kernel.isBlockDevice() || isForced());
        if (forced) {
            // They have got an error.
            parts.readers
                    .all()
                    .forEach(reader -> reader.kill(reader.exchange().inFlight().unique()));
        }
        startEnd(forced);
    }

    /** Not on this thread, which is a reader: the end waits for all readers. */
    private void startEnd(boolean forced) {
        for (int i = 0; i < END_POLLS; i++) {
            try {
                host.threads().platform("fuse-end", () -> finish(forced));
                return;
            } catch (OutOfMemoryError e) {
                // The machine has no more threads. Other readers end now and give theirs back.
                pause(END_POLL_NANOS);
            }
        }
        LOG.log(
                System.Logger.Level.ERROR,
                "{0} is not mounted any more, and no thread could be started to tidy up",
                mountPoint);
        over.countDown();
    }

    /**
     * With a block device an orderly end begins with DESTROY. Without one it looks like umount -f, but for callers who
     * still wait, and the mount that is still in its place.
     */
    private boolean isForced() {
        return parts.parked.count() > 0
                || parts.readers.all().stream()
                        .anyMatch(reader -> reader.exchange().inFlight().keepsMountBusy())
                || kernel.isInPlace();
    }

    @Override
    public void failed(Throwable failure) {
        sessionEnd.failed(failure);
    }

    /** The host has logged it. Callers or other mounts may wait for that thread, so the mount ends. */
    private void threadFailed(Thread thread, Throwable failure) {
        failed(failure);
        isBroken = true;
        force();
    }

    @Override
    public void broken() {
        isBroken = true;
        kernel.force();
    }

    private boolean othersBusy(Exchange x) {
        for (Reader reader : parts.readers.all()) {
            if (reader.exchange() != x && reader.exchange().inFlight().unique() != 0) {
                return true;
            }
        }
        return false;
    }
}

package org.scoutfs.fuse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.mount.DeviceMountedException;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.mount.KernelMount;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.mount.MountTrial;
import org.scoutfs.fuse.notify.RequestBarrier;
import org.scoutfs.fuse.operation.Callers;
import org.scoutfs.fuse.operation.Lifecycle;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.restart.Succession;
import org.scoutfs.fuse.size.GrownFiles;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.fuse.transport.Parked;
import org.scoutfs.fuse.transport.Reader;
import org.scoutfs.fuse.transport.RingSupport;
import org.scoutfs.host.Host;
import org.scoutfs.host.MountIdent;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.host.WaitCause;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.Vfs;

/**
 * A {@link Vfs} mounted on a directory of this machine. Safe for all threads; who made it closes it.
 *
 * <p>This process must never touch the mount itself: no file access, working directory, log or temporary file below the
 * mount point.
 */
public final class FuseMount implements AutoCloseable {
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

    private final Kernel kernel;
    private final Path mountPoint;
    private final CacheMode cacheMode;
    private final RequestTimeout timeout;
    private final long connection;
    private final SessionEnd sessionEnd;
    private final Ending ending;
    private final Host host;
    private final FuseParts parts;
    private final CountDownLatch disconnected = new CountDownLatch(1);
    private final CountDownLatch over = new CountDownLatch(1);

    /** A request that waits now. */
    public record WaitingRequest(String operation, long ino, int pid, long waitingNanos) {}

    /**
     * A request that waits now.
     *
     * @param tid the thread that sent it, 0 if it is the kernel's own
     * @param cause null if it waits for something else than there are causes
     */
    public record Wait(
            String operation,
            long ino,
            int tid,
            long nanos,
            @Nullable WaitCause cause) {}

    private FuseMount(
            Kernel kernel,
            Path mountPoint,
            FuseOptions options,
            Negotiated negotiated,
            @Nullable Lasting lasting,
            Vfs vfs,
            SessionEnd sessionEnd,
            Host machine,
            Counters counters)
            throws IOException {
        this.kernel = kernel;
        Events events = new Events();
        this.host = machine.watchedBy(events::threadFailed, MountIdent.current());
        this.mountPoint = mountPoint;
        this.cacheMode = negotiated.cacheMode();
        this.timeout = negotiated.timeout();
        this.sessionEnd = sessionEnd;
        this.ending = new Ending(sessionEnd, host);

        MountTable.@Nullable Entry entry = kernel.entry();
        this.connection = entry == null ? 0 : MountTable.connection(entry.number());
        this.parts = new FuseParts(kernel, vfs, options, negotiated, lasting, events, host, counters);
    }

    /** As {@link #mount(Vfs, Path, FuseOptions, SessionEnd, Host, Counters)} with nothing to do at the end. */
    public static FuseMount mount(Vfs vfs, Path mountPoint, FuseOptions options, Host host, Counters counters)
            throws IOException {
        return mount(vfs, mountPoint, options, orderly -> {}, host, counters);
    }

    /**
     * Mounts and starts to serve. When it returns the mount answers.
     *
     * @param vfs gets this mount as its cache owner; stays open until {@code sessionEnd} was called
     * @param mountPoint an existing directory
     * @param sessionEnd called once when the mount has ended
     * @throws DeviceMountedException if the source is a block device that is mounted already
     * @throws IOException if it cannot be mounted, naming the reason; nothing is left behind then
     */
    public static FuseMount mount(
            Vfs vfs, Path mountPoint, FuseOptions options, SessionEnd sessionEnd, Host host, Counters counters)
            throws IOException {
        return mount(vfs, mountPoint, options, null, sessionEnd, host, counters);
    }

    /**
     * As the other.
     *
     * @param lasting null if the mount ends with this process
     */
    public static FuseMount mount(
            Vfs vfs,
            Path mountPoint,
            FuseOptions options,
            @Nullable Lasting lasting,
            SessionEnd sessionEnd,
            Host host,
            Counters counters)
            throws IOException {
        Path target = mountPoint.toRealPath();
        if (options.transport() != Transport.DEVICE) {
            RingSupport.switchOn();
        }
        return serve(
                KernelMount.mount(target, options.toMount()),
                vfs,
                target,
                options,
                lasting,
                sessionEnd,
                host,
                counters);
    }

    /** As {@link #mount} for what a kernel has just mounted, whose first request is not read yet. */
    public static FuseMount serve(
            Kernel kernel,
            Vfs vfs,
            Path target,
            FuseOptions options,
            SessionEnd sessionEnd,
            Host host,
            Counters counters)
            throws IOException {
        return serve(kernel, vfs, target, options, null, sessionEnd, host, counters);
    }

    /**
     * As the other.
     *
     * @param lasting null if the mount ends with this process
     */
    public static FuseMount serve(
            Kernel kernel,
            Vfs vfs,
            Path target,
            FuseOptions options,
            @Nullable Lasting lasting,
            SessionEnd sessionEnd,
            Host host,
            Counters counters)
            throws IOException {
        try {
            Negotiated negotiated = Negotiated.with(kernel, options, lasting == null ? null : lasting.ledger());
            LOG.log(
                    System.Logger.Level.INFO,
                    "{0} mounted on {1}: FUSE 7.{2}, flags {3}, caching {4}, transport {5}",
                    options.source(),
                    NameText.of(target),
                    negotiated.minor(),
                    Long.toHexString(negotiated.flags()),
                    negotiated.cacheMode(),
                    negotiated.rings() != null ? "io_uring" : "device");
            FuseMount mount = new FuseMount(
                    kernel,
                    target,
                    options,
                    negotiated,
                    negotiated.canLast() ? lasting : null,
                    vfs,
                    sessionEnd,
                    host,
                    counters);
            if (options.readaheadKiB() > 0) {
                kernel.setReadahead(options.readaheadKiB());
            }
            mount.parts.session.lookAtRoot();
            mount.parts.start();
            return mount;
        } catch (IOException | RuntimeException | Error e) {
            kernel.force();
            kernel.closeDevice();
            throw e;
        }
    }

    /**
     * Takes up the mount of an earlier daemon, which runs no more. Requests are held until {@link Succession#resume}.
     * The connection stays if this fails.
     *
     * @param vfs has not joined the cluster yet
     * @param options as those of the first daemon
     * @param sinceNanos by when the earlier daemon had ended
     */
    public static FuseMount inherit(
            Kernel kernel,
            Vfs vfs,
            Path target,
            FuseOptions options,
            Lasting lasting,
            long sinceNanos,
            SessionEnd sessionEnd,
            Host host,
            Counters counters)
            throws IOException {
        Negotiated negotiated = Negotiated.of(lasting.ledger(), options);
        FuseMount mount = new FuseMount(kernel, target, options, negotiated, lasting, vfs, sessionEnd, host, counters);
        Succession succession = Objects.requireNonNull(mount.succession());
        succession.inherit(sinceNanos, TimeUnit.MILLISECONDS.toNanos(options.nameMs()));
        mount.parts.readers.start();
        if (negotiated.rings() != null) {
            succession.kick(target, RingSupport.queues());
        }
        return mount;
    }

    /** Null if the mount ends with this process. */
    public @Nullable Succession succession() {
        return parts.succession;
    }

    /** The descriptor of the connection, for the next daemon. */
    public int descriptor() {
        return kernel.device().fd();
    }

    /**
     * Finds out whether the kernel would refuse such a mount. Nothing is served, and no other process sees it.
     *
     * @throws IOException as {@link #mount}
     */
    public static void tryOut(Path mountPoint, FuseOptions options) throws IOException {
        MountTrial.run(mountPoint, options.toMount());
    }

    public Path mountPoint() {
        return mountPoint;
    }

    /** Its number below {@code /sys/fs/fuse/connections}; 0 if the mount could not be found. */
    public long connection() {
        return connection;
    }

    /** What the kernel may keep; {@link CacheMode#LEASED} if {@link CacheMode#FULL} was asked for. */
    public CacheMode cacheMode() {
        return cacheMode;
    }

    /** Logs what the host's settings can do to a mount whose requests may wait for long. */
    public void warnOfRequestTimeout() {
        timeout.warn();
    }

    /** The kernel ends the mount if a request is not answered within so many seconds; 0: it waits for ever. */
    public int requestTimeoutSeconds() {
        return timeout.inForceSeconds();
    }

    /** Requests that wait now for a lock, a peer, a device or offline data. */
    public List<WaitingRequest> waiting() {
        List<WaitingRequest> waiting = new ArrayList<>();
        long now = host.clock().nanoTime();
        for (Reader reader : parts.readers.all()) {
            InFlight.View view = reader.exchange().inFlight().view();
            if (reader.isWaiting() && view.unique() != 0) {
                waiting.add(new WaitingRequest(
                        Opcode.name(view.opcode()), view.node(), view.pid(), now - reader.waitingSince()));
            }
        }
        for (Parked request : parts.parked.all()) {
            InFlight.View view = request.view;
            waiting.add(new WaitingRequest(Opcode.name(view.opcode()), view.node(), view.pid(), now - request.since));
        }
        return waiting;
    }

    /** As {@link #waiting()}, with what they wait for. */
    public List<Wait> waits() {
        List<Wait> waits = new ArrayList<>();
        long now = host.clock().nanoTime();
        for (Reader reader : parts.readers.all()) {
            InFlight.View view = reader.exchange().inFlight().view();
            if (reader.isWaiting() && view.unique() != 0) {
                waits.add(new Wait(
                        Opcode.name(view.opcode()),
                        view.node(),
                        view.pid(),
                        now - reader.waitingSince(),
                        reader.waitsFor()));
            }
        }
        for (Parked request : parts.parked.all()) {
            InFlight.View view = request.view;
            waits.add(new Wait(
                    Opcode.name(view.opcode()), view.node(), view.pid(), now - request.since, WaitCause.ARCHIVE));
        }
        return waits;
    }

    /** Who sends the requests, while somebody asks. */
    public Callers callers() {
        return parts.dispatcher.callers();
    }

    /** Logs operations that take at least so many milliseconds, 0: none. The limit is asked for each time. */
    public void logSlowOperations(LongSupplier limitMs) {
        parts.dispatcher.slow().setLimitMs(limitMs);
    }

    /** Number of {@link #waiting()}. */
    public int waitingCount() {
        int count = parts.parked.count();
        for (Reader reader : parts.readers.all()) {
            if (reader.isWaiting()) {
                count++;
            }
        }
        return count;
    }

    /** Returns when the mount has ended, by whomever, and the session end has run. */
    public void awaitUnmounted() throws InterruptedException {
        over.await();
    }

    /** As the other, but for no longer than that. @return whether it has ended */
    public boolean awaitUnmounted(long nanos) throws InterruptedException {
        return over.await(nanos, TimeUnit.NANOSECONDS);
    }

    public boolean isOver() {
        return over.getCount() == 0;
    }

    /**
     * Takes the mount off its directory; {@link #awaitUnmounted} waits for what follows.
     *
     * @param lazy detach now, end when the last user is gone
     * @throws FsException EBUSY if somebody uses it and {@code lazy} is false; EINVAL if it is not mounted any more
     */
    public void unmount(boolean lazy) throws FsException {
        int result = kernel.unmount(lazy);
        if (result < 0) {
            throw new FsException(
                    Errno.of(-result),
                    "unmount " + mountPoint + ": " + Errno.of(-result).text());
        }
    }

    /** Unmounts, by force if somebody uses it or has it elsewhere, and waits until everything has ended. */
    @Override
    public void close() {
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

    /**
     * Ends the connection whoever uses it, and takes the mount away: callers get errors, and {@link #awaitUnmounted}
     * returns soon.
     */
    public void force() {
        // Later its number may be that of another one.
        if (disconnected.getCount() > 0) {
            kernel.force();
        }
    }

    /** A mount that ended by force may still be in its place, where it gives nothing but errors: takes it away. */
    public void removeRemains() {
        if (kernel.isInPlace()) {
            kernel.unmount(true);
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

    RequestBarrier barrier() {
        return parts.cache.barrier;
    }

    GrownFiles grown() {
        return parts.cache.grown;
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

    private final class Events implements Lifecycle {
        private volatile boolean isBroken;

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
                        .forEach(reader ->
                                reader.kill(reader.exchange().inFlight().unique()));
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
         * With a block device an orderly end begins with DESTROY. Without one it looks like umount -f, but for callers
         * who still wait, and the mount that is still in its place.
         */
        private boolean isForced() {
            return parts.parked.count() > 0
                    || parts.readers.all().stream()
                            .anyMatch(reader ->
                                    reader.exchange().inFlight().view().hasCallerInside())
                    || kernel.isInPlace();
        }

        @Override
        public void failed(Throwable failure) {
            sessionEnd.failed(failure);
        }

        /** The host has logged it. Callers or other mounts may wait for that thread, so the mount ends. */
        void threadFailed(Thread thread, Throwable failure) {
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
}

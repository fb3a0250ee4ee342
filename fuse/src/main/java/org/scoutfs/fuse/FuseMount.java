package org.scoutfs.fuse;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counters;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.filelock.Scope;
import org.scoutfs.fuse.mount.DeviceMountedException;
import org.scoutfs.fuse.mount.Kernel;
import org.scoutfs.fuse.mount.KernelMount;
import org.scoutfs.fuse.mount.MountTable;
import org.scoutfs.fuse.mount.MountTrial;
import org.scoutfs.fuse.notify.Notifier;
import org.scoutfs.fuse.notify.RequestBarrier;
import org.scoutfs.fuse.operation.Callers;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.restart.Succession;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.fuse.transport.Parked;
import org.scoutfs.fuse.transport.Reader;
import org.scoutfs.fuse.transport.RingSupport;
import org.scoutfs.host.Host;
import org.scoutfs.host.WaitCause;
import org.scoutfs.ledger.Ledger;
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

    private final Kernel kernel;
    private final Path mountPoint;
    private final RequestTimeout timeout;
    private final DeviceNumber device;
    private final Host host;
    private final ConnectionLife life;
    private final FuseParts parts;

    /**
     * A request that waits now.
     *
     * @param tid the thread that sent it, 0 if it is the kernel's own
     * @param cause null if it waits for something else than there are causes
     * @param what it waits for in particular; may be empty
     * @param causeNanos how long it has waited without a break; {@code nanos} if the cause is not known
     */
    public record Wait(
            String operation,
            long ino,
            int tid,
            long nanos,
            @Nullable WaitCause cause,
            String what,
            long causeNanos) {
        public Wait(String operation, long ino, int tid, long nanos, @Nullable WaitCause cause) {
            this(operation, ino, tid, nanos, cause, "", nanos);
        }
    }

    private FuseMount(
            Kernel kernel,
            Path mountPoint,
            FuseOptions options,
            Negotiated negotiated,
            @Nullable Ledger ledger,
            Vfs vfs,
            SessionEnd sessionEnd,
            Host machine,
            Counters counters)
            throws IOException {
        this.kernel = kernel;
        this.life = new ConnectionLife(kernel, mountPoint, sessionEnd, machine);
        this.host = life.host;
        this.mountPoint = mountPoint;
        this.timeout = negotiated.timeout();

        MountTable.@Nullable Entry entry = kernel.entry();
        this.device = entry == null ? new DeviceNumber(0, 0) : entry.number();
        this.parts = new FuseParts(kernel, vfs, options, negotiated, ledger, life, host, counters);
        life.of(parts);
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
     * @param ledger that of the file system below, for the next daemon; null if the mount ends with this process
     */
    public static FuseMount mount(
            Vfs vfs,
            Path mountPoint,
            FuseOptions options,
            @Nullable Ledger ledger,
            SessionEnd sessionEnd,
            Host host,
            Counters counters)
            throws IOException {
        Path target = mountPoint.toRealPath();
        if (options.transport() != Transport.DEVICE) {
            RingSupport.switchOn();
        }
        return serve(
                KernelMount.mount(target, options.toMount()), vfs, target, options, ledger, sessionEnd, host, counters);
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

    private static FuseMount serve(
            Kernel kernel,
            Vfs vfs,
            Path target,
            FuseOptions options,
            @Nullable Ledger ledger,
            SessionEnd sessionEnd,
            Host host,
            Counters counters)
            throws IOException {
        try {
            FileLocks locks = vfs.fileLocks();
            boolean keepsLocks = locks != null && locks.scope() == Scope.CLUSTER;
            Negotiated negotiated = Negotiated.with(kernel, options, keepsLocks, ledger);
            LOG.log(
                    System.Logger.Level.INFO,
                    "{0} mounted on {1}: FUSE 7.{2}, flags {3}, caching {4}, transport {5}",
                    options.source(),
                    NameText.of(target),
                    negotiated.minor(),
                    Long.toHexString(negotiated.flags()),
                    options.cacheMode(),
                    negotiated.rings() != null ? "io_uring" : "device");
            FuseMount mount = new FuseMount(
                    kernel,
                    target,
                    options,
                    negotiated,
                    negotiated.canLast() ? ledger : null,
                    vfs,
                    sessionEnd,
                    host,
                    counters);
            if (options.readaheadKiB() > 0) {
                kernel.setReadahead(options.readaheadKiB());
            }
            mount.parts.session.statRoot();
            mount.parts.start();
            return mount;
        } catch (IOException | RuntimeException | Error e) {
            kernel.force();
            kernel.closeDevice();
            throw e;
        }
    }

    /**
     * Checks that this daemon serves what the kernel has settled for a connection, which nothing can change.
     *
     * @throws FsException EOPNOTSUPP if it does not
     */
    public static void checkInheritable(MountTable.Entry entry, Ledger ledger) throws FsException {
        String obstacle;
        if ((ledger.get(Ledger.Word.FUSE_FLAGS) & InitFlag.ATOMIC_O_TRUNC) == 0) {
            // The flag is off exactly where OPEN was refused.
            obstacle = "opens the files of this mount without asking its daemon";
        } else if (!List.of(entry.superOptions().split(",", -1)).contains("default_permissions")) {
            obstacle = "checks no permissions on this mount";
        } else {
            return;
        }
        throw new FsException(Errno.EOPNOTSUPP, "the kernel " + obstacle + ": unmount and mount again");
    }

    /**
     * Takes up the mount of a predecessor, which runs no more. Requests are held until {@link Succession#resume}. The
     * connection stays if this fails.
     *
     * @param vfs has not joined the cluster yet
     * @param options as those of the first daemon
     * @param sinceNanos by when the predecessor had ended
     */
    public static FuseMount inherit(
            Kernel kernel,
            Vfs vfs,
            Path target,
            FuseOptions options,
            Ledger ledger,
            long sinceNanos,
            SessionEnd sessionEnd,
            Host host,
            Counters counters)
            throws IOException {
        Negotiated negotiated = Negotiated.of(ledger);
        FuseMount mount = new FuseMount(kernel, target, options, negotiated, ledger, vfs, sessionEnd, host, counters);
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
        return MountTable.connection(device);
    }

    /** As mount tables and {@code /proc/locks} have it; 0:0 if it is not known. */
    public DeviceNumber device() {
        return device;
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
    public List<Wait> waits() {
        List<Wait> waits = new ArrayList<>();
        long now = host.clock().nanoTime();
        for (Reader reader : parts.readers.all()) {
            InFlight.View view = reader.exchange().inFlight().view();
            if (reader.isWaiting() && view.unique() != 0) {
                WaitCause cause = reader.waitsFor();
                waits.add(new Wait(
                        Opcode.name(view.opcode()),
                        view.node(),
                        view.pid(),
                        now - reader.waitingSince(),
                        cause,
                        cause == null ? "" : reader.waitsForWhat(),
                        now - (cause == null ? reader.waitingSince() : reader.waitsForSince())));
            }
        }
        for (Parked request : parts.parked.all()) {
            InFlight.View view = request.view;
            waits.add(new Wait(
                    Opcode.name(view.opcode()),
                    view.node(),
                    view.pid(),
                    now - request.since,
                    Parked.cause(view.opcode())));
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

    /** Returns when the mount has ended, by whomever, and the session end has run. */
    public void awaitUnmounted() throws InterruptedException {
        life.over.await();
    }

    /** As the other, but for no longer than that. @return whether it has ended */
    public boolean awaitUnmounted(long nanos) throws InterruptedException {
        return life.over.await(nanos, TimeUnit.NANOSECONDS);
    }

    public boolean isOver() {
        return life.over.getCount() == 0;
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
        life.close();
    }

    /**
     * Ends the connection whoever uses it, and takes the mount away: callers get errors, and {@link #awaitUnmounted}
     * returns soon.
     */
    public void force() {
        life.force();
    }

    /** A mount that ended by force may still be in its place, where it gives nothing but errors: takes it away. */
    public void removeRemains() {
        if (kernel.isInPlace()) {
            kernel.unmount(true);
        }
    }

    RequestBarrier barrier() {
        return parts.cache.barrier();
    }

    Notifier notifier() {
        return parts.notifier;
    }
}

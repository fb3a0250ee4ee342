package org.scoutfs.mount;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;
import org.scoutfs.client.ServerClient;
import org.scoutfs.counter.Trouble;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.wire.DataProofRequest;
import org.scoutfs.format.wire.DataStamp;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.net.ServerLocator.Location;
import org.scoutfs.server.DataStamps;
import org.scoutfs.server.DataVerdict;

/**
 * Proves that this mount has the same data device as the others, and not a clone of it
 * (spec/cluster/data-proof.md#a-mount). A mount that joins is refused if the devices differ. A mount that runs repeats
 * the proof with each new leader, and only reports a difference: it cannot know which of the two has the clone.
 *
 * <p>The mounting thread uses it until {@link #start}, and then its own thread.
 */
final class DataDeviceProof implements AutoCloseable {
    /** A read may meet the leader's next write, and a broken path may return wrong bytes. */
    private static final int ROUNDS = 3;

    private static final long JOIN_PAUSE_NANOS = MILLISECONDS.toNanos(20);
    private static final long PAUSE_NANOS = SECONDS.toNanos(1);

    private static final System.Logger LOG = System.getLogger("org.scoutfs.mount");

    private final MountContext mount;
    private final HostClock clock;
    private final DataStamps stamps;
    private final ServerClient client;
    private final Membership membership;

    /** The term of the last leader with which nothing is left to compare. */
    private long settledTerm;

    private boolean troubled;
    private String lastLine = "";
    private volatile String waitsFor = "";
    private volatile @Nullable Thread thread;

    DataDeviceProof(MountContext mount, DataStamps stamps, ServerClient client, Membership membership) {
        this.mount = mount;
        this.clock = mount.host().clock();
        this.stamps = stamps;
        this.client = client;
        this.membership = membership;
    }

    /**
     * Returns when this mount may join.
     *
     * @throws FsException EINVAL if the devices differ, EIO if errors prevent the proof for device_timeout_ms, EINTR
     */
    void join() throws FsException {
        waitsFor = "the proof that it has the same data device as the other mounts";
        try {
            long answeredNanos = clock.nanoTime();
            while (true) {
                try {
                    if (mayJoin(client.leader())) {
                        return;
                    }
                    answeredNanos = clock.nanoTime();
                    clock.sleep(JOIN_PAUSE_NANOS);
                } catch (FsException e) {
                    if (e.errno() != Errno.EIO) {
                        throw e;
                    }
                    long timeoutMs = mount.options().get(MountOption.DEVICE_TIMEOUT_MS);
                    if (clock.nanoTime() - answeredNanos >= MILLISECONDS.toNanos(timeoutMs)) {
                        giveUp(e);
                        return;
                    }
                    clock.sleep(PAUSE_NANOS);
                }
            }
        } catch (InterruptedException e) {
            throw new FsException(Errno.EINTR, "interrupted while it compared the data devices", e);
        } finally {
            waitsFor = "";
        }
    }

    private boolean mayJoin(@Nullable Location leader) throws FsException {
        if (leader == null) {
            return false;
        }
        DataVerdict verdict = membership.isOwn(leader) ? membership.judgeDataDevice() : compare(leader);
        if (verdict instanceof DataVerdict.Different different) {
            throw new FsException(Errno.EINVAL, describe(different));
        }
        return settle(leader, verdict);
    }

    /** A mount that only reads can spoil nothing, and is the way to the files while the storage takes no writes. */
    private void giveUp(FsException cause) throws FsException {
        if (!mount.options().readOnly()) {
            throw new FsException(
                    Errno.EIO,
                    "cannot prove that all hosts have the same data device: " + cause.getMessage()
                            + "; repair the path to that device, and mount again",
                    cause);
        }
        logFailure(cause);
    }

    /** What {@link #join} waits for, a phrase; empty at other times. Any thread. */
    String waitsFor() {
        return waitsFor;
    }

    /** The mount has joined, or follows a daemon that had. */
    void start() {
        membership.passedDataProof();
        thread = mount.host().threads().virtual("scoutfs-data-proof", this::run);
    }

    private void run() {
        try {
            while (true) {
                clock.sleep(PAUSE_NANOS);
                Location leader = client.leader();
                if (leader != null && leader.term() != settledTerm) {
                    repeat(leader);
                }
            }
        } catch (InterruptedException closed) {
            // the mount ends
        }
    }

    private void repeat(Location leader) {
        try {
            // The other mounts compare their devices with that of a leader.
            DataVerdict verdict = membership.isOwn(leader) ? new DataVerdict.Same() : compare(leader);
            if (verdict instanceof DataVerdict.Different different) {
                troubled = true;
                mount.counters().troubles().report(Trouble.DATA_DEVICE_DIFFERS, describe(different));
                log(Level.ERROR, describe(different));
            } else if (troubled && verdict instanceof DataVerdict.Same) {
                troubled = false;
                mount.counters().troubles().over(Trouble.DATA_DEVICE_DIFFERS);
            }
            settle(leader, verdict);
        } catch (FsException e) {
            if (e.errno() == Errno.EIO) {
                logFailure(e);
            }
        }
    }

    /** Returns whether the verdict ends the proof with this leader. */
    private boolean settle(Location leader, DataVerdict verdict) {
        if (verdict instanceof DataVerdict.Skipped(String reason)) {
            log(Level.INFO, "the proof of the same data device was skipped: " + reason);
        } else if (verdict instanceof DataVerdict.Same) {
            lastLine = "";
        } else {
            return false;
        }
        settledTerm = leader.term();
        return true;
    }

    /** @throws FsException EIO if a device or the leader fails; ENOLINK or ENOTCONN if the mount ends */
    private DataVerdict compare(Location leader) throws FsException {
        boolean same = false;
        try {
            for (int round = 0; round < ROUNDS && !same; round++) {
                DataStamp stamp = client.dataProof(new DataProofRequest(leader.term(), DataProofRequest.STAMP));
                if (stamp == null) {
                    return new DataVerdict.Later();
                }
                same = stamps.has(stamp);
            }
            client.dataProof(
                    new DataProofRequest(leader.term(), same ? DataProofRequest.SAME : DataProofRequest.DIFFERENT));
        } catch (FsException e) {
            String name = "the leader at " + leader.address().dotted();
            // A request ends with its leader, and the next one may be of another kind.
            if (!leader.equals(client.leader())) {
                return new DataVerdict.Later();
            }
            return switch (e.errno()) {
                case EOPNOTSUPP -> new DataVerdict.Skipped(name + " runs the kernel module");
                case ENOENT -> new DataVerdict.Skipped(name + " only reads the data device");
                case ECONNABORTED -> new DataVerdict.Later();
                case ENOLINK, ENOTCONN, EINTR -> throw e;
                default -> throw new FsException(Errno.EIO, String.valueOf(e.getMessage()), e);
            };
        }
        return same ? new DataVerdict.Same() : new DataVerdict.Different(leader.address());
    }

    private String describe(DataVerdict.Different different) {
        return "'" + mount.devices().data().name() + "' is not the data device that the mount at "
                + different.other().dotted() + " uses: one of the two hosts has a clone or snapshot of it; find out"
                + " which, and mount the true device there";
    }

    private void logFailure(FsException cause) {
        log(Level.WARNING, "the proof of the same data device has failed, and is tried again: " + cause.getMessage());
    }

    private void log(Level level, String line) {
        if (!line.equals(lastLine)) {
            lastLine = line;
            LOG.log(level, "{0}", line);
        }
    }

    /** The client has to be closed first, which ends a wait for the leader. */
    @Override
    public void close() {
        Thread running = thread;
        if (running != null) {
            running.interrupt();
            Uninterruptibly.await(running::join);
        }
    }
}

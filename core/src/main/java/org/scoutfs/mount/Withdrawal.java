package org.scoutfs.mount;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.client.ServerClient;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.Uninterruptibly;
import org.scoutfs.quorum.DeviceHealth;

/**
 * Ends a mount whose metadata device hangs or fails under a leader without a watchdog
 * (spec/cluster/fencing.md#under-a-leader-without-a-watchdog). That leader would wait for the mount's locks without
 * limit, but it fences a mount whose connection is gone.
 */
final class Withdrawal implements AutoCloseable {
    private static final long POLL_NANOS = SECONDS.toNanos(1);

    /** A slower commit may have waited for the end of an outage that hit all hosts. */
    private static final long MAX_STEP_NANOS = SECONDS.toNanos(3);

    private final Host host;
    private final DeviceHealth devices;
    private final ServerClient client;
    private final Consumer<String> endMount;
    private volatile @Nullable Thread thread;

    /** @param endMount forces the mount down, for a reason */
    Withdrawal(Host host, DeviceHealth devices, ServerClient client, Consumer<String> endMount) {
        this.host = host;
        this.devices = devices;
        this.client = client;
        this.endMount = endMount;
    }

    void start() {
        thread = host.threads().virtual("scoutfs-withdrawal", this::run);
    }

    private void run() {
        HostClock clock = host.clock();
        long stalledNanos = 0;
        try {
            while (stalledNanos < devices.timeoutNanos()) {
                long begun = clock.nanoTime();
                clock.sleep(POLL_NANOS);
                if (!devices.stalls().metadataWorks() && !client.isWatched() && leaderCommits()) {
                    stalledNanos += Math.min(clock.nanoTime() - begun, MAX_STEP_NANOS);
                }
                stalledNanos = Math.min(stalledNanos, devices.stalls().metadataNanos());
            }
        } catch (InterruptedException closed) {
            return;
        }
        endMount.accept(
                "its metadata device has hung or failed for %d s while the leader reaches it (device_timeout_ms)"
                        .formatted(NANOSECONDS.toSeconds(stalledNanos)));
    }

    /** The leader gives an inode number only after a commit, which shows that its own path to the device works. */
    private boolean leaderCommits() {
        try {
            return client.allocInodes(1).nr() > 0;
        } catch (FsException e) {
            return false;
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

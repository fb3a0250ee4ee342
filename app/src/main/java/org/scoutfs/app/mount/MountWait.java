package org.scoutfs.app.mount;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.scoutfs.common.progress.NowAndThen;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostTimer;

/**
 * Tells what a mount waits for before it can be used, as long as it does: the command that wants it, which says it to
 * its user, and {@link NowAndThen} the log. Closed by the daemon when the mount is ready or has failed.
 */
final class MountWait implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(MountWait.class.getName());
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final Host host;
    private final Supplier<String> reason;
    private final Consumer<String> notice;
    private final long startNanos;
    private final NowAndThen reminders = new NowAndThen();
    private String reported = "";
    private boolean closed;
    private HostTimer timer;

    /** @param reason a phrase; empty if it is nothing unusual */
    MountWait(Host host, Supplier<String> reason, Consumer<String> notice) {
        this.host = host;
        this.reason = reason;
        this.notice = notice;
        this.startNanos = host.clock().nanoTime();
        this.timer = host.clock().schedule("scoutfs-mount-wait", SECOND, this::poll);
    }

    private synchronized void poll() {
        if (closed) {
            return;
        }
        String now = reason.get();
        if (!now.equals(reported)) {
            reported = now;
            notice.accept(now);
        }
        long nanos = host.clock().nanoTime() - startNanos;
        if (reminders.isTime(nanos) && !now.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the mount has waited for {0} s, for {1}",
                    TimeUnit.NANOSECONDS.toSeconds(nanos),
                    now);
        }
        timer = host.clock().schedule("scoutfs-mount-wait", SECOND, this::poll);
    }

    /** The mount is ready. */
    synchronized void end() {
        closed = true;
        timer.cancel();
    }

    /** The same for one that has failed. */
    @Override
    public void close() {
        end();
    }
}

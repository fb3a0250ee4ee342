package org.scoutfs.quorum;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import org.scoutfs.format.InetAddr;
import org.scoutfs.host.Endpoint;
import org.scoutfs.host.Host;
import org.scoutfs.host.Uninterruptibly;

/**
 * Tells a dead host from a slow daemon (spec/cluster/fencing.md#dead-hosts). While a mount is silent, this tries to
 * open TCP connections to its host. The kernel there accepts or refuses them also while the daemon is paused or gone.
 *
 * <p>Never use it where the kernel module may listen: its server stops at a connection without a greeting (R31). Safe
 * for all threads. No method waits.
 */
public final class HostCheck {
    /** A link may be down for 5 s, and ARP needs up to a second afterwards. */
    public static final long DOWN_SECONDS = 6;

    private static final long ATTEMPT_NANOS = MILLISECONDS.toNanos(200);

    /** A shorter silence is not checked. */
    private static final long SILENT_NANOS = SECONDS.toNanos(1);

    private static final long TEST_INTERVAL_NANOS = SECONDS.toNanos(60);

    private enum Result {
        ANSWERED,
        NO_ANSWER,
        /** This host could not try. */
        UNKNOWN
    }

    private final Host host;

    /** Whether the host answers while its mount is well. A firewall may drop the attempts. */
    @GuardedBy("this")
    private boolean answersUsually;

    @GuardedBy("this")
    private long nextTestNanos;

    /** In a row. */
    @GuardedBy("this")
    private int failedTests;

    /** When the last attempt began that got no answer. */
    @GuardedBy("this")
    private long unansweredNanos;

    /** When the last attempt began that got one, or could not be made. */
    @GuardedBy("this")
    private long aliveNanos;

    /** Attempts follow each other until then, or until one is answered. */
    @GuardedBy("this")
    private long wantedUntilNanos;

    @GuardedBy("this")
    private boolean trying;

    public HostCheck(Host host) {
        long now = host.clock().nanoTime();
        this.host = host;
        this.nextTestNanos = now;
        this.unansweredNanos = now;
        this.aliveNanos = now;
    }

    /** The mount is well: finds out, once a minute, whether its host answers at this address. */
    @GuardedBy("this")
    private void test(InetAddr address, long now) {
        if (now - nextTestNanos >= 0) {
            nextTestNanos = now + TEST_INTERVAL_NANOS;
            host.threads().virtual("host-check", () -> tested(attempt(address)));
        }
    }

    /** A single failure may be a lost packet, or the very death that is to be noticed. */
    private synchronized void tested(Result result) {
        failedTests = result == Result.ANSWERED ? 0 : failedTests + 1;
        if (failedTests == 1) {
            nextTestNanos = host.clock().nanoTime() + SILENT_NANOS;
        } else {
            answersUsually = failedTests == 0;
        }
    }

    /**
     * Returns whether the host has answered nothing for {@link #DOWN_SECONDS}. One answer shows that it lives, for the
     * rest of that silence. The caller asks at least once a second, also while the mount is well.
     *
     * @param silentSinceNanos since when the mount has been silent
     */
    public synchronized boolean isDown(InetAddr address, long silentSinceNanos) {
        long now = host.clock().nanoTime();
        if (now - silentSinceNanos < ATTEMPT_NANOS) {
            test(address, now);
        }
        if (!answersUsually || now - silentSinceNanos < SILENT_NANOS || aliveNanos - silentSinceNanos > 0) {
            return false;
        }
        wantedUntilNanos = now + SILENT_NANOS;
        if (!trying) {
            trying = true;
            host.threads().virtual("host-check", () -> keepTrying(address));
        }
        return unansweredNanos - silentSinceNanos >= SECONDS.toNanos(DOWN_SECONDS)
                && now - unansweredNanos < SILENT_NANOS;
    }

    private void keepTrying(InetAddr address) {
        long begun = host.clock().nanoTime();
        while (goesOnAfter(begun, attempt(address))) {
            begun = host.clock().nanoTime();
        }
    }

    private synchronized boolean goesOnAfter(long begunNanos, Result result) {
        if (result == Result.NO_ANSWER) {
            unansweredNanos = begunNanos;
        } else {
            aliveNanos = begunNanos;
        }
        trying = result == Result.NO_ANSWER && wantedUntilNanos - host.clock().nanoTime() > 0;
        return trying;
    }

    /** An attempt without an answer takes its full time. */
    private Result attempt(InetAddr address) {
        long end = host.clock().nanoTime() + ATTEMPT_NANOS;
        try {
            host.network()
                    .connect(new Endpoint(address.addr(), address.port()), ATTEMPT_NANOS)
                    .close();
            return Result.ANSWERED;
        } catch (ConnectException refused) {
            return Result.ANSWERED;
        } catch (SocketTimeoutException | NoRouteToHostException e) {
            Uninterruptibly.await(() -> host.clock().sleep(end - host.clock().nanoTime()));
            return Result.NO_ANSWER;
        } catch (IOException e) {
            return Result.UNKNOWN;
        }
    }
}

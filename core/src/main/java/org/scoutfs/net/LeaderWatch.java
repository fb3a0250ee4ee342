package org.scoutfs.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.FsException;
import org.scoutfs.host.Host;
import org.scoutfs.host.HostTimer;
import org.scoutfs.host.Uninterruptibly;

/**
 * Looks into the quorum blocks again and again while a client is connected, and breaks the connection when a later
 * server leads. A server that hangs on a host that answers keeps its connections for ever: no keepalive tells, and
 * requests wait without limit by design. Whoever does not come to the next server in its recovery time is fenced, so
 * idle clients look, too.
 *
 * <p>It also replaces a connection on which a server's regular probes have stopped, as soon as a new one can be made:
 * TCP doubles its pause with each lost segment, so an old connection stays silent long after the network is back. Safe
 * for all threads.
 */
final class LeaderWatch implements AutoCloseable {
    /** Adds to each failover: a new server grants no lock before all clients have come. */
    static final long POLL_MS = 1_000;

    /** Short, since it delays the next poll. */
    private static final long CONNECT_MS = 200;

    /** While regular probes are overdue: the next leader may be elected at any moment. */
    private static final long FAST_POLL_MS = 200;

    private static final long SILENT_MS = 3_000;

    private static final Logger LOG = System.getLogger("org.scoutfs.net");

    private final Host host;
    private final ServerLocator locator;
    private final Link link;
    private final Association association;

    private volatile boolean replaced;

    // Of one poll at a time.
    private long received;
    private long silentMs;
    private long pauseMs = POLL_MS;

    /** Of the server that the link leads to. */
    @GuardedBy("this")
    private long term;

    @GuardedBy("this")
    private @Nullable HostTimer timer;

    @GuardedBy("this")
    private @Nullable Thread polling;

    @GuardedBy("this")
    private boolean closed;

    /** Begins to watch; {@code term} is that in which the server was found, which may be less than it says itself. */
    LeaderWatch(Host host, ServerLocator locator, Link link, long term, Association association) {
        this.association = association;
        this.host = host;
        this.locator = locator;
        this.link = link;
        this.term = term;
        schedule();
    }

    /** What the server says. */
    synchronized void greeted(long serverTerm) {
        if (Long.compareUnsigned(serverTerm, term) > 0) {
            term = serverTerm;
        }
    }

    /** Whether this watch has closed the connection because it was silent. */
    boolean hasReplaced() {
        return replaced;
    }

    private synchronized void schedule() {
        if (!closed) {
            timer = host.clock().schedule("net-leader", TimeUnit.MILLISECONDS.toNanos(pauseMs), this::begin);
        }
    }

    /** Reading may wait for a device, which nobody's timer should. */
    private synchronized void begin() {
        if (!closed) {
            polling = host.threads().virtual("net-leader", this::poll);
        }
    }

    private void poll() {
        try {
            ServerLocator.Location found = locator.locate();
            if (found != null && isLater(found.term())) {
                link.shut("a later server leads, in term " + Long.toUnsignedString(found.term()));
                return;
            }
            noteSilence();
            if (found != null
                    && association.isProbedBy(found.term())
                    && silentMs >= Math.min(SILENT_MS, association.silenceTimeoutMs() / 2)
                    && isReachable()) {
                replaced = true;
                link.shut("nothing received for " + silentMs + " ms");
                return;
            }
        } catch (FsException e) {
            LOG.log(Level.DEBUG, "cannot look for a later server: {0}", e.getMessage());
        }
        schedule();
    }

    private synchronized void noteSilence() {
        long before = received;
        received = link.received();
        silentMs = received == before ? silentMs + pauseMs : 0;
        pauseMs = silentMs > 0 && association.isProbedBy(term) ? FAST_POLL_MS : POLL_MS;
    }

    /** Only a server that sends probes may be asked so: one of the kernel module would stop (R31). */
    private boolean isReachable() {
        try {
            host.network()
                    .connect(link.remote(), TimeUnit.MILLISECONDS.toNanos(CONNECT_MS))
                    .close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized boolean isLater(long found) {
        return Long.compareUnsigned(found, term) > 0;
    }

    /** Returns when nothing is looked at any more. */
    @Override
    public void close() {
        Thread last;
        synchronized (this) {
            closed = true;
            if (timer != null) {
                timer.cancel();
            }
            last = polling;
        }
        if (last != null) {
            Uninterruptibly.await(last::join);
        }
    }
}

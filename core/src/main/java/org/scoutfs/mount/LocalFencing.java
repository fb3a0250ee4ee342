package org.scoutfs.mount;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Reason;
import org.scoutfs.format.InetAddr;
import org.scoutfs.host.HostClock;
import org.scoutfs.server.FenceRequest;
import org.scoutfs.server.FenceRequests;

/**
 * Fences mounts that ran on this machine and are gone, without an agent.
 *
 * <p>Every mount of this implementation declares its rid alive on its open metadata device
 * ({@link BlockDevice#markAlive}); the kernel takes that back when the process dies, however it dies. What a free rid
 * proves depends on who had it:
 *
 * <table>
 * <caption>A mount whose address belongs to this machine and whose rid nobody here has declared</caption>
 * <tr><td>its rid says that it declares itself ({@link LivingRid})</td><td>is gone: nobody waits for it</td></tr>
 * <tr><td>another one</td><td>is given its time to come back: the kernel module's declare nothing. When it is to be fenced nevertheless, it is
 * gone if the kernel has no such mount</td></tr>
 * </table>
 *
 * <p>Gone means that it can never write again: that is what fenced means. One that still lives when the request is made
 * may be on its way out, so it is looked at again while the request is pending. Other requests are left to whoever
 * watches.
 */
final class LocalFencing implements FenceRequests.View {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.mount");
    private static final int LOOPBACK_NET = 127;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final HostClock clock;
    private final BlockDevice meta;
    private final Predicate<InetAddr> isLocal;
    private final LongPredicate kernelLacks;
    private final FenceRequests.View others;

    /**
     * @param isLocal whether an address belongs to this machine
     * @param kernelLacks whether no mount of the kernel module on this machine has a rid, for certain
     * @param others is shown all requests too
     */
    LocalFencing(
            HostClock clock,
            BlockDevice meta,
            Predicate<InetAddr> isLocal,
            LongPredicate kernelLacks,
            FenceRequests.View others) {
        this.clock = clock;
        this.meta = meta;
        this.isLocal = isLocal;
        this.kernelLacks = kernelLacks;
        this.others = others;
    }

    @Override
    public boolean isGone(long rid, InetAddr addr) {
        return LivingRid.isSigned(rid) && isHere(addr) && isFree(rid);
    }

    private boolean isHere(InetAddr addr) {
        return addr.addr() >>> 24 == LOOPBACK_NET || isLocal.test(addr);
    }

    /** Whether a mount of this machine is gone that nobody waits for any more. */
    boolean isOver(long rid) {
        return isFree(rid) && (LivingRid.isSigned(rid) || kernelLacks.test(rid));
    }

    private boolean isFree(long rid) {
        try {
            return meta.isDead(rid);
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot tell whether mount {0} is alive, so a fence agent has to make sure: {1}",
                    Long.toHexString(rid),
                    Reason.of(e));
            return false;
        }
    }

    @Override
    public void added(FenceRequest request) {
        others.added(request);
        if (isHere(request.addr())) {
            poll(request);
        }
    }

    private void poll(FenceRequest request) {
        if (request.state() != FenceRequest.State.PENDING) {
            return;
        }
        if (isOver(request.rid())) {
            LOG.log(System.Logger.Level.INFO, "{0}: it ran on this machine and is gone, fenced", request);
            request.setFenced();
        } else {
            clock.schedule("scoutfs-local-fencing", POLL_NANOS, () -> poll(request));
        }
    }

    @Override
    public void removed(FenceRequest request) {
        others.removed(request);
    }
}

package org.scoutfs.app.mount;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.scoutfs.app.control.ControlDirectory;
import org.scoutfs.app.control.FenceDirectory;
import org.scoutfs.host.Host;
import org.scoutfs.host.MountIdent;
import org.scoutfs.mount.Mount;
import org.scoutfs.server.FenceRequest;
import org.scoutfs.server.FenceRequests;

/**
 * Shows the control directory of a mount that is long in coming, so that people see what it waits for. After a power
 * cut of all hosts the first leader is one that is still mounting, and it gets no further until an agent has answered
 * its fence requests for the mounts of before, which are there too. Most mounts are ready sooner. Safe for all threads.
 */
final class EarlyControl implements FenceRequests.View, AutoCloseable {
    private static final long TIMEOUT_NANOS = 1_000_000_000;
    private static final long LONG_NANOS = 4_000_000_000L;

    private final FenceDirectory fences;
    private final Path directory;
    private final String metadevPath;
    private final Host host;

    @GuardedBy("this")
    private @Nullable Mount mount;

    @GuardedBy("this")
    private @Nullable ControlDirectory published;

    @GuardedBy("this")
    private boolean closed;

    /** @param directory on which the volume will be mounted */
    EarlyControl(FenceDirectory fences, Path directory, String metadevPath, Host host) {
        this.fences = fences;
        this.directory = directory;
        this.metadevPath = metadevPath;
        this.host = host;
    }

    /** The mount, before it makes requests. */
    synchronized void made(Mount begun) {
        mount = begun;
        host.clock().schedule("scoutfs-control-early", LONG_NANOS, this::publishApart);
    }

    /** A timer must not wait for the kernel. */
    private void publishApart() {
        host.threads().platform("scoutfs-control-early", this::publish);
    }

    /** Most requests need no agent, and are answered before. */
    @Override
    public void added(FenceRequest request) {
        fences.added(request);
        host.clock().schedule("scoutfs-control-early", TIMEOUT_NANOS, () -> {
            if (request.state() == FenceRequest.State.PENDING) {
                publishApart();
            }
        });
    }

    @Override
    public void removed(FenceRequest request) {
        fences.removed(request);
    }

    private synchronized void publish() {
        Mount begun = mount;
        if (begun != null && published == null && !closed) {
            published = MountIdent.call(
                    begun.ident(), () -> ControlDirectory.publish(begun, directory, null, metadevPath, fences, host));
        }
    }

    /** The mount is there and gets its directory, or has failed. */
    @Override
    public synchronized void close() {
        closed = true;
        if (published != null) {
            published.close();
        }
    }
}

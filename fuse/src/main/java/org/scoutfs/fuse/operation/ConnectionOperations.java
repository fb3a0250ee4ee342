package org.scoutfs.fuse.operation;

import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire.BatchForgetIn;
import org.scoutfs.fuse.transport.Exchange;

/** Requests that the kernel sends for itself. */
final class ConnectionOperations {
    private final Session session;
    private final Lifecycle lifecycle;

    ConnectionOperations(Session session, Lifecycle lifecycle) {
        this.session = session;
        this.lifecycle = lifecycle;
    }

    int forget(Exchange x) throws FsException {
        forget(x.request().nodeId(), x.request().int64(0));
        return Exchange.NO_REPLY;
    }

    int batchForget(Exchange x) throws FsException {
        Request r = x.request();
        int count = r.int32(BatchForgetIn.COUNT);
        for (int i = 0; i < count; i++) {
            int at = BatchForgetIn.SIZE + i * BatchForgetIn.ONE_SIZE;
            forget(r.int64(at + BatchForgetIn.ONE_NODEID), r.int64(at + BatchForgetIn.ONE_NLOOKUP));
        }
        return Exchange.NO_REPLY;
    }

    private void forget(long node, long lookups) {
        session.listed.lost();
        session.grants.forget(node, lookups);
        session.watch.forgotten(node, lookups);
        session.cache.evicted(NodeId.ino(node));
    }

    int notifyReply(Exchange x) {
        session.cache.barrier().arrived(x.request().unique());
        return Exchange.NO_REPLY;
    }

    /** At EAGAIN the kernel sends it again. */
    int interrupt(Exchange x) throws FsException {
        return lifecycle.interrupt(x.request().int64(0)) ? Exchange.NO_REPLY : -Errno.EAGAIN.number();
    }

    int destroy(Exchange x) {
        lifecycle.destroyed(x);
        return 0;
    }
}

package org.scoutfs.fuse.restart;

import org.scoutfs.error.FsException;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.operation.DirectoryOperations;
import org.scoutfs.fuse.protocol.MalformedRequestException;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.Wire.ReleaseIn;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.vfs.Vfs;

/** Records around each request the lookups and open files that the kernel gets and gives back. Safe for all threads. */
final class RecoveryRecords {
    final LookupRecords lookups;
    final HandleRecords handles;

    private final OpenFiles files;

    RecoveryRecords(Ledger ledger, OpenFiles files) {
        this.lookups = new LookupRecords(ledger);
        this.handles = new HandleRecords(ledger, files);
        this.files = files;
    }

    /** The request is about to be executed. */
    void before(Exchange x) throws MalformedRequestException {
        Request r = x.request();
        if (r.opcode() == Opcode.RELEASE || r.opcode() == Opcode.RELEASEDIR) {
            handles.releases(r.int64(ReleaseIn.FH));
        }
    }

    /** The request has succeeded. */
    void succeeded(Exchange x) throws FsException {
        // The kernel has the root for as long as the mount lives.
        if (x.givenNode() != 0 && x.givenNode() != NodeId.of(Vfs.ROOT_INO)) {
            lookups.give(x.givenNode());
        }
        if (x.givenListing() > 0) {
            DirectoryOperations.forEachListed(x, lookups::give);
        }
        if (x.givenHandle() >= 0) {
            long node = x.givenNode() != 0 ? x.givenNode() : x.request().nodeId();
            handles.opened(x.givenHandle(), node, files.handles.get(x.givenHandle()));
        }
    }
}

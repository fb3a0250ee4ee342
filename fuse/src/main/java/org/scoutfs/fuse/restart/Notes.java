package org.scoutfs.fuse.restart;

import java.lang.foreign.ValueLayout;
import java.util.concurrent.atomic.AtomicBoolean;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;
import org.scoutfs.fuse.file.Handle;
import org.scoutfs.fuse.file.Handles;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.operation.DirectoryOperations;
import org.scoutfs.fuse.operation.RequestWatch;
import org.scoutfs.fuse.protocol.MalformedRequestException;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.fuse.protocol.Wire.FlushIn;
import org.scoutfs.fuse.protocol.Wire.FsyncIn;
import org.scoutfs.fuse.protocol.Wire.OpenOut;
import org.scoutfs.fuse.protocol.Wire.ReleaseIn;
import org.scoutfs.fuse.protocol.Wire.WriteIn;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.vfs.Vfs;

/**
 * Notes around each request what the kernel gets and gives back, and which inodes have changes that a crash would lose.
 * After a crash it tells their programs (spec/fuse/restarts.md#lost-changes). Safe for all threads.
 */
final class Notes {
    private static final int EIO = -Errno.EIO.number();

    final LookupNotes lookups;
    final HandleNotes handles;
    final ChangeNotes changes;

    private final Vfs vfs;
    private final OpenFiles files;
    private final Flushes flushes;
    private final Counter told;

    /** A crash has lost changes, and no caller of syncfs(2) was told. */
    private final AtomicBoolean untoldToAll = new AtomicBoolean();

    /** {@link ChangeNotes#stamp} before the sync that a reader executes. */
    private final ThreadLocal<long[]> syncing = ThreadLocal.withInitial(() -> new long[1]);

    Notes(Ledger ledger, Vfs vfs, OpenFiles files, Flushes flushes, Counters counters) {
        this.lookups = new LookupNotes(ledger);
        this.handles = new HandleNotes(ledger, files);
        this.changes = new ChangeNotes(ledger);
        this.vfs = vfs;
        this.files = files;
        this.flushes = flushes;
        this.told = counters.get("fuse_losses_told");
    }

    /** The daemon has its first transaction. @return the number of inodes that have lost changes */
    int findLosses() {
        int lost = changes.inherit(vfs.openTransaction(), handles::lose);
        untoldToAll.set(lost > 0);
        return lost;
    }

    /** As {@link RequestWatch#before}. */
    int before(Exchange x) throws MalformedRequestException {
        Request r = x.request();
        boolean tells = false;
        switch (r.opcode()) {
            case Opcode.RELEASE, Opcode.RELEASEDIR -> handles.releases(r.int64(ReleaseIn.FH));
            case Opcode.WRITE -> {
                // Where close(2) sends no request, this is the last chance of a program that never syncs.
                tells = !writesBack(r) && tellAtWrite(r.int64(WriteIn.FH), x.ino());
                if (isSynchronous(x)) {
                    syncing.get()[0] = changes.stamp(x.ino());
                }
            }
            case Opcode.FSYNC, Opcode.FSYNCDIR -> {
                boolean first = changes.tell(x.ino());
                tells = handles.tell(r.int64(FsyncIn.FH)) || first;
                syncing.get()[0] = changes.stamp(x.ino());
            }
            case Opcode.FLUSH -> {
                Handle handle = files.handles.find(r.int64(FlushIn.FH));
                tells = handle != null && handle.writable != null && handles.tell(r.int64(FlushIn.FH));
            }
            case Opcode.SYNCFS -> tells = untoldToAll.getAndSet(false);
            default -> {}
        }
        if (tells) {
            told.increment();
        }
        return tells ? EIO : RequestWatch.EXECUTE;
    }

    /** A file that was opened after the crash has lost nothing of its own. */
    private boolean tellAtWrite(long fh, long ino) {
        return fh == Handles.NONE ? changes.tellAtWrite(ino) : handles.tellAtWrite(fh);
    }

    private static boolean writesBack(Request r) throws MalformedRequestException {
        return (r.int32(WriteIn.WRITE_FLAGS) & WriteIn.CACHE) != 0;
    }

    /** Whether the file is synced with this WRITE. For other writes with O_DSYNC the kernel sends an FSYNC. */
    private boolean isSynchronous(Exchange x) throws MalformedRequestException {
        if ((x.request().int32(WriteIn.FLAGS) & Modes.O_DSYNC) == 0 || writesBack(x.request())) {
            return false;
        }
        Handle handle = files.handles.find(x.request().int64(WriteIn.FH));
        return handle != null && handle.direct;
    }

    /** The request has succeeded, with a reply of this length. */
    void succeeded(Exchange x, int length) throws FsException {
        // The kernel has the root for as long as the mount lives.
        if (x.givenNode() != 0 && x.givenNode() != NodeId.of(Vfs.ROOT_INO)) {
            lookups.give(x.givenNode());
        }
        if (x.givenListing() > 0) {
            DirectoryOperations.forEachListed(x, lookups::give);
        }
        if (x.givenHandle() >= 0) {
            opened(x, length);
        }
        noteChanges(x);
    }

    private void opened(Exchange x, int length) throws FsException {
        Handle handle = files.handles.get(x.givenHandle());
        // In Linux 6.12 a close with FLUSH waits for other writers, and they may wait for the agent that closes.
        boolean flushed = handle.writable != null
                && !handle.file.hadOfflineContents()
                && flushes.grant(x.request().pid());
        long node = x.givenNode() != 0 ? x.givenNode() : x.request().nodeId();
        handles.opened(x.givenHandle(), node, handle, flushed);
        if (flushed) {
            int at = length - OpenOut.SIZE + OpenOut.OPEN_FLAGS;
            x.reply().put32(at, x.reply().body().get(ValueLayout.JAVA_INT, at) & ~OpenOut.NOFLUSH);
        }
        if ((handle.file.flags() & Modes.O_TRUNC) != 0) {
            changed(handle.ino());
        }
    }

    private void noteChanges(Exchange x) throws MalformedRequestException {
        RequestKind kind = x.inFlight().type();
        int opcode = kind.opcode();
        if (opcode == Opcode.FSYNC || opcode == Opcode.FSYNCDIR || (opcode == Opcode.WRITE && isSynchronous(x))) {
            changes.synced(x.ino(), syncing.get()[0]);
        } else if (opcode == Opcode.WRITE || opcode == Opcode.FALLOCATE) {
            changed(x.ino());
        } else if (opcode == Opcode.TMPFILE) {
            changed(NodeId.ino(x.givenNode()));
        } else if (kind.mutex() == RequestKind.Mutex.EXCLUSIVE || opcode == Opcode.IOCTL) {
            // Changes of names and attributes: of the inode, of what was made in it, of where a name has moved to.
            InFlight.View view = x.inFlight().view();
            if (!view.changesNothing()) {
                changed(x.ino());
                changed(NodeId.ino(x.givenNode()));
                changed(view.otherNode());
            }
        }
    }

    /** @param ino 0 for none */
    private void changed(long ino) {
        if (ino != 0) {
            changes.changed(ino, vfs.openTransaction());
        }
    }
}

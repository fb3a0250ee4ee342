package org.scoutfs.fuse.restart;

import java.util.Set;
import org.scoutfs.bulk.BulkOrder;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.Errno;
import org.scoutfs.fs.Modes;
import org.scoutfs.fuse.file.DeferredWriteback;
import org.scoutfs.fuse.file.Handle;
import org.scoutfs.fuse.file.OpenFiles;
import org.scoutfs.fuse.protocol.MalformedRequestException;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.Opcode;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.fuse.protocol.Wire.FsyncIn;
import org.scoutfs.fuse.protocol.Wire.IoctlIn;
import org.scoutfs.fuse.protocol.Wire.WriteIn;
import org.scoutfs.fuse.transport.Exchange;
import org.scoutfs.fuse.transport.InFlight;
import org.scoutfs.ioctl.IoctlNumbers;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.vfs.Vfs;

/**
 * Answers the question "was a change lost?" across the daemons of a mount (spec/fuse/restarts.md#lost-changes). Safe
 * for all threads.
 *
 * <p>Everything that the kernel was told is done, and that only this process has, is in the ledger before the reply:
 *
 * <ul>
 *   <li>a change in the open transaction, and a deferred write of mapped pages. A crash loses these, and
 *       {@link #assess} counts them;
 *   <li>a loss that no sync has reported yet: of a failed device, of a deferred write, or of an earlier crash. The next
 *       sync reports it, whichever daemon executes that.
 * </ul>
 */
final class LostChanges implements DeferredWriteback.Observer {
    private static final int EIO = -Errno.EIO.number();

    /** No inode has this number. Its loss is the one that syncfs(2) reports. */
    private static final long WHOLE_VOLUME = -1;

    /** Where the structure of a BULK ioctl has its order. */
    private static final int BULK_ORDER = 32;

    private final Ledger ledger;
    private final Vfs vfs;
    private final OpenFiles files;
    private final HandleRecords handles;
    private final ChangeRecords records;
    private final Counter reported;

    private final ThreadLocal<Sync> syncing = ThreadLocal.withInitial(Sync::new);

    /** The sync that a reader executes. */
    private static final class Sync {
        /** {@link ChangeRecords#stamp} before it. */
        long stamp;

        /** The number of the last request that was an ioctl with {@link BulkOrder#SYNC}. Its reply overwrites that. */
        long ioctl;

        long handle;
    }

    LostChanges(Ledger ledger, Vfs vfs, OpenFiles files, HandleRecords handles, Counters counters) {
        this.ledger = ledger;
        this.vfs = vfs;
        this.files = files;
        this.handles = handles;
        this.records = new ChangeRecords(ledger);
        this.reported = counters.get("fuse_losses_told");
        files.deferred.setObserver(this);
        vfs.setLossObserver(this::lost);
    }

    // The verdict on a crash.

    /**
     * For a successor, before its first commit: after that, nothing shows which transaction was open at the crash. So
     * the answer stays in the ledger until {@link #accept}, also if this daemon dies.
     *
     * @param firstSeq the transaction that the leader has given it. The predecessor has not committed that one
     * @return how many inodes have lost changes
     */
    long assess(long firstSeq) {
        records.inherit(firstSeq, inos -> {
            if (!inos.isEmpty()) {
                ledger.set(Ledger.Word.LOST_INODES, inos.size());
                handles.lose(inos);
                records.lost(WHOLE_VOLUME);
            }
        });
        return ledger.get(Ledger.Word.LOST_INODES);
    }

    /** The mount goes on, whatever was lost. */
    void accept() {
        ledger.set(
                Ledger.Word.ACCEPTED_LOST_INODES,
                ledger.get(Ledger.Word.ACCEPTED_LOST_INODES) + ledger.get(Ledger.Word.LOST_INODES));
        ledger.set(Ledger.Word.LOST_INODES, 0);
    }

    /** All changes are committed, and none is in flight. */
    void committed() {
        records.committed();
    }

    // Deferred writes and failed devices.

    @Override
    public void deferred(long ino) {
        records.deferred(ino);
    }

    @Override
    public void written(long ino) {
        // First: at no moment is the inode without a note.
        records.wrote(ino, vfs.openTransaction());
        records.undeferred(ino);
    }

    @Override
    public void lost(long ino) {
        records.lost(ino);
        records.lost(WHOLE_VOLUME);
        handles.lose(Set.of(ino));
    }

    // Requests.

    /** The request is about to be executed. */
    void before(Exchange x) throws MalformedRequestException {
        Request request = x.request();
        if (request.opcode() == Opcode.IOCTL
                && request.int32(IoctlIn.CMD) == (int) IoctlNumbers.BULK
                && request.int32(IoctlIn.SIZE + BULK_ORDER) == BulkOrder.SYNC.number()) {
            syncing.get().ioctl = request.unique();
        }
        if (isSync(x)) {
            Sync sync = syncing.get();
            sync.stamp = records.stamp(x.ino());
            // All three kinds of request begin with the handle.
            sync.handle = request.int64(FsyncIn.FH);
        }
    }

    /** The request was executed, and has no reply yet. @return its result */
    int after(Exchange x, int result) throws MalformedRequestException {
        if (result >= 0) {
            noteChanges(x);
        }
        // With EIO the file system has reported the same loss, unless a predecessor has met it.
        if ((result >= 0 || result == EIO) && takeLoss(x)) {
            reported.increment();
            return EIO;
        }
        return result;
    }

    private void noteChanges(Exchange x) throws MalformedRequestException {
        RequestKind kind = x.inFlight().type();
        switch (kind.opcode()) {
            case Opcode.FSYNC, Opcode.FSYNCDIR -> records.synced(x.ino(), syncing.get().stamp);
            case Opcode.WRITE -> {
                if (isSync(x)) {
                    records.synced(x.ino(), syncing.get().stamp);
                } else {
                    records.wrote(x.ino(), vfs.openTransaction());
                }
            }
            case Opcode.OPEN -> {
                Handle handle = files.handles.find(x.givenHandle());
                if (handle != null && (handle.file.flags() & Modes.O_TRUNC) != 0) {
                    changed(x.ino());
                }
            }
            case Opcode.FALLOCATE -> changed(x.ino());
            case Opcode.TMPFILE -> changed(NodeId.ino(x.givenNode()));
            case Opcode.IOCTL -> {
                if (isSync(x)) {
                    records.synced(x.ino(), syncing.get().stamp);
                } else if (!x.hasNothingToLose()) {
                    changed(x.ino());
                }
            }
            default -> {
                if (kind.mutex() == RequestKind.Mutex.EXCLUSIVE) {
                    // Names and attributes: of the inode, of what was made in it, of where a name has moved to.
                    InFlight.View view = x.inFlight().view();
                    changed(x.ino());
                    changed(NodeId.ino(x.givenNode()));
                    changed(view.otherNode());
                }
            }
        }
    }

    /** @param ino 0 for none */
    private void changed(long ino) {
        if (ino != 0) {
            records.changed(ino, vfs.openTransaction());
        }
    }

    /** Whether this is a sync that has to report a loss: the first of its inode, or of a file that was open then. */
    private boolean takeLoss(Exchange x) throws MalformedRequestException {
        int opcode = x.request().opcode();
        if (opcode == Opcode.SYNCFS) {
            return records.takeLoss(WHOLE_VOLUME);
        }
        if (!isSync(x)) {
            return false;
        }
        boolean first = records.takeLoss(x.ino());
        return handles.takeLoss(syncing.get().handle) || first;
    }

    /** Whether the request syncs one inode. After writes with O_DSYNC through its pages the kernel sends an FSYNC. */
    private boolean isSync(Exchange x) throws MalformedRequestException {
        int opcode = x.request().opcode();
        if (opcode == Opcode.IOCTL) {
            return syncing.get().ioctl == x.request().unique();
        }
        if (opcode != Opcode.WRITE) {
            return opcode == Opcode.FSYNC || opcode == Opcode.FSYNCDIR;
        }
        if ((x.request().int32(WriteIn.FLAGS) & Modes.O_DSYNC) == 0
                || (x.request().int32(WriteIn.WRITE_FLAGS) & WriteIn.CACHE) != 0) {
            return false;
        }
        Handle handle = files.handles.find(x.request().int64(WriteIn.FH));
        return handle != null && handle.direct;
    }
}

package org.scoutfs.fuse.cache;

import java.util.concurrent.atomic.AtomicLongArray;
import org.scoutfs.fs.LongTable;
import org.scoutfs.fs.Modes;
import org.scoutfs.fuse.protocol.Terms;
import org.scoutfs.fuse.protocol.Wire;
import org.scoutfs.host.CallerThread;

/**
 * Attributes that the kernel itself makes old while their reply is on its way (rules A4 and A5 of
 * spec/fuse/coherence.md#dropping-attributes). After most changes it discards such a reply. It does not after a change
 * of names in a directory, nor before Linux 6.13 if it has evicted the inode, and would keep the attributes for a day.
 *
 * <p>A reply is made pending in {@link PendingReplies}, or counts its lookup, and then asks {@link #isOvertaken}. A
 * change notes itself here and then looks for such replies. So one of the two sees the other. Safe for all threads.
 */
final class OvertakenAttributes {
    private static final int SLOTS = 1024;

    private final Terms terms;
    private final KernelGroups groups;
    private final DirectoryNodes directories;
    private final PendingReplies pending;
    private final InodeDropper inodes;

    /** Sequence number of the last such change, of the inodes that share a slot. */
    private final AtomicLongArray changed = new AtomicLongArray(SLOTS);

    OvertakenAttributes(
            Terms terms, KernelGroups groups, DirectoryNodes directories, PendingReplies pending, InodeDropper inodes) {
        this.terms = terms;
        this.groups = groups;
        this.directories = directories;
        this.pending = pending;
        this.inodes = inodes;
    }

    /** Whether this can happen to an inode with this mode: then its replies have to be pending. */
    boolean isPossible(int mode) {
        return Modes.isDirectory(mode) || terms.minor() < Wire.MINOR_COUNTS_EVICTIONS;
    }

    /** Whether attributes that were found after this sequence number may be old, and must get no timeout. */
    boolean isOvertaken(long ino, long since) {
        return changed.get(slot(ino)) > since;
    }

    /** A request of this thread has changed names in a directory, and is not answered yet. */
    void changedNames(int tid, long dir) {
        note(dir);
        if (pending.mayApplyAttributes(tid, dir, directories.parentOf(dir))) {
            CallerThread.beforeBlocking();
            if (terms.minor() < Wire.MINOR_OUTDATES_REPLIES) {
                awaitCallers();
            }
            inodes.dropAttributes(new long[] {dir});
        }
    }

    /** The kernel has given lookups back. If it has more, it makes the inode anew of another reply. */
    void evicted(long ino) {
        if (terms.minor() < Wire.MINOR_COUNTS_EVICTIONS) {
            note(ino);
            if (groups.of(ino).has(ino, KernelGroup.ATTRIBUTES | KernelGroup.ACLS)) {
                // Not while a caller makes the inode: it would have no mode, and refuse all users (rule A2).
                inodes.dropAttributesSoon(ino, this::awaitCallers);
            }
        }
    }

    private void awaitCallers() {
        pending.awaitCallers(any -> true, () -> {});
    }

    private void note(long ino) {
        changed.accumulateAndGet(slot(ino), groups.advance(), Math::max);
    }

    private static int slot(long ino) {
        return LongTable.hash(ino) & SLOTS - 1;
    }
}

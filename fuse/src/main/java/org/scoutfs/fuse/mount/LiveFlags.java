package org.scoutfs.fuse.mount;

import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.scoutfs.device.DeviceNumber;
import org.scoutfs.error.Reason;
import org.scoutfs.fs.AccessTimes;
import org.scoutfs.fs.Synchronous;
import org.scoutfs.libc.Descriptors;
import org.scoutfs.libc.OpenFlags;

/**
 * The flags of our mount as they are now. What they ask of a file system the kernel leaves to us, and {@code mount -o
 * remount} changes them without a word: that is to be seen in the mount table only
 * (spec/interfaces/ioctls-through-fuse.md), and the kernel says when that has changed.
 *
 * <p>Where the volume is mounted at several places it is the first one that counts, and after it the oldest that is
 * left: a request does not tell through which place it came.
 */
public final class LiveFlags implements AccessTimes, AutoCloseable {
    private static final System.Logger LOG = System.getLogger(LiveFlags.class.getName());
    private static final String TABLE = MountTable.MOUNTINFO.toString();

    /** Some changes of a file system as a whole are not announced. */
    private static final long POLL_SECONDS = 5;

    private final @Nullable DeviceNumber device;
    private final int mountId;
    private final LongSupplier seconds;

    /**
     * An open mount table: it has an error when something was mounted, unmounted or remounted since it was asked last.
     */
    private final int table;

    private volatile long flags;
    private volatile long askedAt;
    private long polledAt;
    private boolean closed;

    /**
     * @param entry our place; null if it could not be found: then what was asked for at first holds
     * @param asked MS_ flags
     * @param seconds a clock
     */
    public LiveFlags(MountTable.@Nullable Entry entry, long asked, LongSupplier seconds) {
        this.device = entry == null ? null : entry.number();
        this.mountId = entry == null ? 0 : entry.id();
        this.seconds = seconds;
        this.flags = entry == null ? MountFlag.complete(asked) : entry.flags();
        this.askedAt = seconds.getAsLong();
        this.polledAt = askedAt;
        this.table = device == null ? -1 : Descriptors.open(TABLE, OpenFlags.O_CLOEXEC);
    }

    /**
     * What keeps times as they are holds at once after a change, the opposite within a second: few reads have to ask.
     */
    @Override
    public boolean moves(boolean directory, boolean due, long now) {
        if (now != askedAt) {
            ask(now, false);
        }
        if (!moves(directory, due)) {
            return false;
        }
        ask(now, false);
        return moves(directory, due);
    }

    private boolean moves(boolean directory, boolean due) {
        long present = flags;
        if (MountFlag.READ_ONLY.in(present)
                || MountFlag.NOATIME.in(present)
                || directory && MountFlag.NODIRATIME.in(present)) {
            return false;
        }
        return due || MountFlag.STRICTATIME.in(present);
    }

    /** Within a second after a change. */
    public Synchronous synchronous() {
        long now = seconds.getAsLong();
        if (now != askedAt) {
            ask(now, false);
        }
        long present = flags;
        if (MountFlag.SYNC.in(present)) {
            return Synchronous.EVERYTHING;
        }
        return MountFlag.DIRSYNC.in(present) ? Synchronous.NAMES : Synchronous.NOTHING;
    }

    /** Exactly. The kernel does not test it for ioctls. */
    public boolean isReadOnly() {
        ask(seconds.getAsLong(), true);
        return MountFlag.READ_ONLY.in(flags);
    }

    private synchronized void ask(long now, boolean force) {
        askedAt = now;
        if (closed || device == null) {
            return;
        }
        if (table < 0 || force || MountCalls.isBroken(table) || now - polledAt >= POLL_SECONDS) {
            polledAt = now;
            try {
                MountTable.Entry entry = MountTable.read().place(mountId, device);
                if (entry != null) {
                    flags = entry.flags();
                }
            } catch (IOException e) {
                LOG.log(System.Logger.Level.WARNING, "cannot read the mount table: {0}", Reason.of(e));
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (table >= 0) {
            Descriptors.close(table);
        }
    }
}

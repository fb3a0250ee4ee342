package org.scoutfs.fuse.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.scoutfs.fs.InodeLongs;
import org.scoutfs.host.HostClock;

/**
 * What the kernel has of the 1024 inodes under one cluster lock, and whether it may be given more. A reply asks once,
 * which also notes what it gives; a revocation takes the notes ({@link KernelCache#revoke}).
 *
 * <p>The race: an operation reads attributes under the cluster lock and returns. Before its reply reaches the kernel,
 * the lock is given up and the kernel is told to forget. The late reply would then be kept for a day. The guard (rules
 * R1 and R2 of spec/fuse/coherence.md#rules-for-replies):
 *
 * <pre>
 * reply:  since = the sequence number         revocation:  leave GIVING                       (a)
 *         the operation                                    wait for the windows open now      (b)
 *         open a window               (1)                  tell the kernel to forget
 *         ask the group, with since   (2)                  the lock has no users any more
 *         write the reply                                  note the sequence number           (c)
 *         close the window                                 back to GIVING
 * </pre>
 *
 * <p>If (2) comes before (a), then (b) waits until the kernel has the reply. Else (2) finds another state, or a number
 * from (c) above its own, and the reply has no timeouts. A window is open for one {@code write(2)}, so a revocation
 * never waits for an operation.
 *
 * <p>Safe for all threads; the monitor is held for memory accesses only.
 */
public final class KernelGroup {
    /** The kernel may have pages of this file. */
    public static final long PAGES = 1L << 62;

    /** It may have attributes of this inode with a timeout. */
    public static final long ATTRIBUTES = 1L << 61;

    /** It may have a listing of this directory. */
    public static final long LISTING = 1L << 60;

    /** It may have names of this directory with a timeout. */
    static final long NAMES = 1L << 59;

    /** Its listing of this directory may lack the end. */
    public static final long UNFINISHED = 1L << 58;

    /** It may have ACLs of this inode, which go with the attributes. */
    public static final long ACLS = 1L << 57;

    /** Its size of this file may be an old one, whatever it was given since: it applies replies late, or not at all. */
    static final long OLD_SIZE = 1L << 56;

    private static final long LOOKUPS = OLD_SIZE - 1;
    private static final long NEVER = Long.MIN_VALUE;

    /** After a change of hands a group is contended for the calm time, and shared for so many times as long. */
    private static final int SHARED = 30;

    /** The short lease of names is this part of the long one. A shared group gets only the short one. */
    private static final int SHORT_NAMES = 20;

    /** In the order in which a revocation passes them. */
    enum State {
        GIVING,
        /** Replies have no timeouts. READs still fill pages. */
        TAKING_BACK,
        /** Pages are being dropped: none that a mapping can store into may be filled. */
        DROPPING,
        /** The lock has no users any more. What the last ones have brought into the kernel is being dropped. */
        LOWERED;

        State next() {
            return switch (this) {
                case GIVING -> TAKING_BACK;
                case TAKING_BACK -> DROPPING;
                case DROPPING -> LOWERED;
                case LOWERED -> GIVING;
            };
        }
    }

    /**
     * What all groups of a mount share.
     *
     * @param sequence orders operations, windows and revocations
     * @param calmNanos how long a group is contended after another mount has taken it (docs/dev/decisions/0007)
     * @param nameNanos the long lease of names
     */
    record Rules(HostClock clock, AtomicLong sequence, long calmNanos, long nameNanos) {}

    /** A lookup that is being given: whether the kernel had the inode before, had its attributes, and may keep them. */
    record Lookup(boolean known, boolean hadAttributes, boolean keepsAttributes) {}

    /** An inode that the kernel knows, with the flags that it had. */
    record Known(long ino, long value) {
        boolean had(long flag) {
            return (value & flag) != 0;
        }

        long lookups() {
            return value & LOOKUPS;
        }
    }

    private final long number;
    private final Rules rules;

    /** Lookups that the kernel has not given back, and flags. */
    @GuardedBy("this")
    private final InodeLongs inodes = new InodeLongs();

    @GuardedBy("this")
    private State state = State.GIVING;

    /** Sequence number at which the lock was lowered last. */
    @GuardedBy("this")
    private long lowered;

    /** The same, or that of a later change beside the kernel: what an operation from before has found may be old. */
    @GuardedBy("this")
    private long outdated;

    /** When another mount has last taken the lock for writing, and wanted it at all. */
    @GuardedBy("this")
    private long takenNanos = NEVER;

    @GuardedBy("this")
    private long wantedNanos = NEVER;

    /** Changes of names by this mount, and changes beside the kernel. */
    @GuardedBy("this")
    private long changes;

    /** Inodes between {@link #outdate} and {@link #dropped}. */
    @GuardedBy("this")
    private int dropping;

    /** When a change last had to wait for names. */
    @GuardedBy("this")
    private long namesWantedNanos = NEVER;

    /** When the last name expires, of those that are not pending any more ({@link PendingReplies}). */
    @GuardedBy("this")
    private long namesEndNanos = NEVER;

    /** @param outdated operations from before this sequence number may have missed a revocation of it */
    KernelGroup(long number, Rules rules, long outdated) {
        this.number = number;
        this.rules = rules;
        this.lowered = outdated;
        this.outdated = outdated;
    }

    // Giving. The window is open, and since is the sequence number from before the operation.

    /** Counts a lookup. With {@code withAttributes} the kernel is to keep them if it may. */
    synchronized Lookup giveLookup(long ino, long since, boolean withAttributes) {
        assert InodeLongs.group(ino) == number : "inode " + ino + " in group " + number;
        long before = inodes.get(ino);
        boolean keeps = withAttributes && mayKeep(since);
        inodes.put(ino, before + 1 | (keeps ? ATTRIBUTES : 0) | (isCurrent(since) ? 0 : OLD_SIZE));
        return new Lookup(before != 0, (before & ATTRIBUTES) != 0, keeps);
    }

    /** Counts lookups that a predecessor has given, with all that it may have given besides. */
    synchronized void inherit(long ino, long lookups, long sinceNanos) {
        inodes.put(
                ino, inodes.get(ino) + lookups | PAGES | ATTRIBUTES | ACLS | LISTING | UNFINISHED | NAMES | OLD_SIZE);
        namesLastUntil(sinceNanos + rules.nameNanos);
    }

    /** @return whether the kernel may keep them */
    synchronized boolean giveAttributes(long ino, long since) {
        if (!isCurrent(since)) {
            mark(ino, OLD_SIZE);
        }
        return mayKeep(since) && mark(ino, ATTRIBUTES);
    }

    /** A message has told the kernel the size of a file. */
    synchronized void sentSize(long ino, long since) {
        if (isCurrent(since)) {
            take(ino, OLD_SIZE);
        }
    }

    /**
     * @param lasting whether they are worth the long lease, for which another mount may have to wait
     * @return for how long the kernel may keep names of this directory; 0: not at all
     */
    synchronized long giveNames(long dir, long since, boolean lasting) {
        if (!mayGiveNames(since) || !mark(dir, NAMES)) {
            return 0;
        }
        return lasting && !isWithin(namesWantedNanos, SHARED) ? rules.nameNanos : rules.nameNanos / SHORT_NAMES;
    }

    synchronized boolean mayGiveNames(long since) {
        return mayKeep(since) && !isWithin(namesWantedNanos, 1);
    }

    /**
     * Notes pages or a listing, which the kernel keeps whatever the reply says. Those that come before the lock is
     * lowered are dropped after that.
     *
     * @param mappedWritable a mapping can store into them: they would be written back when the lock has gone
     * @return false: the reply must not be sent, and the operation has to be done again
     */
    public synchronized boolean giveContents(long ino, long flag, long since, boolean mappedWritable) {
        mark(ino, flag);
        return lowered <= since && !(mappedWritable && state.compareTo(State.DROPPING) >= 0);
    }

    /** Sets a flag. @return false: the kernel does not know the inode, and nothing is noted */
    public synchronized boolean mark(long ino, long flag) {
        long value = inodes.get(ino);
        if (value != 0 && (value & flag) != flag) {
            inodes.put(ino, value | flag);
        }
        return value != 0;
    }

    /** The kernel has got the end of a listing. */
    public synchronized void finishListing(long dir) {
        take(dir, UNFINISHED);
    }

    @GuardedBy("this")
    private boolean mayKeep(long since) {
        return isCurrent(since) && !isWithin(takenNanos, 1);
    }

    @GuardedBy("this")
    private boolean isCurrent(long since) {
        return state == State.GIVING && outdated <= since;
    }

    /** The kernel gives lookups back. */
    synchronized void forget(long ino, long lookups) {
        long value = inodes.get(ino);
        inodes.put(ino, Long.compareUnsigned(value & LOOKUPS, lookups) > 0 ? value - lookups : 0);
    }

    synchronized boolean isKnown(long ino) {
        return inodes.get(ino) != 0;
    }

    public synchronized boolean has(long ino, long flag) {
        return (inodes.get(ino) & flag) != 0;
    }

    /** As {@link #has} of {@link #PAGES}, also while they are being dropped. */
    public synchronized boolean mayHavePages(long ino) {
        return has(ino, PAGES) || state != State.GIVING;
    }

    /** Whether another mount has used the group lately, if only for reading. */
    @GuardedBy("this")
    private boolean isWanted() {
        return isWithin(wantedNanos, SHARED);
    }

    @GuardedBy("this")
    private boolean isWithin(long nanos, int calms) {
        return nanos != NEVER && rules.clock.nanoTime() - nanos < calms * rules.calmNanos;
    }

    // Names.

    synchronized void countChange() {
        changes++;
    }

    /** Stays the same as long as this mount changes no name in the group's directories. */
    public synchronized long changes() {
        return changes;
    }

    /** The kernel may have a name of the group until then. */
    synchronized void namesLastUntil(long endNanos) {
        namesEndNanos = later(namesEndNanos, endNanos);
    }

    /** Time until the last name expires by a clock that shows {@code nowNanos}; 0 or less if it has. */
    synchronized long namesLeftNanos(long nowNanos) {
        return namesEndNanos == NEVER ? 0 : namesEndNanos - nowNanos;
    }

    /** A change waits for names of the group, and more may follow: it gets none for a while, and then short ones. */
    synchronized void wantNames() {
        namesWantedNanos = rules.clock.nanoTime();
    }

    /**
     * A name moves from one of this group's directories into a directory of the other, and takes its time along. If
     * changes wait for the other's names, this group's get short too: else each such move would cost them the full
     * time.
     */
    void moveNameTo(KernelGroup other, long newDir) {
        long end;
        synchronized (this) {
            end = namesEndNanos;
        }
        long wanted = other.receiveName(newDir, end);
        synchronized (this) {
            namesWantedNanos = later(namesWantedNanos, wanted);
        }
    }

    private synchronized long receiveName(long dir, long endNanos) {
        mark(dir, NAMES);
        namesLastUntil(endNanos);
        return namesWantedNanos;
    }

    private static long later(long one, long other) {
        return one == NEVER || (other != NEVER && other - one > 0) ? other : one;
    }

    // Taking back.

    /** The next step of a revocation. Revocations of one lock do not overlap. */
    synchronized void enter(State next) {
        // A revocation that began before the mount was served comes here with its last step only.
        assert next == State.LOWERED || next == state.next()
                : "group " + number + " goes from " + state + " to " + next;
        state = next;
        if (next == State.TAKING_BACK) {
            wantedNanos = rules.clock.nanoTime();
        } else if (next == State.LOWERED) {
            lowered = rules.sequence.incrementAndGet();
            outdated = lowered;
        }
    }

    /** Another mount is about to get the lock for writing. */
    synchronized void taken() {
        takenNanos = rules.clock.nanoTime();
        namesWantedNanos = takenNanos;
    }

    /** Whether a revocation is running, or was after that sequence number. */
    synchronized boolean isRevokedSince(long since) {
        return state != State.GIVING || lowered > since;
    }

    /** All inodes that the kernel knows. Clears these flags of them. */
    synchronized List<Known> takeAll(long flags) {
        assert flags == 0 || state != State.GIVING : "group " + number + " is taken back while it gives";
        List<Known> known = new ArrayList<>(inodes.size());
        for (long ino : inodes.inodes(number)) {
            known.add(take(ino, flags));
        }
        return known;
    }

    /**
     * One inode was changed beside the kernel: replies that are being made may be old. Clears these flags of it;
     * {@link #dropped} has to follow. While another thread drops something, the flags that it has cleared count as set.
     */
    synchronized Known outdate(long ino, long flags) {
        outdated = rules.sequence.incrementAndGet();
        changes++;
        Known known = take(ino, flags);
        boolean alone = dropping++ == 0 && state == State.GIVING;
        return alone ? known : new Known(ino, known.value | flags);
    }

    /** The kernel has dropped what {@link #outdate} has returned. */
    synchronized void dropped() {
        dropping--;
    }

    synchronized boolean isDropping() {
        return dropping > 0;
    }

    /** Clears flags of one inode. Pages are taken because the contents change, and the size may do so, too. */
    synchronized Known take(long ino, long flags) {
        long value = inodes.get(ino);
        assert value == 0 || (value & LOOKUPS) != 0 : "inode " + ino + " has flags and no lookups";
        inodes.put(ino, value & ~flags | (value != 0 && (flags & PAGES) != 0 ? OLD_SIZE : 0));
        return new Known(ino, value);
    }

    /** @return -1 if the group has to be remembered; else the sequence number from which on a new one may give */
    synchronized long forgettableFrom() {
        return inodes.size() == 0 && state == State.GIVING && dropping == 0 && !isWanted() ? outdated : -1;
    }
}

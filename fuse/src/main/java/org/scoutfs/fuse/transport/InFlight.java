package org.scoutfs.fuse.transport;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.scoutfs.fuse.protocol.RequestKind;

/**
 * What one reader has in its hands, for other threads to look at: which request, on which inodes, over which bytes.
 * Written by its reader without a lock; others take a copy and know from the unique number, read before and after,
 * whether it is whole.
 */
public final class InFlight {
    /** Requests whose bytes matter to page invalidation. */
    public enum Kind {
        OTHER,
        /** Holds the locks of the folios in its range. */
        BUFFERED_READ,
        /** May hold the locks of the first and the last page of its range. */
        BUFFERED_WRITE
    }

    /** A copy. */
    public record View(
            long unique,
            RequestKind type,
            int pid,
            long node,
            long otherNode,
            Kind kind,
            long start,
            long end,
            boolean ioctlThatAsks,
            long place) {
        public int opcode() {
            return type.opcode();
        }

        /** Whether an unexpected failure of it leaves nothing half done. */
        public boolean changesNothing() {
            return type.effect() == RequestKind.Effect.READS || ioctlThatAsks;
        }

        /** Whether its caller has a file or directory of the mount in use, so that no umount could succeed. */
        public boolean hasCallerInside() {
            return !type.has(RequestKind.Trait.NO_CALLER);
        }

        /** Whether its caller holds the mutex of this directory exclusively until it is answered. */
        public boolean ownsExclusively(long directory) {
            return type.mutex() == RequestKind.Mutex.EXCLUSIVE && (node == directory || otherNode == directory);
        }
    }

    private static final VarHandle UNIQUE;

    static {
        try {
            UNIQUE = MethodHandles.lookup().findVarHandle(InFlight.class, "unique", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private final Port port;

    @SuppressWarnings("unused") // through UNIQUE
    private long unique;

    /**
     * The reader is done with the request and its reply is on its way; over when that has arrived. See
     * {@link Port#send}.
     */
    private volatile boolean answered;

    /** The kernel may have the reply already, although the reader has not yet noted that it is delivered. */
    private volatile boolean answering;

    private RequestKind type = RequestKind.NONE;
    private int pid;
    private long node;
    private long otherNode;
    private Kind kind = Kind.OTHER;
    private long start;
    private long end;
    private boolean ioctlThatAsks;
    private long place;

    InFlight(Port port) {
        this.port = port;
    }

    void begin(long newUnique, RequestKind newType, int newPid, long newNode) {
        UNIQUE.setRelease(this, 0L);
        answered = false;
        answering = false;
        VarHandle.storeStoreFence();
        type = newType;
        pid = newPid;
        node = newNode;
        otherNode = 0;
        kind = Kind.OTHER;
        ioctlThatAsks = false;
        place = 0;
        UNIQUE.setRelease(this, newUnique);
    }

    /** The second directory of a rename. */
    public void alsoOn(long newNode) {
        otherNode = newNode;
        VarHandle.storeStoreFence();
    }

    /** Which name is looked up, see {@code DirectoryNodes.place}. */
    public void at(long newPlace) {
        place = newPlace;
        VarHandle.storeStoreFence();
    }

    /** An ioctl that changes nothing. */
    public void asks() {
        ioctlThatAsks = true;
        VarHandle.storeStoreFence();
    }

    public void bytes(Kind newKind, long newStart, long newEnd) {
        start = newStart;
        end = newEnd;
        VarHandle.storeStoreFence();
        kind = newKind;
        VarHandle.storeStoreFence();
    }

    /** The reader is about to give the reply to the kernel. */
    void beginAnswer() {
        answering = true;
    }

    void end() {
        answering = true;
        answered = true;
    }

    /**
     * Whether a caller certainly still waits with a file of the mount in use. A caller may get its reply, close the
     * file and unmount before the reader runs again, so a request that is being answered does not count.
     */
    public boolean keepsMountBusy() {
        return view().hasCallerInside() && !answering;
    }

    /** Whether the kernel has the reply to the last request. */
    boolean isOver() {
        return answered && port.delivered();
    }

    /** Of the current request, or the last one; for its own reader. */
    public RequestKind type() {
        return type;
    }

    /** For its own reader. */
    public boolean is(Kind wanted) {
        return kind == wanted;
    }

    public long start() {
        return start;
    }

    public long endOffset() {
        return end;
    }

    /** The unique number of the current request, 0 if none. */
    public long unique() {
        long now = (long) UNIQUE.getAcquire(this);
        return isOver() ? 0 : now;
    }

    /** A copy; its unique number is 0 if nothing is in flight, or it changed hands while it was copied. */
    public View view() {
        long before = (long) UNIQUE.getAcquire(this);
        Kind kindNow = kind;
        VarHandle.loadLoadFence();
        View view = new View(before, type, pid, node, otherNode, kindNow, start, end, ioctlThatAsks, place);
        VarHandle.loadLoadFence();
        return before != 0 && !isOver() && (long) UNIQUE.getOpaque(this) == before ? view : NOTHING;
    }

    private static final View NOTHING = new View(0, RequestKind.NONE, 0, 0, 0, Kind.OTHER, 0, 0, false, 0);
}

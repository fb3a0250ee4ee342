package org.scoutfs.fuse.transport;

import org.jspecify.annotations.Nullable;
import org.scoutfs.fuse.caller.CallerCredentials;
import org.scoutfs.fuse.protocol.NodeId;
import org.scoutfs.fuse.protocol.ReplyBuffer;
import org.scoutfs.fuse.protocol.Request;
import org.scoutfs.fuse.protocol.RequestKind;
import org.scoutfs.libc.ProcessFiles;

/**
 * A place for a request and its reply, with what has to be known about the current request. Used by the reader that has
 * it in flight only, but for {@link #inFlight()} and {@link #window()}.
 */
public final class Exchange {
    /** Returned by an operation in place of a body length: nothing is answered. */
    public static final int NO_REPLY = Integer.MIN_VALUE;

    /** The same: the request was put aside. */
    public static final int PARKED = Integer.MIN_VALUE + 1;

    /**
     * One request of so many is timed: two looks at the clock cost as much as a hundredth of a short request. A prime,
     * since programs repeat themselves: of lookup, open, read and release in turn each sixteenth would always be the
     * same.
     */
    public static final int TIMED_EACH = 17;

    private final int index;
    private final Port port;
    private final Request request;
    private final ReplyBuffer reply;
    private final CallerCredentials caller;
    private final InFlight inFlight;

    private volatile long window;
    private volatile long killed;
    private volatile long storing;
    private volatile long late;
    private volatile long overtaken;
    private volatile long unmounting;
    private volatile long admitted;
    private long inherited;

    /** Number of the last request with {@link #setNothingToLose}. */
    private long nothingToLose;

    private long since;
    private int untimed;

    /** How long the current request has waited, and for what; null before its first wait. Only its reader uses this. */
    private @Nullable WaitTimes waited;

    /** How long the current request was put aside. */
    private long asideNanos;

    /** Given with the current reply, taken back if the reply does not reach the kernel. */
    private long givenNode;

    private long givenHandle;
    private int givenListing;

    /** Where the current request was put aside before; until {@link #begin}. */
    private @Nullable Parked resumed;

    /** Where it is being put aside. */
    private @Nullable Parked parking;

    /** The current request is counted among those that wait on their readers. Only its reader uses this. */
    boolean keepsReader;

    Exchange(int index, Port port, ProcessFiles processes) {
        this.caller = new CallerCredentials(processes);
        this.index = index;
        this.port = port;
        this.inFlight = new InFlight(port);
        this.request = port.request();
        this.reply = port.reply();
    }

    public int index() {
        return index;
    }

    public Request request() {
        return request;
    }

    public ReplyBuffer reply() {
        return reply;
    }

    public CallerCredentials caller() {
        return caller;
    }

    public InFlight inFlight() {
        return inFlight;
    }

    /** The inode the request is about. */
    public long ino() {
        return NodeId.ino(request.nodeId());
    }

    public Port port() {
        return port;
    }

    /** The next request is one that was put aside. */
    void resumes(Parked parked) {
        resumed = parked;
    }

    /** Where the current request was put aside before, once. */
    @Nullable
    public Parked takeResumed() {
        Parked taken = resumed;
        resumed = null;
        return taken;
    }

    public void parks(Parked parked) {
        parking = parked;
    }

    public Parked takeParking() {
        Parked taken = parking;
        parking = null;
        if (taken == null) {
            throw new IllegalStateException("a request was put aside nowhere");
        }
        return taken;
    }

    /** A request has come that passed the first checks. */
    public void begin(RequestKind type, long now) {
        window = 0;
        since = now;
        waited = null;
        asideNanos = 0;
        givenNode = 0;
        givenHandle = -1;
        givenListing = 0;
        caller.set(request.uid(), request.gid(), request.pid());
        inFlight.begin(request.unique(), type, request.pid(), ino());
    }

    /** Whether the current request is one of those that are timed. To be asked once for each. */
    public boolean isTimed() {
        untimed++;
        if (untimed < TIMED_EACH) {
            return false;
        }
        untimed = 0;
        return true;
    }

    void waits(WaitTimes times) {
        waited = times;
    }

    /** The current request was put aside for so long, waiting for the archive. */
    public void wasAside(long nanos) {
        asideNanos = nanos;
    }

    /** Whether the current request had to wait for anything. */
    public boolean hasWaited() {
        return waited != null || asideNanos != 0;
    }

    /**
     * What the current request has waited for on its reader; null: it has not. Good until the reader's next request.
     */
    public @Nullable WaitTimes waited() {
        return waited;
    }

    public long asideNanos() {
        return asideNanos;
    }

    /** By another thread: the caller of the request with this number is umount(8). */
    void forUnmount(long unique) {
        unmounting = unique;
    }

    /** Whether umount(8) asks, as far as it is known. */
    public boolean isForUnmount() {
        return unmounting == request.unique();
    }

    /** The kernel writes back with it what was stored through a mapping. */
    public void stores() {
        storing = request.unique();
    }

    public boolean isStoring(long unique) {
        return storing == unique;
    }

    /** By another thread: the kernel has waited long enough for the request with this number, which {@link #stores}. */
    void late(long unique) {
        late = unique;
    }

    public boolean isLate() {
        return late == request.unique();
    }

    /** By another thread: the caller of the request with this number is being killed. */
    void killed(long unique) {
        killed = unique;
    }

    /** Whether the caller of the current request is being killed, as far as it is known. */
    public boolean isKilled() {
        return killed == request.unique();
    }

    /** By another thread: what the request with this number is reading for the kernel to keep is about to change. */
    public void overtaken(long unique) {
        overtaken = unique;
    }

    public boolean isOvertaken() {
        return overtaken == request.unique();
    }

    /** The request with this number was in the hands of a predecessor. */
    void inherits(long unique) {
        inherited = unique;
    }

    public boolean isInherited() {
        return inherited == request.unique();
    }

    /** Says of an ioctl that a crash cannot undo a change which its reply promises. */
    public void setNothingToLose() {
        nothingToLose = request.unique();
    }

    public boolean hasNothingToLose() {
        return nothingToLose == request.unique();
    }

    /** Whether the current request is let in to be executed; said before it looks whether it may. */
    public void setAdmitted(boolean now) {
        admitted = now ? request.unique() : 0;
    }

    /** For all threads. */
    public boolean isAdmitted(long unique) {
        return admitted == unique;
    }

    /** From when on revocations make what the operation found out unfit for keeping. */
    public long since() {
        return since;
    }

    /** An operation is done again. */
    public void since(long now) {
        since = now;
    }

    /**
     * Opens the window of {@code KernelGroup}: from here to {@link #end()} only memory is touched and the reply
     * written.
     */
    public void openWindow(long now) {
        window = now;
    }

    public void closeWindow() {
        window = 0;
    }

    /** The moment at which the window that is open now was opened; 0 if none is. */
    public long window() {
        long opened = window;
        return opened != 0 && inFlight.isOver() ? 0 : opened;
    }

    /** The request is answered; it is over when the kernel has the reply. */
    public void end() {
        inFlight.end();
    }

    public void givesLookup(long node) {
        givenNode = node;
    }

    public void givesHandle(long fh) {
        givenHandle = fh;
    }

    public void givesListing(int bodyLength) {
        givenListing = bodyLength;
    }

    public long givenNode() {
        return givenNode;
    }

    public long givenHandle() {
        return givenHandle;
    }

    public int givenListing() {
        return givenListing;
    }
}

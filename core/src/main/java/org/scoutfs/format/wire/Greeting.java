package org.scoutfs.format.wire;

import java.lang.foreign.MemorySegment;
import org.scoutfs.error.Errno;
import org.scoutfs.format.Le;

/**
 * First message on each socket in both directions ({@code struct scoutfs_net_greeting}), 40 bytes,
 * spec/cluster/greeting.md#greeting.
 *
 * <pre>
 * off len field
 *   0   8 fsid          of the sender's volume
 *   8   8 fmt_vers      of the sender's volume
 *  16   8 server_term   request: of the last server that answered a greeting, 0 if none yet; response: of this server
 *  24   8 rid           of the client, both ways
 *  32   8 flags         bit 0 FAREWELL, bit 1 QUORUM, bit 32 ACTIVITY, bit 33 EXCLUSIVE, bit 34 FILE_LOCKS,
 *                       bit 35 DATA_PROOF, bit 36 FILE_GROWTH; in the response the
 *                       additions of the request, or EXCLUSIVE. Unknown bits are ignored
 * </pre>
 */
public record Greeting(long fsid, long formatVersion, long serverTerm, long rid, long flags) {
    public static final int SIZE = 40;
    /** The client has an unanswered farewell request. */
    public static final long FLAG_FAREWELL = 1;
    /** The client's mount is a quorum member. */
    public static final long FLAG_QUORUM = 2;
    /** The sender knows {@link Command#ACTIVITY}. A server says so only to who has said it. */
    public static final long FLAG_ACTIVITY = 1L << 32;

    /**
     * In a request: the client knows what the flag means in a response. There: the volume is mounted exclusively by the
     * server's mount, which does not serve the client and closes the connection.
     */
    public static final long FLAG_EXCLUSIVE = 1L << 33;

    /** The sender knows {@link Command#FILE_LOCKS} and {@link Command#FILE_LOCK_LIST}. */
    public static final long FLAG_FILE_LOCKS = 1L << 34;

    /** The sender knows {@link Command#DATA_PROOF}. */
    public static final long FLAG_DATA_PROOF = 1L << 35;

    /** The sender knows {@link Command#FILE_GROWTH}. */
    public static final long FLAG_FILE_GROWTH = 1L << 36;

    /** The flags that announce commands. A server repeats those that the client has set. */
    public static final long ADDITIONS = FLAG_ACTIVITY | FLAG_FILE_LOCKS | FLAG_DATA_PROOF | FLAG_FILE_GROWTH;

    /**
     * What a server of this project answers to a host that it does not serve, whatever that has said. No server answers
     * it for another reason, but for the kernel module's in a forced unmount.
     */
    public static final Errno NOT_SERVED = Errno.ENOLINK;

    private static final int FSID = 0;
    private static final int FMT_VERS = 8;
    private static final int SERVER_TERM = 16;
    private static final int RID = 24;
    private static final int FLAGS = 32;

    public static Greeting read(MemorySegment seg, long off) {
        return new Greeting(
                Le.u64(seg, off + FSID),
                Le.u64(seg, off + FMT_VERS),
                Le.u64(seg, off + SERVER_TERM),
                Le.u64(seg, off + RID),
                Le.u64(seg, off + FLAGS));
    }

    public void write(MemorySegment seg, long off) {
        Le.put64(seg, off + FSID, fsid);
        Le.put64(seg, off + FMT_VERS, formatVersion);
        Le.put64(seg, off + SERVER_TERM, serverTerm);
        Le.put64(seg, off + RID, rid);
        Le.put64(seg, off + FLAGS, flags);
    }

    /** @throws IllegalArgumentException if {@code payload} is not 40 bytes */
    public static Greeting of(byte[] payload) {
        return read(Payloads.segment(payload, SIZE), 0);
    }

    public byte[] toBytes() {
        byte[] bytes = new byte[SIZE];
        write(MemorySegment.ofArray(bytes), 0);
        return bytes;
    }

    public boolean isFarewell() {
        return (flags & FLAG_FAREWELL) != 0;
    }

    public boolean knowsActivity() {
        return (flags & FLAG_ACTIVITY) != 0;
    }

    public boolean isExclusive() {
        return (flags & FLAG_EXCLUSIVE) != 0;
    }

    public boolean isQuorumMember() {
        return (flags & FLAG_QUORUM) != 0;
    }
}

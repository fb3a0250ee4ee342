package org.scoutfs.format.wire;

import java.lang.foreign.MemorySegment;
import org.scoutfs.format.Le;

/**
 * Says that a file has become longer, 24 bytes, spec/cluster/requests.md#file_growth.
 *
 * <pre>
 * off len field
 *   0   8 ino
 *   8   8 req_id   of the server's query; the client sends 0 in its own requests
 *  16   8 size     in bytes
 * </pre>
 */
public record FileGrowth(long ino, long reqId, long sizeBytes) {
    public static final int SIZE = 24;

    private static final int INO = 0;
    private static final int REQ_ID = 8;
    private static final int SIZE_BYTES = 16;

    /** @throws IllegalArgumentException if {@code payload} is not 24 bytes */
    public static FileGrowth of(byte[] payload) {
        MemorySegment seg = Payloads.segment(payload, SIZE);
        return new FileGrowth(Le.u64(seg, INO), Le.u64(seg, REQ_ID), Le.u64(seg, SIZE_BYTES));
    }

    public byte[] toBytes() {
        byte[] bytes = new byte[SIZE];
        MemorySegment seg = MemorySegment.ofArray(bytes);
        Le.put64(seg, INO, ino);
        Le.put64(seg, REQ_ID, reqId);
        Le.put64(seg, SIZE_BYTES, sizeBytes);
        return bytes;
    }

    /** Returns what the {@link OpenInoMap} that answers this message begins with. */
    public OpenInoMapArgs args() {
        return new OpenInoMapArgs(Long.divideUnsigned(ino, OpenInoMap.GROUP_INODES), reqId);
    }
}

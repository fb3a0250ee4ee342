package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import org.scoutfs.fuse.protocol.Wire.InHeader;
import org.scoutfs.ledger.Records;

/**
 * How far the request of a {@link RingEntry} has come, for a successor (spec/fuse/restarts.md#requests-in-flight). It
 * lies in the entry's first page, behind what the kernel uses. A reply overwrites its request, so the beginning of that
 * is kept here too.
 *
 * <pre>
 *  off len field
 *  512   8 taken       commit id of the request whose beginning is kept
 *  520   8 answered    of the last request whose reply is complete
 *  528   8 delivered   of the last one whose reply the kernel is known to have
 *  536   4 bytes of the request's payload
 *  544  40 its header
 * 1024 512 the beginning of its payload
 * </pre>
 */
final class RingEntryRecord {
    /** Holds each name. Only the reply of an ioctl can overwrite more of its request. */
    private static final int KEPT_BYTES = 512;

    private static final int TAKEN = 512;
    private static final int ANSWERED = 520;
    private static final int DELIVERED = 528;
    private static final int PAYLOAD_BYTES = 536;
    private static final int HEADER = 544;
    private static final int PAYLOAD = 1024;

    /** What a predecessor has left in an entry. */
    enum Left {
        NOTHING,
        /** A request that has to be executed. */
        REQUEST,
        /** A reply that the kernel may not have. */
        REPLY
    }

    private final MemorySegment entry;

    RingEntryRecord(MemorySegment entry) {
        this.entry = entry;
    }

    private long commitId() {
        return entry.get(JAVA_LONG, RingEntry.COMMIT_ID);
    }

    /** Before anything of the request is overwritten. */
    void taken() {
        int bytes = entry.get(JAVA_INT, RingEntry.PAYLOAD_BYTES);
        entry.set(JAVA_INT, PAYLOAD_BYTES, bytes);
        MemorySegment.copy(entry, 0, entry, HEADER, InHeader.SIZE);
        MemorySegment.copy(entry, RingEntry.PAYLOAD, entry, PAYLOAD, Math.clamp(bytes, 0, KEPT_BYTES));
        Records.store(entry, TAKEN, commitId());
    }

    void answered(long commitId) {
        Records.store(entry, ANSWERED, commitId);
    }

    void delivered(long commitId) {
        entry.set(JAVA_LONG, DELIVERED, commitId);
    }

    /** A request is made whole again. No process has the entry. */
    Left inherit() {
        long id = commitId();
        if (id == 0 || id == entry.get(JAVA_LONG, DELIVERED)) {
            return Left.NOTHING;
        }
        if (id == entry.get(JAVA_LONG, ANSWERED)) {
            return Left.REPLY;
        }
        if (id == entry.get(JAVA_LONG, TAKEN)) {
            int bytes = entry.get(JAVA_INT, PAYLOAD_BYTES);
            entry.set(JAVA_INT, RingEntry.PAYLOAD_BYTES, bytes);
            MemorySegment.copy(entry, HEADER, entry, 0, InHeader.SIZE);
            MemorySegment.copy(entry, PAYLOAD, entry, RingEntry.PAYLOAD, Math.clamp(bytes, 0, KEPT_BYTES));
        }
        // The kernel copies the header last, and ends the request itself if it cannot.
        return id == entry.get(JAVA_LONG, InHeader.UNIQUE) ? Left.REQUEST : Left.NOTHING;
    }
}

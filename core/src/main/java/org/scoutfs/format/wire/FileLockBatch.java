package org.scoutfs.format.wire;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.format.Le;

/**
 * Payload of {@link Command#FILE_LOCKS}, spec/cluster/file-locks.md#messages.
 *
 * <pre>
 * off  len field
 *   0    8 session   chosen by the mount; greater than all that it had before
 *   8    8 term      of the leader that the session is with
 *  16 48 n notices   1 to {@value #MAX_NOTICES}, each a {@link FileLockNotice}
 * </pre>
 */
public record FileLockBatch(long session, long term, List<FileLockNotice> notices) {
    public static final int MAX_NOTICES = 22;

    private static final int SESSION = 0;
    private static final int TERM = 8;
    private static final int NOTICES = 16;

    public static boolean isValidLength(int length) {
        int bytes = length - NOTICES;
        return bytes > 0 && bytes % FileLockNotice.SIZE == 0 && bytes / FileLockNotice.SIZE <= MAX_NOTICES;
    }

    /** Whether {@link #of} takes it. */
    static boolean isValid(byte[] payload) {
        try {
            return !of(payload).notices.isEmpty();
        } catch (IllegalArgumentException impossible) {
            return false;
        }
    }

    /** @throws IllegalArgumentException if the length or a notice is impossible */
    public static FileLockBatch of(byte[] payload) {
        if (!isValidLength(payload.length)) {
            throw new IllegalArgumentException("notices of file locks in " + payload.length + " bytes");
        }
        MemorySegment seg = MemorySegment.ofArray(payload);
        List<FileLockNotice> notices = new ArrayList<>();
        for (int at = NOTICES; at < payload.length; at += FileLockNotice.SIZE) {
            notices.add(FileLockNotice.read(seg, at));
        }
        return new FileLockBatch(Le.u64(seg, SESSION), Le.u64(seg, TERM), notices);
    }

    public byte[] toBytes() {
        byte[] bytes = new byte[NOTICES + notices.size() * FileLockNotice.SIZE];
        MemorySegment seg = MemorySegment.ofArray(bytes);
        Le.put64(seg, SESSION, session);
        Le.put64(seg, TERM, term);
        for (int i = 0; i < notices.size(); i++) {
            notices.get(i).write(seg, NOTICES + (long) i * FileLockNotice.SIZE);
        }
        return bytes;
    }
}

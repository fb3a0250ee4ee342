package org.scoutfs.tape.sim;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.scoutfs.tape.scsi.ScsiDevice.Result;

/**
 * Simulates the exclusive persistent reservation of one drive, as SPC defines it. A port stands for a path from a host.
 */
final class Reservations {
    static final Result CONFLICT = new Result(Result.RESERVATION_CONFLICT, new byte[0], 0);
    private static final int NONE = -1;

    private final Map<Integer, Long> keys = new HashMap<>();
    private int holder = NONE;

    boolean excludes(int port) {
        return holder != NONE && holder != port;
    }

    void losePower() {
        keys.clear();
        holder = NONE;
    }

    /** Answers PERSISTENT RESERVE OUT. */
    Result answer(int port, byte[] cdb, MemorySegment data) {
        ByteBuffer list = data.asByteBuffer();
        long key = list.getLong(0);
        long otherKey = list.getLong(8);
        int action = cdb[1] & 0x1f;
        if (action != 6 && !Objects.equals(keys.get(port), key)) {
            return CONFLICT;
        }
        switch (action) {
            case 1 -> {
                if (excludes(port)) {
                    return CONFLICT;
                }
                holder = port;
            }
            case 2 -> holder = holder == port ? NONE : holder;
            case 4 -> {
                if (!Objects.equals(keys.get(holder), otherKey)) {
                    return CONFLICT;
                }
                keys.entrySet().removeIf(other -> other.getKey() != port && other.getValue() == otherKey);
                holder = port;
            }
            case 6 -> {
                keys.compute(port, (_, _) -> otherKey == 0 ? null : otherKey);
                holder = holder == port && otherKey == 0 ? NONE : holder;
            }
            default -> {
                return Replies.check(Replies.INVALID_FIELD);
            }
        }
        return Replies.good(list.capacity());
    }
}

package org.scoutfs.fuse.transport;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.scoutfs.error.Errno;
import org.scoutfs.fuse.protocol.Wire.InHeader;
import org.scoutfs.fuse.protocol.Wire.OutHeader;
import org.scoutfs.ledger.Ledger;
import org.scoutfs.ledger.Records;

/**
 * Memory in the ledger for requests that come over the device. The kernel copies a request there, so a successor finds
 * what its predecessor had in flight, on every kernel and at no cost (spec/fuse/restarts.md#requests-in-flight). Safe
 * for all threads.
 *
 * <p>A slot is a record with the key 1, and the last request of its owner from {@link DeviceChannel#START} on.
 */
public final class RequestSlots {
    private static final int UNIQUE = DeviceChannel.START + InHeader.UNIQUE;

    /** Set in the number of an INTERRUPT, which is otherwise that of its request. */
    private static final long OF_INTERRUPT = 1;

    private final Records records;

    /** Slots with a request of the predecessor that has no answer, the oldest first. */
    private final Queue<MemorySegment> inherited = new ConcurrentLinkedQueue<>();

    /** Copies of requests that wait for offline contents, by their numbers. */
    private final Map<Long, MemorySegment> parked = new ConcurrentHashMap<>();

    public RequestSlots(Ledger ledger, int maxWriteBytes, FuseDevice device) {
        this.records = ledger.records(Ledger.Area.REQUESTS, DeviceChannel.requestBytes(maxWriteBytes));
        SortedMap<Long, MemorySegment> unanswered = new TreeMap<>();
        for (MemorySegment slot : records.takeInherited()) {
            long unique = slot.get(JAVA_LONG, UNIQUE);
            if (!isUnanswered(unique, device) || unanswered.putIfAbsent(unique, slot) != null) {
                records.free(slot);
            }
        }
        inherited.addAll(unanswered.values());
    }

    /**
     * Answers an INTERRUPT of the request with EAGAIN. The kernel says ENOENT unless it waits for the request's answer,
     * and sends a real INTERRUPT again if there was one ({@code fuse_dev_do_write}).
     */
    private static boolean isUnanswered(long unique, FuseDevice device) {
        if (unique == 0 || (unique & OF_INTERRUPT) != 0) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment reply = arena.allocate(OutHeader.SIZE, Long.BYTES);
            reply.set(JAVA_INT, OutHeader.LEN, OutHeader.SIZE);
            reply.set(JAVA_INT, OutHeader.ERROR, -Errno.EAGAIN.number());
            reply.set(JAVA_LONG, OutHeader.UNIQUE, unique | OF_INTERRUPT);
            long result = device.write(reply.address(), OutHeader.SIZE);
            return result >= 0 || result == -Errno.EINVAL.number();
        }
    }

    MemorySegment take() {
        MemorySegment slot = records.take();
        Records.store(slot, UNIQUE, 0);
        Records.publish(slot, 1);
        return slot;
    }

    void free(MemorySegment slot) {
        records.free(slot);
    }

    /** Moves the next request of the predecessor into a slot. @return its length in bytes, 0 if none is left */
    int takeInherited(MemorySegment slot) {
        MemorySegment found = inherited.poll();
        if (found == null) {
            return 0;
        }
        int length = found.get(JAVA_INT, DeviceChannel.START + InHeader.LEN);
        put(slot, found.asSlice(DeviceChannel.START, length).toArray(JAVA_BYTE));
        records.free(found);
        return length;
    }

    /** Its number comes last: a part of a request is none. */
    static void put(MemorySegment slot, byte[] request) {
        MemorySegment from = MemorySegment.ofArray(request);
        int behind = InHeader.UNIQUE + Long.BYTES;
        Records.store(slot, UNIQUE, 0);
        MemorySegment.copy(from, 0, slot, DeviceChannel.START, InHeader.UNIQUE);
        MemorySegment.copy(from, behind, slot, DeviceChannel.START + behind, request.length - behind);
        Records.store(slot, UNIQUE, from.get(ValueLayout.JAVA_LONG_UNALIGNED, InHeader.UNIQUE));
    }

    /** The current request is put aside, and its reader's slot will get another one. */
    public void park(Exchange x) {
        if (x.port().queue() < 0) {
            MemorySegment slot = take();
            put(slot, x.request().copy());
            parked.put(x.request().unique(), slot);
        }
    }

    /** A reader has this request in flight, perhaps again. */
    public void unpark(Exchange x) {
        MemorySegment slot = parked.isEmpty() ? null : parked.remove(x.request().unique());
        if (slot != null) {
            records.free(slot);
        }
    }
}

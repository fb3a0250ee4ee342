package org.scoutfs.tape.sim;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.List;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostRandom;
import org.scoutfs.tape.sim.SimulatedCartridge.Recorded;

/**
 * The mechanics of a simulated drive with a threaded cartridge: position, buffer and time. Written data is added to the
 * cartridge at once, and removed again if the buffer is lost.
 */
final class Transport {
    final SimulatedCartridge cartridge;
    int position;

    private final HostClock clock;
    private final Timing timing;

    /**
     * For each buffered block or filemark, the time when it will be on the tape. These are the last ones on the
     * cartridge.
     */
    private final ArrayDeque<Long> buffer = new ArrayDeque<>();

    /**
     * The old contents that the buffered writes replace. They are restored if nothing from the buffer reaches the tape.
     */
    private List<Recorded> overwritten = List.of();

    private long drainedNanos;
    private boolean streaming;
    private long streamStartBytes;
    private long transferredBytes;

    Transport(SimulatedCartridge cartridge, HostClock clock, Timing timing) {
        this.cartridge = cartridge;
        this.clock = clock;
        this.timing = timing;
        cartridge.loads++;
    }

    long bytes() {
        return cartridge.bytesBefore(position);
    }

    boolean isWriting() {
        return streaming;
    }

    boolean isPastEarlyWarning() {
        return bytes() > cartridge.warningBytes();
    }

    /** Writes a block; an empty block is a filemark. Returns when the buffer has room for it. */
    void write(MemorySegment block) {
        if (position < cartridge.size()) {
            overwritten = cartridge.cutAt(position);
        }
        long from = bytes();
        cartridge.append(block);
        position++;
        transferredBytes += block.byteSize();
        long now = clock.nanoTime();
        long stretchNanos = Timing.nanos(block.byteSize() / timing.slowestBytesPerSecond());
        if (!streaming || now - drainedNanos > stretchNanos) {
            drainedNanos = now + Timing.nanos(timing.turnSeconds());
            streaming = true;
            streamStartBytes = from;
        }
        drainedNanos = Math.max(now, drainedNanos) + timing.streamNanos(from, bytes(), cartridge.capacityBytes);
        buffer.add(drainedNanos);
        if (bytes() - streamStartBytes > timing.bufferBytes()) {
            Replies.passTime(clock, drainedNanos - now - Timing.nanos(timing.bufferBytes() / timing.bytesPerSecond()));
        }
        dropWritten();
    }

    void flush() {
        if (streaming) {
            Replies.passTime(clock, Math.max(0, drainedNanos - clock.nanoTime()) + Timing.nanos(timing.flushSeconds()));
        }
        buffer.clear();
        cartridge.flushed = cartridge.size();
        overwritten = List.of();
        streaming = false;
    }

    /**
     * Loses the buffer: a random part of it reaches the tape, and the rest is dropped. Returns whether the tape was
     * being written.
     */
    boolean loseBuffer(HostRandom random) {
        dropWritten();
        int lost = random.nextInt(buffer.size() + 1);
        cartridge.cutAt(cartridge.size() - lost);
        boolean untouched = lost == buffer.size() && !overwritten.isEmpty();
        position -= lost;
        if (untouched) {
            cartridge.objects.addAll(overwritten);
        }
        boolean writing = streaming && !untouched;
        streaming = false;
        flush();
        return writing;
    }

    /** Moves past the next block or filemark at reading speed. */
    void readPast() {
        long from = bytes();
        position++;
        transferredBytes += bytes() - from;
        Replies.passTime(clock, timing.streamNanos(from, bytes(), cartridge.capacityBytes));
    }

    void seek(int to) {
        flush();
        Replies.passTime(clock, timing.seekNanos(bytes(), cartridge.bytesBefore(to), cartridge.capacityBytes));
        position = to;
    }

    void unthread() {
        seek(0);
        Replies.passTime(clock, timing.unloadNanos(transferredBytes));
    }

    /**
     * Removes what has reached the tape from the buffer. With {@link Timing#NONE} nothing leaves the buffer before a
     * flush, which is the worst case for a writer.
     */
    private void dropWritten() {
        while (timing.turnSeconds() > 0 && !buffer.isEmpty() && buffer.getFirst() <= clock.nanoTime()) {
            buffer.removeFirst();
            overwritten = List.of();
        }
    }
}

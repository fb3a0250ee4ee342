package org.scoutfs.tape.sim;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.List;
import org.scoutfs.host.HostClock;
import org.scoutfs.host.HostRandom;
import org.scoutfs.tape.sim.SimulatedCartridge.Recorded;

/**
 * The mechanics of a drive with a threaded cartridge: position, buffer and time. What is written is on the cartridge at
 * once, and taken off again if the buffer is lost.
 */
final class Transport {
    final SimulatedCartridge cartridge;
    int position;

    private final HostClock clock;
    private final Timing timing;

    /** For each buffered object, when it will be on the tape. They are the last ones of the cartridge. */
    private final ArrayDeque<Long> buffer = new ArrayDeque<>();

    /** Stays if nothing of the buffer gets to the tape. */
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

    /** An empty block is a filemark. Returns when the buffer has room for it. */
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
            Replies.pass(clock, drainedNanos - now - Timing.nanos(timing.bufferBytes() / timing.bytesPerSecond()));
        }
        dropWritten();
    }

    void flush() {
        if (streaming) {
            Replies.pass(clock, Math.max(0, drainedNanos - clock.nanoTime()) + Timing.nanos(timing.flushSeconds()));
        }
        buffer.clear();
        cartridge.flushed = cartridge.size();
        overwritten = List.of();
        streaming = false;
    }

    /** Some of the buffer gets to the tape, and the rest is lost. Returns whether the tape was being written. */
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

    /** Passes the next object at the speed of reading. */
    void readOn() {
        long from = bytes();
        position++;
        transferredBytes += bytes() - from;
        Replies.pass(clock, timing.streamNanos(from, bytes(), cartridge.capacityBytes));
    }

    void seek(int to) {
        flush();
        Replies.pass(clock, timing.seekNanos(bytes(), cartridge.bytesBefore(to), cartridge.capacityBytes));
        position = to;
    }

    void unthread() {
        seek(0);
        Replies.pass(clock, timing.unloadNanos(transferredBytes));
    }

    /** With {@link Timing#NONE} nothing leaves the buffer before a flush, which is the worst case for a writer. */
    private void dropWritten() {
        while (timing.turnSeconds() > 0 && !buffer.isEmpty() && buffer.getFirst() <= clock.nanoTime()) {
            buffer.removeFirst();
            overwritten = List.of();
        }
    }
}

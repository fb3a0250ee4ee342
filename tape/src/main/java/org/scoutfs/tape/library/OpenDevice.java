package org.scoutfs.tape.library;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.device.Reservation;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.scsi.Sense;

/** A device that any thread may close at any time, and that notes the unit attentions which pass by. */
final class OpenDevice implements ScsiDevice {
    private final ScsiDevice device;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean disturbed = new AtomicBoolean(true);

    /** One for being open, and one for the command in flight. */
    private final AtomicInteger uses = new AtomicInteger(1);

    private final HostClock clock;
    private volatile boolean reserved;

    OpenDevice(ScsiDevice device, HostClock clock) {
        this.device = device;
        this.clock = clock;
    }

    /** Reserves a drive until this is closed. */
    void reserve(boolean takesOver) throws IOException {
        Reservation reservation = new Reservation(this, clock);
        reserved = takesOver ? reservation.takeOver() : reservation.take();
    }

    /** Whether it was opened or reset, or its cartridges may have changed, since the last call. */
    boolean takeDisturbed() {
        return disturbed.getAndSet(false);
    }

    boolean isClosed() {
        return closed.get();
    }

    @Override
    public String name() {
        return device.name();
    }

    @Override
    public int maxTransferBytes() {
        return device.maxTransferBytes();
    }

    @Override
    public Result execute(byte[] cdb, Direction direction, MemorySegment data, Duration timeout) throws IOException {
        if (isClosed() || uses.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            throw new IOException("it is closed");
        }
        try {
            Result result = device.execute(cdb, direction, data, timeout);
            if (result.status() == Result.CHECK_CONDITION
                    && Sense.parse(result.sense()).filter(OpenDevice::disturbs).isPresent()) {
                disturbed.set(true);
            }
            return result;
        } finally {
            release();
        }
    }

    /** Does not wait: a command in flight closes the device when it ends. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            release();
        }
    }

    /** All but changed parameters and TapeAlert. */
    private static boolean disturbs(Sense sense) {
        return sense.key() == Sense.Key.UNIT_ATTENTION && sense.asc() != 0x2a && sense.asc() != 0x5d;
    }

    private void release() {
        if (uses.decrementAndGet() == 0) {
            try (device) {
                if (reserved) {
                    new Reservation(device, clock).release();
                }
            } catch (IOException _) {
                // Closing writes nothing, so nothing is lost.
            }
        }
    }
}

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

/** A device that any thread may close at any time. It also remembers whether any command has met a unit attention. */
final class OpenDevice implements ScsiDevice {
    private final ScsiDevice device;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean disturbed = new AtomicBoolean(true);

    /** The reference count: one while the device is open, and one for the command in flight. */
    private final AtomicInteger uses = new AtomicInteger(1);

    private final HostClock clock;
    private volatile boolean reserved;

    OpenDevice(ScsiDevice device, HostClock clock) {
        this.device = device;
        this.clock = clock;
    }

    /** Reserves the drive until this device is closed. */
    void reserve(boolean takesOver) throws IOException {
        Reservation reservation = new Reservation(this, clock);
        reserved = takesOver ? reservation.takeOver() : reservation.take();
    }

    /** Returns whether the device was opened or reset, or its cartridges may have changed, since the last call. */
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
            throw new IOException("the device is closed");
        }
        try {
            Result result = device.execute(cdb, direction, data, timeout);
            if (result.status() == Result.CHECK_CONDITION
                    && Sense.parse(result.sense()).filter(OpenDevice::disturbs).isPresent()) {
                disturbed.set(true);
            }
            return result;
        } finally {
            dropReference();
        }
    }

    /** Closes the device without waiting. If a command is in flight, the device is closed when that command ends. */
    @Override
    public void close() {
        if (!closed.getAndSet(true)) {
            dropReference();
        }
    }

    /**
     * Returns whether sense data reports a possible reset or change of cartridge: any unit attention except changed
     * parameters and TapeAlert.
     */
    private static boolean disturbs(Sense sense) {
        return sense.key() == Sense.Key.UNIT_ATTENTION && sense.asc() != 0x2a && sense.asc() != 0x5d;
    }

    private void dropReference() {
        if (uses.decrementAndGet() == 0) {
            try (device) {
                if (reserved) {
                    new Reservation(device, clock).end();
                }
            } catch (IOException _) {
                // A failure to close is ignored: closing writes nothing, so nothing is lost.
            }
        }
    }
}

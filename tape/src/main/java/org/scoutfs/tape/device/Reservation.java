package org.scoutfs.tape.device;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.device.TapeException.Kind;
import org.scoutfs.tape.scsi.ScsiDevice;
import org.scoutfs.tape.scsi.ScsiDevice.Direction;

/**
 * The exclusive persistent reservation of a drive, which keeps all other hosts and ports from moving its tape. It
 * belongs to the path through which it was taken, and outlives the process. A drive that does not support reservations
 * is used without one.
 *
 * <p>These commands consume the drive's report of a reset, so the tape position is unknown afterwards.
 */
public final class Reservation {
    /**
     * The reservation key: "ScoutFS" in ASCII. All ScoutFS hosts use it, so one can take over from another, but not
     * from other software.
     */
    private static final long KEY = 0x53636f7574465300L;

    private static final int RESERVE = 1;
    private static final int RELEASE = 2;
    private static final int PREEMPT = 4;
    private static final int REGISTER = 6;
    private static final int EXCLUSIVE_ACCESS = 3;
    private static final int LIST_BYTES = 24;

    private final Unit unit;

    public Reservation(ScsiDevice drive, HostClock clock) {
        this.unit = new Unit(drive, clock, _ -> {});
    }

    /**
     * Takes the reservation, or confirms that this path has it. Returns false if the drive does not support
     * reservations.
     *
     * @throws TapeException with {@link Kind#RESERVED} if another path has the reservation
     */
    public boolean take() throws IOException {
        return take(false);
    }

    /** Takes the reservation like {@link #take}, even from another ScoutFS host, whose next command then fails. */
    public boolean takeOver() throws IOException {
        return take(true);
    }

    private boolean take(boolean preempts) throws IOException {
        try {
            send(REGISTER, 0, KEY);
            try {
                send(RESERVE, KEY, 0);
            } catch (TapeException e) {
                if (!preempts || e.kind() != Kind.RESERVED) {
                    throw e;
                }
                send(PREEMPT, KEY, KEY);
            }
            return true;
        } catch (TapeException e) {
            if (e.sense().isEmpty() || e.kind() == Kind.POSITION_LOST) {
                throw e;
            }
            return false;
        }
    }

    /** Ends the reservation. If that fails, the reservation stays with this path, where the next process finds it. */
    public void end() {
        try {
            send(RELEASE, KEY, 0);
            send(REGISTER, 0, 0);
        } catch (IOException _) {
            // Another host can still take the reservation over.
        }
    }

    private void send(int action, long key, long otherKey) throws IOException {
        Command.Cdb cdb = Command.PERSISTENT_RESERVE_OUT
                .cdb()
                .with(1, 1, action)
                .with(2, 1, action == REGISTER ? 0 : EXCLUSIVE_ACCESS)
                .with(5, 4, LIST_BYTES);
        byte[] list =
                ByteBuffer.allocate(LIST_BYTES).putLong(key).putLong(otherKey).array();
        for (int attentions = 0; ; attentions++) {
            try {
                unit.run(cdb, Direction.TO_DEVICE, MemorySegment.ofArray(list));
                return;
            } catch (TapeException e) {
                if (!Unit.isAttention(e) || attentions == Unit.MAX_ATTENTIONS) {
                    throw e;
                }
            }
        }
    }
}

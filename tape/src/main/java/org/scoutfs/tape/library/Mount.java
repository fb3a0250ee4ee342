package org.scoutfs.tape.library;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.Reaction;
import org.scoutfs.tape.device.TapeException;

/**
 * A cartridge in a drive, for the exclusive use of the holder until it closes this mount. At first the tape position is
 * unknown.
 */
public final class Mount implements AutoCloseable {
    /**
     * The waiting time that is reported for a drained drive. It exceeds any limit, and adding to it does not overflow.
     */
    static final long DRAINED_NANOS = Long.MAX_VALUE / 2;

    private final Bays bays;
    private final Health health;
    private final Loader loader;
    private final Bay bay;
    private final Drive drive;
    private final String barcode;
    private final boolean inserted;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable TapeException hardwareFailure;
    private volatile boolean reopens;
    private volatile boolean hasFailed;
    private volatile boolean hasRead;
    private volatile boolean doubted;
    private volatile boolean damaged;

    Mount(Bays bays, Loader loader, Request.Claim claim) throws IOException {
        this.bays = bays;
        this.health = new Health(bays);
        this.loader = loader;
        this.bay = claim.bay();
        this.drive = bay.drive();
        this.inserted = claim.barcode().isEmpty();
        this.barcode = inserted ? bay.barcode : claim.barcode();
    }

    /** Returns the drive. The holder must not close it. */
    public Drive drive() {
        return drive;
    }

    /**
     * Returns the barcode of the cartridge. After {@link Library#mountInserted}, it is empty for a cartridge without a
     * label.
     */
    public String barcode() {
        return barcode;
    }

    /**
     * Returns the longest time that another request has been waiting for this mount to end: 0 if none is waiting, and
     * more than a century if the drive is being drained.
     */
    public long othersWaitNanos() {
        return bays.othersWaitNanos(bay);
    }

    /** Whether another mount waits for this cartridge. */
    public boolean isWanted() {
        return bays.isWanted(barcode);
    }

    /**
     * Reports a failure that the holder has met. It counts only if it is a {@link TapeException}, or was caused by one.
     */
    public void failed(IOException why) {
        for (Throwable cause = why; cause != null && !closed.get(); cause = cause.getCause()) {
            if (cause instanceof TapeException e) {
                health.failed(bay, barcode, e);
                hasFailed = true;
                doubted |= e.kind() == TapeException.Kind.MEDIUM_ERROR;
                if (e.reaction() == Reaction.DRIVE) {
                    hardwareFailure = e;
                }
                if (Health.needsReopening(e)) {
                    reopens = true;
                }
                return;
            }
        }
    }

    /** Notes that the holder has read something from the tape, which proves that the drive can read. */
    public void noteRead() {
        hasRead = true;
        bay.unreadable = "";
    }

    /**
     * Reports an unreadable spot of the tape, and returns whether the cartridge is to blame. If not, the holder should
     * close this mount; the next mount of the cartridge then uses another drive.
     */
    public boolean confirmsDamage() {
        damaged = damaged || health.settlesDamage(bay, barcode, hasRead);
        doubted = true;
        if (!hasRead && bay.unreadable.isEmpty()) {
            bay.unreadable = barcode;
        }
        return damaged;
    }

    /** Ends the mount, and reads the drive's TapeAlert flags. The cartridge stays loaded. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        TapeException failure = hardwareFailure;
        try {
            if (reopens) {
                bay.device().close();
            }
            if (health.isReachable(bay)) {
                health.readAlerts(bay);
            }
            loader.unmounted(bay, inserted);
            if (failure != null) {
                health.countStrike(bay, failure);
            }
            if (doubted && !damaged) {
                health.doubt(bay, barcode);
            } else if (damaged || !hasFailed) {
                health.clearDoubts(bay, barcode, !damaged);
            }
        } finally {
            bays.change(() -> {
                if (failure == null && !doubted) {
                    bay.strikes = 0;
                }
                bay.idleSinceNanos = bays.clock.nanoTime();
                bays.free(bay);
            });
        }
    }
}

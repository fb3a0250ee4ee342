package org.scoutfs.tape.library;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.device.Drive;
import org.scoutfs.tape.device.Reaction;
import org.scoutfs.tape.device.TapeException;

/** A cartridge in a drive that is the holder's alone until it closes this. The position of the tape is unknown. */
public final class Mount implements AutoCloseable {
    /** Longer than any limit, and safe to add to. */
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

    /** The holder does not close it. */
    public Drive drive() {
        return drive;
    }

    /** After {@link Library#mountInserted}, empty for a cartridge without a label. */
    public String barcode() {
        return barcode;
    }

    /**
     * How long the longest waiter that this mount is in the way of has waited: 0 if there is none, and more than a
     * century if the drive is being drained.
     */
    public long othersWaitNanos() {
        return bays.othersWaitNanos(bay);
    }

    /** Whether another mount waits for this cartridge. */
    public boolean isWanted() {
        return bays.isWanted(barcode);
    }

    /** The holder has met this failure. It counts if it is a {@link TapeException}, or was caused by one. */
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

    /** The holder has read something from the tape, so the drive can read. */
    public void noteRead() {
        hasRead = true;
        bay.unreadable = "";
    }

    /**
     * The holder cannot read a spot of the tape. Returns whether the cartridge is to blame. If not, the holder ends
     * this mount, and the next one of this cartridge takes another drive.
     */
    public boolean confirmsDamage() {
        damaged = damaged || health.settlesDamage(bay, barcode, hasRead);
        doubted = true;
        if (!hasRead && bay.unreadable.isEmpty()) {
            bay.unreadable = barcode;
        }
        return damaged;
    }

    /** Reads TapeAlert. The cartridge stays loaded. */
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
                health.strike(bay, failure);
            }
            if (doubted && !damaged) {
                health.doubt(bay, barcode);
            } else if (damaged || !hasFailed) {
                health.settle(bay, barcode, !damaged);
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

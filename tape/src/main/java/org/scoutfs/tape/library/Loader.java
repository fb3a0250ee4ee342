package org.scoutfs.tape.library;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.scoutfs.tape.device.TapeException;

/**
 * Who changes cartridges. It records in {@link Bays} what it finds. A bay is its caller's claim.
 *
 * <p>A {@link TapeException} is about that drive or cartridge; other failures are the whole library's.
 */
sealed interface Loader permits Robot, Operator {
    BooleanSupplier NEVER = () -> false;

    /** Opens devices, and asks whether anything has changed. */
    void refresh(BooleanSupplier cancel) throws IOException;

    /** One attempt to have the cartridge ready in the drive. False if another one is there. */
    boolean load(Bay bay, String barcode, BooleanSupplier cancel) throws IOException;

    /** One attempt. */
    void empty(Bay bay, BooleanSupplier cancel) throws IOException;

    /** Under the lock: whether to empty a drive that has been idle for so long. */
    boolean isIdleTooLong(Bay bay, long idleNanos);

    /** A mount ends, which may have written a label. */
    void unmounted(Bay bay, boolean labelled);

    /** Takes cartridges in from the mail slots, and returns their barcodes. */
    List<String> takeIn(boolean onlyWanted) throws IOException;

    /** For a cartridge that was in no drive. False if it is in one again. */
    boolean export(String barcode, BooleanSupplier cancel) throws IOException;
}

package org.scoutfs.tape.library;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.scoutfs.tape.device.TapeException;

/**
 * Changes the cartridges in drives: a robot or an operator. A loader records what it finds in {@link Bays}. The caller
 * must have claimed any bay that it passes.
 *
 * <p>A {@link TapeException} concerns one drive or cartridge; other failures concern the whole library.
 */
sealed interface Loader permits Robot, Operator {
    BooleanSupplier NEVER = () -> false;

    /** Opens the devices if necessary, and checks whether anything in the library has changed. */
    void refresh(BooleanSupplier cancel) throws IOException;

    /**
     * Makes one attempt to get a cartridge ready in a drive. Returns false if a different cartridge is in the drive.
     */
    boolean load(Bay bay, String barcode, BooleanSupplier cancel) throws IOException;

    /** Makes one attempt to take the cartridge out of a drive. */
    void empty(Bay bay, BooleanSupplier cancel) throws IOException;

    /** Returns whether to empty a drive that has been idle for the given time. Called under the lock. */
    boolean isIdleTooLong(Bay bay, long idleNanos);

    /**
     * Called when a mount ends.
     *
     * @param labelled whether the mount may have written a label
     */
    void unmounted(Bay bay, boolean labelled);

    /** Imports cartridges from the mail slots, and returns their barcodes. */
    List<String> importFromMailSlots(boolean onlyWanted) throws IOException;

    /** Exports a cartridge that the caller found in no drive. Returns false if it has been loaded into one again. */
    boolean export(String barcode, BooleanSupplier cancel) throws IOException;
}

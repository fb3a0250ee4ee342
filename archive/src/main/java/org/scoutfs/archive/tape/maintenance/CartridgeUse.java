package org.scoutfs.archive.tape.maintenance;

import java.io.IOException;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord.State;
import org.scoutfs.archive.tape.jobs.BadArgumentException;
import org.scoutfs.archive.tape.jobs.Barcodes;
import org.scoutfs.archive.tape.jobs.JobContext;
import org.scoutfs.archive.tape.layout.TapeStores;

/**
 * The jobs of {@code scoutfs tape open}, {@code close} and {@code disable}. Their arguments are barcodes. They move no
 * cartridge.
 */
public final class CartridgeUse {
    public static final String OPEN = "open";
    public static final String CLOSE = "close";
    public static final String DISABLE = "disable";

    private CartridgeUse() {}

    public static void open(JobContext job) throws IOException {
        set(job, OPEN, State.OPEN);
    }

    public static void close(JobContext job) throws IOException {
        set(job, CLOSE, State.FULL);
    }

    public static void disable(JobContext job) throws IOException {
        set(job, DISABLE, State.DISABLED);
    }

    private static void set(JobContext job, String what, State wanted) throws IOException {
        Cartridges.forEach(job, 1, Barcodes.resolve(job, job.arguments()), what, barcode -> {
            CartridgeRecord before = Cartridges.record(job, barcode);
            if (before.state().compareTo(State.DISABLED) > 0) {
                throw new BadArgumentException(
                        before.state() == State.LOST
                                ? "it was given up as lost; if it is back, run 'scoutfs tape lose --undo'"
                                : "it was not read since the warm place was lost: run 'scoutfs tape rebuild' first");
            }
            TapeStores.data(job.store()).cartridges().change(before.label(), record -> withUse(record, wanted));
            job.libraries().writers(job.store()).resetFailures(barcode);
            job.library().retryStuck();
            switch (Cartridges.record(job, barcode).state()) {
                case OPEN -> job.print(barcode + " is open: it is written until it is full");
                case FULL -> job.print(barcode + " is closed: it can be read, and is no longer written");
                case DISABLED ->
                    job.print(barcode + " is disabled: it is not loaded until 'scoutfs tape open' or 'close'");
                default -> {
                    String suspect = barcode
                            + " is read, but has had errors: it is suspect until 'scoutfs tape verify' has read it";
                    if (wanted == State.OPEN) {
                        job.problem(suspect);
                    } else {
                        job.print(suspect);
                    }
                }
            }
        });
    }

    /** Returns the record after one of these commands. None of them turns a suspect cartridge into a trusted one. */
    private static CartridgeRecord withUse(CartridgeRecord record, State wanted) {
        if (wanted == State.DISABLED) {
            return (record.state() == State.SUSPECT && record.errors() == 0 ? record.failed("it was suspect") : record)
                    .worsenedTo(wanted);
        }
        return record.state() == State.DISABLED
                ? record.withState(record.errors() > 0 ? State.SUSPECT : wanted)
                : record.state().isTrusted() ? record.withState(wanted) : record;
    }
}

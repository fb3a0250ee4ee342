package org.scoutfs.archive.tape;

import java.io.IOException;
import org.scoutfs.archive.tape.CartridgeRecord.State;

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

            TapeStores.data(job.store()).cartridges().change(before.label(), record -> withUse(record, wanted));
            job.libraries().writers(job.store()).resetFailures(barcode);
            job.library().retryStuck();
            CartridgeRecord now = Cartridges.record(job, barcode);
            if (wanted == State.DISABLED) {
                job.print(barcode + " is disabled: it is not loaded until 'scoutfs tape set --state open' or 'closed'");
            } else if (now.is(State.OPEN)) {
                job.print(barcode + " is open: it is written until it is full");
            } else if (now.state() == State.FULL) {
                job.print(barcode + " is closed: it can be read, and is no longer written");
            } else if (wanted == State.FULL) {
                job.print(barcode + " is closed, and " + now.obstacles());
            } else {
                throw now.state() == State.SUSPECT
                        ? new IOException(now.obstacles())
                        : new BadArgumentException(now.obstacles());
            }
        });
    }

    /** Returns the record after one of these commands. None of them changes whether it is suspect, unseen or lost. */
    private static CartridgeRecord withUse(CartridgeRecord record, State wanted) {
        CartridgeRecord enabled = record.without(State.DISABLED);
        if (wanted != State.OPEN) {
            return enabled.with(wanted);
        }
        return enabled.state().isTrusted() ? enabled.without(State.FULL) : enabled;
    }
}

package org.scoutfs.archive.tape;

import java.io.IOException;
import org.scoutfs.archive.tape.CartridgeRecord.State;

/** The jobs of {@code scoutfs tape set --state}. Their arguments are barcodes. They move no cartridge. */
public final class CartridgeUse {
    public static final String OPEN = "open";
    public static final String CLOSE = "close";
    public static final String DISABLE = "disable";
    public static final String LOSE = "lose";
    public static final String FIND = "undo-lose";

    private CartridgeUse() {}

    /** Returns the job of one of these kinds. */
    static TapeJob of(String kind) {
        String what = kind.equals(LOSE) ? "give up" : kind.equals(FIND) ? "take back" : kind;
        return job -> job.forEach(1, Barcodes.resolve(job, job.arguments()), what, barcode -> set(job, kind, barcode));
    }

    private static void set(JobContext job, String kind, String barcode) throws IOException {
        CartridgeRecord before = job.record(barcode);
        job.data().cartridges().change(before.label(), record -> changed(record, kind));
        CartridgeRecord now = job.record(barcode);
        if (!kind.equals(LOSE) && !kind.equals(FIND)) {
            job.libraries().writers(job.store()).resetFailures(barcode);
            job.library().retryStuck();
        }
        if (kind.equals(OPEN) && !now.is(State.OPEN)) {
            throw now.state() == State.SUSPECT
                    ? new IOException(now.obstacles())
                    : new BadArgumentException(now.obstacles());
        }
        job.line(barcode
                + switch (kind) {
                    case OPEN -> " is open: it is written until it is full";
                    case CLOSE ->
                        now.state() == State.FULL
                                ? " is closed: it can be read, and is no longer written"
                                : " is closed, and " + now.obstacles();
                    case DISABLE -> " is disabled: it is not loaded until 'scoutfs tape set --state open' or 'closed'";
                    case LOSE ->
                        " is lost; " + TapeStores.command("repack", job.store().location(), barcode)
                                + (now.is(State.UNSEEN)
                                        ? " names the files that need the cartridge. It cannot copy them, because the"
                                                + " cartridge was never read. If the cartridge turns up, run 'scoutfs"
                                                + " tape set --state found'"
                                        : " recreates its copies from the volume and the other stores");
                    default -> !before.is(State.LOST) ? " is not lost" : " is no longer lost, but " + now.obstacles();
                });
    }

    /**
     * None of these ends a suspicion, or makes a cartridge seen. One that was lost is suspect, since anything may have
     * happened to it.
     */
    private static CartridgeRecord changed(CartridgeRecord record, String kind) {
        CartridgeRecord enabled = record.without(State.DISABLED);
        return switch (kind) {
            case OPEN -> enabled.state().isTrusted() ? enabled.without(State.FULL) : enabled;
            case CLOSE -> enabled.with(State.FULL);
            case DISABLE -> record.with(State.DISABLED);
            case LOSE -> record.with(State.LOST);
            default -> record.found();
        };
    }
}

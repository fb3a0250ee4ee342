package org.scoutfs.archive.tape;

import java.io.IOException;
import org.scoutfs.archive.tape.CartridgeRecord.State;

/** The job of {@code scoutfs tape lose}. Its arguments are barcodes. It moves no cartridge. */
public final class Losses {
    public static final String LOSE = "lose";
    public static final String UNDO = "undo-lose";

    private Losses() {}

    /** Declares cartridges lost. From now on the copies on them count as damaged. */
    public static void lose(JobContext job) throws IOException {
        Cartridges.forEach(job, 1, Barcodes.resolve(job, job.arguments()), "give up", barcode -> lose(job, barcode));
    }

    public static void undo(JobContext job) throws IOException {
        Cartridges.forEach(job, 1, Barcodes.resolve(job, job.arguments()), "take back", barcode -> undo(job, barcode));
    }

    private static void lose(JobContext job, String barcode) throws IOException {
        CartridgeRecord before = Cartridges.record(job, barcode);
        TapeStores.data(job.store()).cartridges().change(before.label(), record -> record.with(State.LOST));
        job.print(barcode + " is lost; "
                + TapeStores.command("repack", job.store().location(), barcode)
                + (before.is(State.UNSEEN)
                        ? " names the files that need the cartridge. It cannot copy them, because the cartridge was"
                                + " never read. If the cartridge turns up, run 'scoutfs tape set --state found'"
                        : " recreates its copies from the volume and the other stores"));
    }

    /**
     * Takes back the loss of a cartridge. It becomes suspect, because nobody knows what has happened to it meanwhile.
     */
    private static void undo(JobContext job, String barcode) throws IOException {
        CartridgeRecord before = Cartridges.record(job, barcode);
        TapeStores.data(job.store()).cartridges().change(before.label(), CartridgeRecord::found);
        if (!before.is(State.LOST)) {
            job.print(barcode + " is not lost");
        } else if (before.is(State.DISABLED)) {
            job.print(barcode + " is no longer lost, but " + before.found().obstacles());
        } else {
            job.print(barcode
                    + " can be read again, and is suspect until 'scoutfs archive verify --cartridge' has read it");
        }
    }
}

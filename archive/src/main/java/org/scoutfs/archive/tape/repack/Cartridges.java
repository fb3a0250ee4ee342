package org.scoutfs.archive.tape.repack;

import java.io.IOException;
import java.util.List;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.drives.CartridgeTurns;
import org.scoutfs.archive.tape.jobs.BadArgumentException;
import org.scoutfs.archive.tape.jobs.Barcodes;
import org.scoutfs.archive.tape.jobs.JobContext;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.tape.cartridge.Label;

/** How the jobs of this package get at the cartridges of their store. */
final class Cartridges {
    private Cartridges() {}

    /** The work on one cartridge. */
    @FunctionalInterface
    interface Step {
        void run(String barcode) throws IOException;
    }

    /** One that fails is a problem of the job, and does not keep the others from their turns. */
    static void forEach(JobContext job, List<String> barcodes, String what, Step step) throws IOException {
        for (String barcode : barcodes) {
            job.requireGoingOn();
            job.progress(barcode + ": beginning to " + what);
            try {
                Barcodes.requireKnown(job, barcode);
                step.run(barcode);
            } catch (IOException e) {
                job.requireGoingOn();
                job.store().checkPresent();
                job.problem("cannot " + what + " " + barcode, e);
            }
        }
    }

    static CartridgeRecord record(JobContext job, String barcode) throws IOException {
        CartridgeRecord record = TapeStores.data(job.store()).cartridges().get(barcode);
        if (record == null) {
            throw new BadArgumentException("the store has no sound record of the cartridge " + barcode
                    + "; if it is one of its own, 'scoutfs tape verify' makes that anew");
        }
        return record;
    }

    /** As it is now. */
    static CartridgeRecord record(JobContext job, Label label) throws IOException {
        CartridgeRecord record = TapeStores.data(job.store()).cartridges().get(label.barcode());
        if (record == null || !record.label().equals(label)) {
            throw new IOException("the cartridge " + label.barcode() + " was labelled anew or retired meanwhile");
        }
        return record;
    }

    static CartridgeTurns turns(JobContext job, Label label) throws IOException {
        return new CartridgeTurns(job.store(), job.library(), label, job.host().clock(), job::isStopped);
    }
}

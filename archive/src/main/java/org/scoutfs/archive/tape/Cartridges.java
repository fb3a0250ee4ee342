package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.scoutfs.error.Counted;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.TarLocation;
import org.scoutfs.tape.library.Mount;

/** Helpers that the jobs of this package use to reach the cartridges of their store. */
final class Cartridges {
    private Cartridges() {}

    /**
     * Runs a step for each cartridge. A failure is reported as a problem of the job, and the other cartridges are still
     * processed.
     */
    static void forEach(JobContext job, int together, List<String> barcodes, String what, DriveWork.Step step)
            throws IOException {
        DriveWork.forEach(job.host(), together, barcodes, barcode -> {
            job.throwIfStopped();
            job.progress(barcode + ": beginning to " + what);
            try {
                Barcodes.requireKnown(job, barcode);
                step.run(barcode);
            } catch (IOException e) {
                job.throwIfStopped();
                job.store().checkPresent();
                job.problem("cannot " + what + " " + barcode, e);
            }
        });
    }

    static CartridgeRecord record(JobContext job, String barcode) throws IOException {
        CartridgeRecord record = TapeStores.data(job.store()).cartridges().get(barcode);
        if (record == null && TapeStores.data(job.store()).cartridges().wasRetired(barcode)) {
            throw new BadArgumentException("it was retired; put it into the library, and "
                    + TapeStores.verifyCommand(job.store(), barcode) + " takes it back");
        }
        if (record == null) {
            throw new BadArgumentException("the store has no sound record of the cartridge " + barcode
                    + "; if the cartridge belongs to this store, 'scoutfs archive verify --cartridge'"
                    + " recreates the record");
        }
        return record;
    }

    /** Returns the current record of a label, and throws if the cartridge was relabelled or retired. */
    static CartridgeRecord record(JobContext job, Label label) throws IOException {
        CartridgeRecord record = TapeStores.data(job.store()).cartridges().get(label.barcode());
        if (record == null || !record.label().equals(label)) {
            throw new IOException("the cartridge " + label.barcode() + " was relabelled or retired meanwhile");
        }
        return record;
    }

    /**
     * Checks whether a cartridge has a later label than its record, which means that the warm place has gone back in
     * time. If so, records that label and its tar files.
     *
     * @param evenIfEmpty whether to accept an empty cartridge too, although a killed repack may have relabelled it
     * @return whether the record was replaced
     */
    static boolean adoptLaterLabel(JobContext job, CartridgeTurns known, boolean evenIfEmpty) throws IOException {
        Label old = known.label();
        Mount mount = known.mount();
        Cartridge found;
        try {
            found = Cartridge.open(mount.drive(), old.store());
            if (!Relabelling.isSuccessor(found.label(), old) || !evenIfEmpty && found.isEmpty()) {
                return false;
            }
        } catch (IOException e) {
            if (!CartridgeReader.isDamage(e)) {
                mount.failed(e);
                throw e;
            }
            // The scan will get this error again, and decide whether the drive or the cartridge is at fault.
            return false;
        }
        known.close();
        try (CartridgeTurns turns = turns(job, found.label())) {
            CartridgeRecord read = UnseenCartridge.scan(TapeStores.data(job.store()), turns, true, job::progress);
            job.print(old.barcode() + ": it was labelled anew, and its "
                    + Counted.of(read.last().fileNumber(), "archive is", "archives are")
                    + " now recorded. The warm place has gone back in time: run 'scoutfs tape rebuild --all'");
        }
        return true;
    }

    static CartridgeScan scan(JobContext job, CartridgeTurns turns, TarLocation after, Consumer<String> report) {
        return new CartridgeScan(turns, after, report, job::progress);
    }

    static CartridgeTurns turns(JobContext job, Label label) throws IOException {
        return new CartridgeTurns(
                TapeStores.data(job.store()), job.library(), label, job.host().clock(), job::isStopped);
    }
}

package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import org.scoutfs.archive.tape.CartridgeRecord.State;
import org.scoutfs.error.Counted;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.library.Mount;

/**
 * Records the tar files of a cartridge that a store does not know. The cartridge stays {@link State#UNSEEN} until the
 * end of its data is reached, so nothing writes to it or erases it, and the next scan resumes after the last recorded
 * tar file.
 */
public final class UnseenCartridge {
    /** Follows the barcode in the line about a retired cartridge that is read again. */
    public static final String TAKEN_BACK =
            " was retired, and is taken back; it is not written until 'scoutfs tape set --state open'";

    private UnseenCartridge() {}

    /**
     * Scans a cartridge and returns its record. A record for another labelling is replaced. On a known cartridge, only
     * what follows the recorded tar files is read.
     *
     * @param closed whether to close the cartridge for writing, unless it is empty
     */
    public static CartridgeRecord scan(TapeData data, CartridgeTurns turns, boolean closed, Consumer<String> progress)
            throws IOException {
        Label label = turns.label();
        new CartridgeScan(turns, data.lastIndexed(recordOf(data, label)), _ -> {}, progress).run();
        data.cartridges().change(label, read -> read.seen(closed));
        return Objects.requireNonNull(data.cartridges().get(label.barcode()));
    }

    /**
     * Returns the record for a label that was read from a cartridge. If the store has none for that label, it gets an
     * unseen one.
     */
    public static CartridgeRecord recordOf(TapeData data, Label label) throws IOException {
        CartridgeRecord before = data.cartridges().get(label.barcode());
        if (before != null
                && !before.is(State.UNSEEN)
                && label.labelled().seconds() < before.label().labelled().seconds()
                && !label.equals(before.label())) {
            throw new IOException("it is an earlier cartridge than the one that the store has with this barcode;"
                    + " take it out of the library");
        }
        if (before == null || !before.label().equals(label)) {
            before = CartridgeRecord.of(label).with(State.UNSEEN);
            data.cartridges().put(before);
        }
        return before;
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
            if (!CartridgeGate.isSuccessor(found.label(), old) || !evenIfEmpty && found.isEmpty()) {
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
        try (CartridgeTurns turns = job.turns(found.label())) {
            CartridgeRecord read = scan(job.data(), turns, true, job::progress);
            job.line(old.barcode() + ": it was labelled anew, and its "
                    + Counted.of(read.last().fileNumber(), "archive is", "archives are")
                    + " now recorded. The warm place has gone back in time: run 'scoutfs tape rebuild --all'");
        }
        return true;
    }
}

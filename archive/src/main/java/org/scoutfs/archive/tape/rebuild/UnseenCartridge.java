package org.scoutfs.archive.tape.rebuild;

import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord.State;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.archive.tape.drives.CartridgeScan;
import org.scoutfs.archive.tape.drives.CartridgeTurns;
import org.scoutfs.tape.cartridge.Label;

/**
 * Records the tar files of a cartridge that a store does not know. The cartridge stays {@link State#UNSEEN} until the
 * end of its data is reached, so nothing writes to it or erases it, and the next scan resumes after the last recorded
 * tar file.
 */
public final class UnseenCartridge {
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
        CartridgeRecord before = data.cartridges().get(label.barcode());
        if (before != null
                && before.state() != State.UNSEEN
                && label.labelled().seconds() < before.label().labelled().seconds()
                && !label.equals(before.label())) {
            throw new IOException("it is an earlier cartridge than the one that the store has with this barcode;"
                    + " take it out of the library");
        }
        if (before == null || !before.label().equals(label)) {
            before = CartridgeRecord.of(label).worsenedTo(State.UNSEEN);
            data.cartridges().put(before);
        }
        new CartridgeScan(turns, data.lastIndexed(before), _ -> {}, progress).run();
        data.cartridges()
                .change(
                        label,
                        read -> read.state() != State.UNSEEN
                                ? read
                                : read.withState(
                                        read.errors() > 0
                                                ? State.SUSPECT
                                                : closed && read.last().fileNumber() > 0 ? State.FULL : State.OPEN));
        return Objects.requireNonNull(data.cartridges().get(label.barcode()));
    }
}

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
 * Records the archives of a cartridge that a store does not know. Its record is {@link State#UNSEEN} until the end of
 * data was reached, so nothing writes on it or erases it, and the next scan goes on behind the last recorded archive.
 */
public final class UnseenCartridge {
    private UnseenCartridge() {}

    /**
     * A record of another labelling is replaced. Of a cartridge that is known, only what follows the archives that the
     * store has is read.
     *
     * @param closed whether it is to take no more archives, unless it is empty
     */
    public static CartridgeRecord scan(TapeData data, CartridgeTurns turns, boolean closed, Consumer<String> progress)
            throws IOException {
        Label label = turns.label();
        CartridgeRecord before = data.cartridges().get(label.barcode());
        if (before != null
                && before.state() != State.UNSEEN
                && label.labelled().seconds() < before.label().labelled().seconds()
                && !label.equals(before.label())) {
            throw new IOException(
                    "it is an earlier cartridge than the one that the store has with this barcode; take it out");
        }
        if (before == null || !before.label().equals(label)) {
            before = CartridgeRecord.of(label).atLeast(State.UNSEEN);
            data.cartridges().put(before);
        }
        new CartridgeScan(turns, data.lastIndexed(before), _ -> {}, progress).run();
        data.cartridges()
                .change(
                        label,
                        read -> read.state() != State.UNSEEN
                                ? read
                                : read.in(
                                        read.errors() > 0
                                                ? State.SUSPECT
                                                : closed && read.last().fileNumber() > 0 ? State.FULL : State.OPEN));
        return Objects.requireNonNull(data.cartridges().get(label.barcode()));
    }
}

package org.scoutfs.archive.tape.rebuild;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord.State;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.archive.tape.drives.CartridgeReader;
import org.scoutfs.cli.value.ByteSizes;
import org.scoutfs.error.Counted;
import org.scoutfs.error.Reason;
import org.scoutfs.tape.cartridge.Archive;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.TapeFile;

/**
 * Records the archives of a cartridge that a store does not know. Its record is {@link State#UNSEEN} until the end of
 * data was reached, so nothing writes on it or erases it, and the next scan goes on behind the last recorded archive.
 */
final class UnseenCartridge {
    private UnseenCartridge() {}

    /** @param closed whether it is to take no more archives, unless it is empty */
    static CartridgeRecord scan(TapeData data, Cartridge cartridge, boolean closed, Rebuild.Watch watch)
            throws IOException {
        Label label = cartridge.label();
        CartridgeRecord before = data.cartridges().get(label.barcode());
        if (before == null || !before.label().equals(label)) {
            before = CartridgeRecord.of(label).atLeast(State.UNSEEN);
            data.cartridges().put(before);
        }
        try {
            cartridge.scan(before.last(), file -> {
                try {
                    record(data, label, file);
                    watch.progress("cartridge %s: %s, %s"
                            .formatted(
                                    label.barcode(),
                                    Counted.of(file.number(), "archive"),
                                    ByteSizes.humanSpaced(current(data, label).bytes())));
                    watch.requireGoingOn();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (IOException e) {
            if (!CartridgeReader.isDamage(e)) {
                throw e;
            }
            data.cartridges().change(label, record -> record.failed(Reason.of(e)));
        }
        CartridgeRecord read = current(data, label);
        State state =
                read.errors() > 0 ? State.SUSPECT : closed && read.last().fileNumber() > 0 ? State.FULL : State.OPEN;
        data.cartridges()
                .put(new CartridgeRecord(label, read.last(), read.bytes(), state, read.errors(), 0, read.problem()));
        return current(data, label);
    }

    private static CartridgeRecord current(TapeData data, Label label) throws IOException {
        return Objects.requireNonNull(data.cartridges().get(label.barcode()));
    }

    private static void record(TapeData data, Label label, TapeFile file) throws IOException {
        if (file.state() == TapeFile.State.DAMAGED || file.state() == TapeFile.State.FOREIGN) {
            data.cartridges()
                    .change(label, record -> record.failed("tape file " + file.number() + ": " + file.problem()));
        }
        Archive archive = file.archive();
        if (archive != null) {
            data.record(label, archive);
        }
    }
}

package org.scoutfs.app.tape;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.tape.Barcodes;
import org.scoutfs.archive.tape.CartridgeRecord;
import org.scoutfs.archive.tape.CartridgeRecords;
import org.scoutfs.archive.tape.DeadCopies;
import org.scoutfs.archive.tape.TapeData;
import org.scoutfs.archive.tape.TapePiece;
import org.scoutfs.archive.tape.TapeStores;
import org.scoutfs.common.output.NamedValues;
import org.scoutfs.common.output.Output;
import org.scoutfs.common.output.Row;
import org.scoutfs.common.value.ByteSizes;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.libc.NameText;
import org.scoutfs.libc.ShownText;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;

/**
 * Builds the output of {@code scoutfs tape status BARCODE}. It reads only the warm places, and closes the stores
 * afterwards.
 */
final class CopyRows {
    private CopyRows() {}

    static void files(List<ArchiveStore> stores, List<String> barcodes, Output out) throws FsException, IOException {
        try {
            for (String typed : barcodes) {
                boolean known = false;
                for (ArchiveStore store : stores) {
                    CartridgeRecords records = TapeStores.data(store).cartridges();
                    CartridgeRecord record = records.get(Barcodes.resolve(typed, new TreeSet<>(records.barcodes())));
                    if (record != null) {
                        known = true;
                        files(store, record, out);
                    }
                }
                if (!known) {
                    throw new FsException(
                            Errno.EINVAL,
                            "no store has the cartridge " + typed
                                    + "; 'scoutfs tape status' lists the cartridges of a store");
                }
            }
        } finally {
            stores.forEach(ArchiveStore::close);
        }
    }

    private static void files(ArchiveStore store, CartridgeRecord cartridge, Output out)
            throws FsException, IOException {
        TapeData data = TapeStores.data(store);
        DeadCopies notes = TapeStores.deadCopies(store);
        boolean complete = !cartridge.is(CartridgeRecord.State.UNSEEN);
        for (int number = 1, last = data.lastFileNumber(cartridge); number <= last; number++) {
            List<TapePiece> members = data.members(cartridge.label(), number);
            if (members == null) {
                complete = false;
                continue;
            }
            Set<Long> dead =
                    notes.of(TapeData.address(cartridge.label(), number).tarFileName());
            members.stream()
                    .filter(TapePiece::isOfFile)
                    .forEach(piece ->
                            out.row(row(piece, !dead.contains(piece.address().offset()))));
        }
        if (!complete) {
            throw new FsException(
                    Errno.EIO,
                    "the store lacks indexes of " + cartridge.barcode() + ", so it may have more files; "
                            + (cartridge.is(CartridgeRecord.State.UNSEEN)
                                    ? "'scoutfs tape rebuild'"
                                    : TapeStores.verifyCommand(store, cartridge.barcode()))
                            + " reads them");
        }
    }

    private static Row row(TapePiece on, boolean needed) {
        String barcode = on.address().barcode();
        int tapeFile = on.address().fileNumber();
        Member member = on.member();
        SourceFile file = member.file();
        String path = "/" + NameText.decode(file.path().bytes());
        String piece = member.piece() == 0 && member.isLastPiece() ? "" : " (piece " + (member.piece() + 1) + ")";
        return NamedValues.shownAs("%s  %5d  %10s  %s%s%s\n"
                        .formatted(
                                barcode,
                                tapeFile,
                                ByteSizes.humanSpaced(member.to() - member.from()),
                                ShownText.of(path),
                                piece,
                                needed ? "" : " (pruned)"))
                .text("barcode", barcode)
                .unsigned("tape_file", tapeFile)
                .text("path", path)
                .unsigned("ino", file.inode())
                .unsigned("data_version", file.dataVersion())
                .unsigned("size", file.sizeBytes())
                .unsigned("from", member.from())
                .unsigned("to", member.to())
                .flag("needed", needed);
    }
}

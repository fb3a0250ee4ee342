package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.TarFile;

/**
 * What the control data says about a copy on tape.
 *
 * @param barcodes the cartridges that hold its pieces; empty if one of them is lost
 * @param verifiedSeconds the Unix time since which all its pieces have been verified; 0 if one of them never was
 */
public record TapeCopy(List<String> barcodes, boolean suspect, boolean disabled, long verifiedSeconds) {
    public static TapeCopy of(ArchiveStore store, CopyLocation location) throws IOException {
        TapeData data = TapeStores.data(store);
        Address origin = TapeObject.origin(location);
        List<TapePiece> pieces = origin == null ? List.of() : data.pieces(origin);
        Address unread = origin == null || !pieces.isEmpty() ? null : data.nextUnreadTarFile(origin);
        if (unread != null) {
            return new TapeCopy(List.of(unread.barcode()), false, false, 0);
        }
        Set<String> barcodes = new LinkedHashSet<>();
        boolean suspect = false;
        boolean disabled = false;
        long verified = pieces.isEmpty() ? 0 : Long.MAX_VALUE;
        for (TapePiece piece : pieces) {
            CartridgeRecord cartridge = Objects.requireNonNull(data.cartridgeOf(piece.address()));
            TarFile tarFile = data.tarFile(piece.address());
            boolean read = tarFile != null && tarFile.written().seconds() <= cartridge.verifiedSeconds();
            barcodes.add(cartridge.barcode());
            suspect |= cartridge.is(CartridgeRecord.State.SUSPECT);
            disabled |= cartridge.is(CartridgeRecord.State.DISABLED);
            verified = Math.min(verified, read ? cartridge.verifiedSeconds() : 0);
        }
        return new TapeCopy(List.copyOf(barcodes), suspect, disabled, verified);
    }

    public boolean isMissing() {
        return barcodes.isEmpty();
    }

    /** Returns a short description for users, such as "on A00001, suspect". */
    public String text() {
        return isMissing()
                ? "its cartridge or index is lost"
                : "on " + String.join(" ", barcodes) + (suspect ? ", suspect" : "") + (disabled ? ", disabled" : "");
    }
}

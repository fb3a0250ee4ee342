package org.scoutfs.archive.tape.drives;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.store.Place;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.archive.tape.layout.OnTapeException;
import org.scoutfs.archive.tape.layout.TapeReader;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.error.Reason;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.cartridge.WrongSumException;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.library.Mount;

/** One cartridge of a store, in a drive. It tells damage of the cartridge from failures of the drive. One thread. */
public final class CartridgeReader implements TapeReader {
    private final ArchiveStore store;
    private final Mount mount;
    private final Label label;
    private final boolean marks;
    private @Nullable Cartridge cartridge;

    /** Why nothing on it can be read: it has another label, or none. */
    private @Nullable RefusedException overwritten;

    private @Nullable IOException failure;

    /** @param marks whether damage is noted in the store */
    public CartridgeReader(ArchiveStore store, Mount mount, Label label, boolean marks) {
        this.store = store;
        this.mount = mount;
        this.label = label;
        this.marks = marks;
    }

    /** A failure of the drive, which says nothing about the cartridge; null if there was none. */
    public @Nullable IOException failure() {
        return failure;
    }

    public boolean reads(long storeId) {
        return storeId == store.id();
    }

    @Override
    public void read(long storeId, Place place, TapePiece piece, Member.Part part, MemorySegment to)
            throws IOException {
        if (!reads(storeId) || piece.address().labelling() != label.labelling()) {
            throw new OnTapeException(storeId, place, piece.address());
        }
        read(piece, part, to);
    }

    /**
     * Fills the beginning of a buffer with a verified part of a piece on this cartridge.
     *
     * @throws DamagedObjectException if two attempts did not give it
     */
    public void read(TapePiece piece, Member.Part part, MemorySegment to) throws IOException {
        if (failure != null) {
            throw failure;
        }
        long from = part.number() * piece.member().partBytes();
        long end = from + piece.member().bytesOf(part);
        for (int attempt = 1; ; attempt++) {
            try {
                open().read(piece.archive(), piece.member(), from, end, (_, bytes) -> to.copyFrom(bytes));
                return;
            } catch (IOException e) {
                if (!isDamage(e)) {
                    failure = e;
                    mount.failed(e);
                    throw e;
                }
                if (attempt > 1) {
                    mount.failed(e);
                    mark(e);
                    throw new DamagedObjectException(
                            "cartridge " + label.barcode() + " of " + store.location() + ": " + Reason.of(e));
                }
            }
        }
    }

    private Cartridge open() throws IOException {
        if (overwritten != null) {
            throw overwritten;
        }
        if (cartridge == null) {
            try {
                cartridge = Cartridge.open(mount.drive(), label.store());
            } catch (IOException e) {
                if (!isDamage(e)) {
                    throw e;
                }
                if (e instanceof RefusedException refused && refused.reason() != RefusedException.Reason.FOREIGN_DATA) {
                    overwritten = refused;
                    throw e;
                }
                // headers and sums show whether it is the one
                mark(e);
                cartridge = Cartridge.assume(mount.drive(), label);
            }
        }
        return cartridge;
    }

    private void mark(IOException why) throws IOException {
        if (marks) {
            TapeStores.data(store)
                    .cartridges()
                    .change(label, record -> record.failed(Reason.of(why)).atLeast(CartridgeRecord.State.SUSPECT));
        }
    }

    /** Whether a failure is that of the cartridge, and not of the drive. */
    public static boolean isDamage(IOException failure) {
        return failure instanceof TapeException tape
                ? switch (tape.kind()) {
                    case MEDIUM_ERROR, END_OF_DATA, END_OF_MEDIUM, BLOCK_TOO_LONG -> true;
                    default -> false;
                }
                : failure instanceof RefusedException || failure instanceof WrongSumException;
    }
}

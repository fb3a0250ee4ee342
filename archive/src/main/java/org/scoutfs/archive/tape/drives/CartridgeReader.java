package org.scoutfs.archive.tape.drives;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.DamagedObjectException;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.archive.tape.layout.OnTapeException;
import org.scoutfs.archive.tape.layout.TapeReader;
import org.scoutfs.error.Reason;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.cartridge.TapeFile;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.cartridge.WrongSumException;
import org.scoutfs.tape.device.TapeException;
import org.scoutfs.tape.library.Mount;

/** One cartridge of a store, in a drive. It tells damage of the cartridge from failures of the drive. One thread. */
public final class CartridgeReader implements TapeReader {
    private final TapeData data;
    private final Mount mount;
    private final Label label;
    private final boolean marks;
    private @Nullable Cartridge cartridge;

    /** Why nothing on it can be read: it has another label, or none. */
    private @Nullable RefusedException overwritten;

    /** Why its label could not be read, until that is noted. */
    private @Nullable IOException labelFailure;

    private @Nullable IOException failure;

    /** @param marks whether damage is noted in the store */
    public CartridgeReader(TapeData data, Mount mount, Label label, boolean marks) {
        this.data = data;
        this.mount = mount;
        this.label = label;
        this.marks = marks;
    }

    /** A failure of the drive, which says nothing about the cartridge; null if there was none. */
    public @Nullable IOException failure() {
        return failure;
    }

    @Override
    public void read(long storeId, CopyLocation place, TapePiece piece, Member.Part part, MemorySegment to)
            throws IOException {
        requireHere(storeId, place, piece.address());
        read(piece, part, to);
    }

    @Override
    public void readIndex(long storeId, CopyLocation place, Address archive) throws IOException {
        requireHere(storeId, place, archive);
        readIndex(archive);
    }

    private void requireHere(long storeId, CopyLocation place, Address address) throws OnTapeException {
        if (storeId != data.storeId() || address.labelling() != label.labelling()) {
            throw new OnTapeException(storeId, place, address);
        }
    }

    /**
     * Fills the beginning of a buffer with a verified part of a piece on this cartridge.
     *
     * @throws DamagedObjectException if two attempts did not give it, and the drive is not in doubt
     */
    public void read(TapePiece piece, Member.Part part, MemorySegment to) throws IOException {
        long from = part.number() * piece.member().partBytes();
        long end = from + piece.member().bytesOf(part);
        read(open -> open.read(piece.archive(), piece.member(), from, end, (_, bytes) -> to.copyFrom(bytes)));
    }

    /** Reads an archive of this cartridge whole, and gives the store its index. */
    void readIndex(Address address) throws IOException {
        TapeFile[] found = new TapeFile[1];
        try {
            read(open -> {
                found[0] = open.scan(address.fileNumber());
                if (found[0] != null && found[0].state() == TapeFile.State.DAMAGED) {
                    requireSettled(mount, found[0].problem());
                    mark(new IOException("tape file " + address.fileNumber() + ": " + found[0].problem()));
                }
            });
        } catch (DamagedObjectException e) {
            found[0] = null;
        }
        TarFile archive = found[0] == null ? null : found[0].archive();
        if (archive == null) {
            data.noteWithoutIndex(address);
        } else {
            data.recordIndex(label, archive);
        }
    }

    @FunctionalInterface
    private interface Reading {
        void from(Cartridge open) throws IOException;
    }

    private void read(Reading reading) throws IOException {
        if (failure != null) {
            throw failure;
        }
        for (int attempt = 1; ; attempt++) {
            try {
                reading.from(open());
                mount.noteRead();
                markLabel();
                return;
            } catch (IOException e) {
                if (!isDamage(e)) {
                    failure = e;
                    mount.failed(e);
                    throw e;
                }
                if (attempt > 1) {
                    throw damaged(e);
                }
            }
        }
    }

    private IOException damaged(IOException why) throws IOException {
        mount.failed(why);
        if (isMediumError(why) && !mount.confirmsDamage()) {
            failure = new DoubtedDriveException(mount, Reason.of(why));
            return failure;
        }
        mark(why);
        return new DamagedObjectException(
                "cartridge " + label.barcode() + " of " + data.location() + ": " + Reason.of(why));
    }

    private Cartridge open() throws IOException {
        if (overwritten != null) {
            throw overwritten;
        }
        if (cartridge == null) {
            try {
                cartridge = Cartridge.open(mount.drive(), label.store());
                mount.noteRead();
            } catch (IOException e) {
                if (!isDamage(e)) {
                    throw e;
                }
                if (e instanceof RefusedException refused && refused.reason() != RefusedException.Reason.FOREIGN_DATA) {
                    overwritten = refused;
                    throw e;
                }
                // headers and sums show whether it is the one
                labelFailure = e;
                cartridge = Cartridge.assume(mount.drive(), label);
            }
        }
        return cartridge;
    }

    /** A drive that reads what follows the label is not dirty. */
    private void markLabel() throws IOException {
        IOException why = labelFailure;
        labelFailure = null;
        if (why != null) {
            mark(why);
        }
    }

    private void mark(IOException why) throws IOException {
        if (marks) {
            data.cartridges()
                    .change(label, record -> record.failed(Reason.of(why)).atLeast(CartridgeRecord.State.SUSPECT));
        }
    }

    /** After a read error. Throws unless the cartridge is to blame, so that the caller tries another drive. */
    static void requireSettled(Mount mount, String why) throws DoubtedDriveException {
        if (!mount.confirmsDamage()) {
            throw new DoubtedDriveException(mount, why);
        }
    }

    static boolean isMediumError(IOException failure) {
        return failure instanceof TapeException tape && tape.kind() == TapeException.Kind.MEDIUM_ERROR;
    }

    /** Whether a failure is that of the cartridge, or of a drive that is dirty. */
    public static boolean isDamage(IOException failure) {
        return failure instanceof TapeException tape
                ? switch (tape.kind()) {
                    case MEDIUM_ERROR, END_OF_DATA, END_OF_MEDIUM, BLOCK_TOO_LONG -> true;
                    default -> false;
                }
                : failure instanceof RefusedException || failure instanceof WrongSumException;
    }
}

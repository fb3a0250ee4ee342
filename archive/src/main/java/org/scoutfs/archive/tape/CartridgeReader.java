package org.scoutfs.archive.tape;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.store.CopyLocation;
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

/**
 * Reads one cartridge of a store while it is in a drive. Distinguishes damage to the cartridge from failures of the
 * drive. Not thread-safe.
 */
public final class CartridgeReader implements TapeReader {
    private final TapeData data;
    private final Mount mount;
    private final Label label;
    private final boolean notesDamage;
    private @Nullable Cartridge cartridge;

    /** The reason why nothing can be read, if the cartridge has a different label or none; otherwise null. */
    private @Nullable RefusedException overwritten;

    /** The error from reading the label, kept until it is noted in the cartridge record. */
    private @Nullable IOException labelFailure;

    private @Nullable IOException failure;

    /** @param marks whether to note damage in the cartridge record */
    public CartridgeReader(TapeData data, Mount mount, Label label, boolean marks) {
        this.data = data;
        this.mount = mount;
        this.label = label;
        this.notesDamage = marks;
    }

    /** Returns the failure of the drive, or null if there was none. Such a failure says nothing about the cartridge. */
    public @Nullable IOException failure() {
        return failure;
    }

    @Override
    public void read(long storeId, CopyLocation location, TapePiece piece, Member.Part part, MemorySegment to)
            throws IOException {
        requireHere(storeId, location, piece.address());
        read(piece, part, to);
    }

    @Override
    public void readIndex(long storeId, CopyLocation location, Address tarFile) throws IOException {
        requireHere(storeId, location, tarFile);
        readIndex(tarFile);
    }

    private void requireHere(long storeId, CopyLocation location, Address address) throws OnTapeException {
        if (storeId != data.storeId() || address.labelling() != label.labelling()) {
            throw new OnTapeException(storeId, location, address);
        }
    }

    /**
     * Reads one part of a piece on this cartridge into the start of a buffer, and verifies its checksum.
     *
     * @throws DamagedObjectException if two attempts have failed and the drive is not suspected
     */
    public void read(TapePiece piece, Member.Part part, MemorySegment to) throws IOException {
        long from = part.number() * piece.member().partBytes();
        long end = from + piece.member().bytesOf(part);
        read(open -> open.read(piece.archive(), piece.member(), from, end, (_, bytes) -> to.copyFrom(bytes)));
    }

    /** Reads a whole tar file of this cartridge, and saves its index in the store. */
    void readIndex(Address address) throws IOException {
        TapeFile[] found = new TapeFile[1];
        try {
            read(open -> {
                found[0] = open.scan(address.fileNumber());
                if (found[0] != null && found[0].state() == TapeFile.State.DAMAGED) {
                    requireCartridgeAtFault(mount, found[0].problem());
                    noteDamage(new IOException("tape file " + address.fileNumber() + ": " + found[0].problem()));
                }
            });
        } catch (DamagedObjectException e) {
            found[0] = null;
        }
        TarFile tarFile = found[0] == null ? null : found[0].tarFile();
        if (tarFile == null) {
            data.noteWithoutIndex(address);
        } else {
            data.recordIndexes(label, List.of(tarFile));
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
                noteLabelDamage();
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
        noteDamage(why);
        // Some reasons begin with the name of the cartridge, which the message needs only once.
        String cartridge = "cartridge " + label.barcode();
        String reason = Reason.of(why);
        return new DamagedObjectException(cartridge + " of " + data.location()
                + (reason.startsWith(cartridge) ? reason.substring(cartridge.length()) : ": " + reason));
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
                // The label is unreadable. Headers and checksums will show whether this is the right cartridge.
                labelFailure = e;
                cartridge = Cartridge.openWithoutLabel(mount.drive(), label);
            }
        }
        return cartridge;
    }

    /**
     * Notes an unreadable label as damage to the cartridge. A drive that could read the data after the label is not
     * dirty.
     */
    private void noteLabelDamage() throws IOException {
        IOException why = labelFailure;
        labelFailure = null;
        if (why != null) {
            noteDamage(why);
        }
    }

    private void noteDamage(IOException why) throws IOException {
        if (notesDamage) {
            data.cartridges()
                    .change(label, record -> record.failed(Reason.of(why)).with(CartridgeRecord.State.SUSPECT));
        }
    }

    /**
     * Returns after a read error only if the cartridge is to blame. Otherwise throws, so that the caller tries another
     * drive.
     */
    static void requireCartridgeAtFault(Mount mount, String why) throws DoubtedDriveException {
        if (!mount.confirmsDamage()) {
            throw new DoubtedDriveException(mount, why);
        }
    }

    static boolean isMediumError(IOException failure) {
        return failure instanceof TapeException tape && tape.kind() == TapeException.Kind.MEDIUM_ERROR;
    }

    /** Returns whether a failure points to a damaged cartridge. A dirty drive can cause the same failures. */
    public static boolean isDamage(IOException failure) {
        return failure instanceof TapeException tape
                ? switch (tape.kind()) {
                    case MEDIUM_ERROR, END_OF_DATA, END_OF_MEDIUM, BLOCK_TOO_LONG -> true;
                    default -> false;
                }
                : failure instanceof RefusedException || failure instanceof WrongSumException;
    }
}

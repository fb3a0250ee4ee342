package org.scoutfs.archive.tape;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.DamagedObjectException;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.error.Reason;
import org.scoutfs.host.HostClock;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.library.AbsentException;
import org.scoutfs.tape.library.Library;

/** Finds files of the catalog in the indexes of a store, and copies them from the cartridges into its warm place. */
final class CatalogMembers {
    private final ObjectStorage storage;
    private final TapeData data;
    private final Library library;
    private final Rebuild.Watch watch;
    private final HostClock clock;
    private @Nullable CartridgeTurns turns;

    /** Receives the members of tar files. */
    @FunctionalInterface
    interface Visitor {
        void member(Address address, Member member) throws IOException;
    }

    CatalogMembers(ObjectStorage storage, TapeData data, Library library, HostClock clock, Rebuild.Watch watch) {
        this.clock = clock;
        this.storage = storage;
        this.data = data;
        this.library = library;
        this.watch = watch;
    }

    /** Visits all members of one cartridge that are not void. */
    void forEach(CartridgeRecord record, Visitor visitor) throws IOException {
        Label label = record.label();
        for (int number = 1; number <= record.last().fileNumber(); number++) {
            watch.throwIfStopped();
            TarFile tarFile = data.tarFile(new Address(label.barcode(), label.labelling(), number, 0));
            for (Member member : tarFile == null ? List.<Member>of() : tarFile.members()) {
                if (!member.isVoid()) {
                    visitor.member(new Address(label.barcode(), label.labelling(), number, member.offset()), member);
                }
            }
        }
    }

    /**
     * Visits the name and the original address on tape of each file of the catalog on the cartridges that are in the
     * library.
     */
    void forEachPresent(BiConsumer<Address, String> visitor) throws IOException {
        Set<String> present = library.barcodes();
        for (CartridgeRecord record : data.cartridges().all()) {
            if (present.contains(record.barcode())) {
                forEach(record, (address, member) -> {
                    if (member.file().kind() == SourceFile.Kind.CATALOG && member.piece() == 0) {
                        visitor.accept(
                                Objects.requireNonNullElse(member.origin(), address),
                                member.file().path().latin1());
                    }
                });
            }
        }
    }

    /**
     * Copies files from tape to the named objects, in the order in which they were written. Skips objects that already
     * exist, and files that are damaged.
     */
    void fetch(SortedMap<Address, String> objects) throws IOException {
        try {
            int done = 0;
            for (Map.Entry<Address, String> object : objects.entrySet()) {
                watch.throwIfStopped();
                if (storage.info(object.getValue()) == null) {
                    watch.progress("catalog: %,d of %,d files".formatted(done, objects.size()));
                    fetch(data.pieces(object.getKey()), object.getValue());
                }
                done++;
            }
        } finally {
            unmount();
        }
    }

    private void fetch(List<TapePiece> pieces, String name) throws IOException {
        if (pieces.isEmpty()) {
            return;
        }
        try (ObjectStorage.Upload upload =
                storage.create(name, pieces.getFirst().member().file().sizeBytes())) {
            for (TapePiece piece : pieces) {
                Member member = piece.member();
                MemorySegment buffer =
                        MemorySegment.ofArray(new byte[(int) Math.min(member.partBytes(), member.storedBytes())]);
                for (Member.Part part : member.parts()) {
                    turnsOf(piece.address()).read(piece, part, buffer);
                    upload.write(buffer.asSlice(0, member.bytesOf(part)).asByteBuffer());
                }
            }
            upload.finish();
        } catch (DamagedObjectException | AbsentException e) {
            watch.line("a file of the catalog cannot be read from "
                    + pieces.getFirst().address().barcode() + ": " + Reason.of(e));
        }
    }

    private CartridgeTurns turnsOf(Address address) throws IOException {
        if (turns == null || turns.label().labelling() != address.labelling()) {
            unmount();
            turns = new CartridgeTurns(
                            data,
                            library,
                            Objects.requireNonNull(data.cartridgeOf(address)).label(),
                            clock,
                            watch::isStopped)
                    .evenIfDisabled(true);
        }
        return turns;
    }

    private void unmount() {
        if (turns != null) {
            turns.close();
        }
        turns = null;
    }
}

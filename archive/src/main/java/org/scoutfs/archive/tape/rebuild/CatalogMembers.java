package org.scoutfs.archive.tape.rebuild;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.archive.tape.drives.CartridgeReader;
import org.scoutfs.error.Reason;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Archive;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.library.AbsentException;
import org.scoutfs.tape.library.Library;
import org.scoutfs.tape.library.Mount;

/** Finds files of the catalog in the indexes of a store, and copies them from the cartridges into its warm place. */
final class CatalogMembers {
    private final ObjectStorage storage;
    private final TapeData data;
    private final Library library;
    private final Rebuild.Watch watch;
    private @Nullable Mount mount;
    private @Nullable Cartridge cartridge;

    /** Receives the members of an archive. */
    @FunctionalInterface
    interface Visitor {
        void member(Address address, Member member) throws IOException;
    }

    CatalogMembers(ObjectStorage storage, TapeData data, Library library, Rebuild.Watch watch) {
        this.storage = storage;
        this.data = data;
        this.library = library;
        this.watch = watch;
    }

    /** All that are not void, of one cartridge. */
    void forEach(CartridgeRecord record, Visitor visitor) throws IOException {
        Label label = record.label();
        for (int number = 1; number <= record.last().fileNumber(); number++) {
            watch.requireGoingOn();
            Archive archive = data.archive(new Address(label.barcode(), label.labelling(), number, 0));
            for (Member member : archive == null ? List.<Member>of() : archive.members()) {
                if (!member.isVoid()) {
                    visitor.member(new Address(label.barcode(), label.labelling(), number, member.offset()), member);
                }
            }
        }
    }

    /** The origins and names of those on the cartridges in the library. */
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

    /** In the order of writing. An object that is there is not read again, and one that is damaged is left out. */
    void fetch(SortedMap<Address, String> objects) throws IOException {
        try {
            int done = 0;
            for (Map.Entry<Address, String> object : objects.entrySet()) {
                watch.requireGoingOn();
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
                load(piece.address())
                        .read(piece.archive(), piece.member(), (_, bytes) -> upload.write(bytes.asByteBuffer()));
            }
            upload.finish();
        } catch (IOException e) {
            if (mount != null) {
                mount.failed(e);
            }
            if (!CartridgeReader.isDamage(e) && !(e instanceof AbsentException)) {
                throw e;
            }
            watch.line("a file of the catalog cannot be read from "
                    + pieces.getFirst().address().barcode() + ": " + Reason.of(e));
        }
    }

    private Cartridge load(Address address) throws IOException {
        if (cartridge == null || cartridge.label().labelling() != address.labelling()) {
            unmount();
            Label label = Objects.requireNonNull(data.cartridgeOf(address)).label();
            mount = library.mount(label.barcode(), watch::isStopped);
            // headers and sums show whether it is the one
            cartridge = Cartridge.assume(mount.drive(), label);
        }
        return cartridge;
    }

    private void unmount() {
        if (mount != null) {
            mount.close();
        }
        mount = null;
        cartridge = null;
    }
}

package org.scoutfs.archive.tape.maintenance;

import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.tape.cartridges.CartridgeRecord;
import org.scoutfs.archive.tape.cartridges.DeadCopies;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.archive.tape.jobs.JobContext;
import org.scoutfs.archive.tape.layout.TapeStores;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.TarFile;

/** The members of a cartridge that prune has not noted as dead, and their copies on other cartridges. One thread. */
final class NeededMembers {
    private final JobContext job;
    private final TapeData data;
    private final Label label;
    private final Predicate<String> destinations;
    private final SortedSet<Integer> unknown = new TreeSet<>();

    /** Receives members in the order of the tape. */
    @FunctionalInterface
    interface Visitor {
        /**
         * @param copy of the same bytes, on a destination that is not suspect; null if there is none
         * @return whether to go on
         */
        boolean visit(TapePiece piece, @Nullable TapePiece copy) throws IOException;
    }

    /** @param destinations the barcodes on which copies count */
    NeededMembers(JobContext job, Label label, Predicate<String> destinations) {
        this.job = job;
        this.data = TapeStores.data(job.store());
        this.label = label;
        this.destinations = destinations;
    }

    /** @return false if the visitor has ended it */
    boolean forEach(Visitor visitor) throws IOException {
        return forEach(_ -> true, visitor);
    }

    /** In some tape files. */
    boolean forEach(IntPredicate tapeFiles, Visitor visitor) throws IOException {
        DeadCopies notes = TapeStores.deadCopies(job.store());
        unknown.clear();
        int last = data.lastArchive(Cartridges.record(job, label));
        for (int number = 1; number <= last; number++) {
            job.requireGoingOn();
            if (!tapeFiles.test(number)) {
                continue;
            }
            TarFile archive = data.archive(label, number);
            if (archive == null) {
                job.store().checkPresent();
                unknown.add(number);
            } else if (!visit(archive, notes, visitor)) {
                return false;
            }
        }
        return true;
    }

    private boolean visit(TarFile archive, DeadCopies notes, Visitor visitor) throws IOException {
        Set<Long> dead = notes.of(Address.of(label, archive.place(), 0).archive());
        for (Member member : archive.members()) {
            if (member.file().kind() == SourceFile.Kind.USER && !member.isVoid() && !dead.contains(member.offset())) {
                TapePiece piece =
                        new TapePiece(Address.of(label, archive.place(), member.offset()), archive.place(), member);
                if (!visitor.visit(piece, copyOf(piece))) {
                    return false;
                }
            }
        }
        return true;
    }

    private @Nullable TapePiece copyOf(TapePiece piece) throws IOException {
        Member member = piece.member();
        Address origin = Objects.requireNonNullElse(member.origin(), piece.address());
        for (Address address : data.locate(origin, member.piece())) {
            TapePiece copy = counts(address) ? data.pieceAt(address, origin, member.piece()) : null;
            if (copy != null && copy.member().parts().equals(member.parts())) {
                return copy;
            }
        }
        return null;
    }

    private boolean counts(Address address) throws IOException {
        CartridgeRecord cartridge = data.cartridgeOf(address);
        return cartridge != null
                && cartridge.isTrusted()
                && !address.barcode().equals(label.barcode())
                && destinations.test(address.barcode());
    }

    boolean areCopied() throws IOException {
        return forEach((_, copy) -> copy != null);
    }

    /** The tape files without an index that the last pass has met. */
    SortedSet<Integer> unknown() {
        return unknown;
    }

    /** Whether the cartridge has a file of the catalog. These are not copied. */
    boolean hasCatalog() throws IOException {
        for (int number = data.lastArchive(Cartridges.record(job, label)); number > 0; number--) {
            TarFile archive = data.archive(label, number);
            if (archive != null
                    && archive.members().stream()
                            .anyMatch(member -> member.file().kind() == SourceFile.Kind.CATALOG)) {
                return true;
            }
        }
        return false;
    }
}

package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.TarFile;

/**
 * The members of a cartridge that prune has not noted as dead, and their copies on other cartridges. Not thread-safe.
 */
final class NeededMembers {
    private final JobContext job;
    private final TapeData data;
    private final Label label;
    private final Predicate<String> destinations;
    private final SortedSet<Integer> unknown = new TreeSet<>();

    /** Receives members in tape order. */
    @FunctionalInterface
    interface Visitor {
        /**
         * @param copy a member with the same bytes on a destination that is not suspect; null if there is none
         * @return whether to continue
         */
        boolean visit(TapePiece piece, @Nullable TapePiece copy) throws IOException;
    }

    /** @param destinations selects the cartridges on which a copy counts */
    NeededMembers(JobContext job, Label label, Predicate<String> destinations) {
        this.job = job;
        this.data = TapeStores.data(job.store());
        this.label = label;
        this.destinations = destinations;
    }

    /**
     * Visits all needed members.
     *
     * @return false if the visitor stopped early
     */
    boolean forEach(Visitor visitor) throws IOException {
        return forEach(_ -> true, visitor);
    }

    /** Visits the needed members in the selected tape files. */
    boolean forEach(IntPredicate tapeFiles, Visitor visitor) throws IOException {
        DeadCopies notes = TapeStores.deadCopies(job.store());
        unknown.clear();
        int last = data.lastFileNumber(Cartridges.record(job, label));
        for (int number = 1; number <= last; number++) {
            job.throwIfStopped();
            if (!tapeFiles.test(number)) {
                continue;
            }
            TarFile tarFile = data.tarFile(label, number);
            if (tarFile == null) {
                job.store().checkPresent();
                unknown.add(number);
            } else if (!visit(tarFile, notes, visitor)) {
                return false;
            }
        }
        return true;
    }

    private boolean visit(TarFile tarFile, DeadCopies notes, Visitor visitor) throws IOException {
        Set<Long> dead = notes.of(Address.of(label, tarFile.location(), 0).tarFileName());
        for (Member member : tarFile.members()) {
            if (member.file().kind() == SourceFile.Kind.USER && !member.isVoid() && !dead.contains(member.offset())) {
                TapePiece piece = new TapePiece(
                        Address.of(label, tarFile.location(), member.offset()), tarFile.location(), member);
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

    /** Returns the numbers of the tape files for which the last pass found no index. */
    SortedSet<Integer> filesWithoutIndex() {
        return unknown;
    }

    /** Returns whether the cartridge holds a file of the catalog. Such files are not copied like other members. */
    boolean hasCatalog() throws IOException {
        for (int number = data.lastFileNumber(Cartridges.record(job, label)); number > 0; number--) {
            TarFile tarFile = data.tarFile(label, number);
            if (tarFile != null
                    && tarFile.members().stream()
                            .anyMatch(member -> member.file().kind() == SourceFile.Kind.CATALOG)) {
                return true;
            }
        }
        return false;
    }
}

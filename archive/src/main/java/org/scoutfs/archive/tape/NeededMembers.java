package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.Need;
import org.scoutfs.tape.cartridge.Label;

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
        this.data = job.data();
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
        int last = data.lastFileNumber(data.cartridges().require(label));
        for (int number = 1; number <= last; number++) {
            job.throwIfStopped();
            if (!tapeFiles.test(number)) {
                continue;
            }
            List<TapePiece> members = data.members(label, number);
            if (members == null) {
                job.store().check(Need.READ);
                unknown.add(number);
            } else if (!visit(members, notes.of(TapeData.address(label, number).tarFileName()), visitor)) {
                return false;
            }
        }
        return true;
    }

    private boolean visit(List<TapePiece> members, Set<Long> dead, Visitor visitor) throws IOException {
        for (TapePiece piece : members) {
            if (piece.isOfFile() && !dead.contains(piece.address().offset()) && !visitor.visit(piece, copyOf(piece))) {
                return false;
            }
        }
        return true;
    }

    private @Nullable TapePiece copyOf(TapePiece piece) throws IOException {
        for (TapePiece copy : data.copiesOf(piece)) {
            CartridgeRecord cartridge = data.cartridgeOf(copy.address());
            if (cartridge != null && cartridge.isTrusted() && destinations.test(cartridge.barcode())) {
                return copy;
            }
        }
        return null;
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
        for (int number = data.lastFileNumber(data.cartridges().require(label)); number > 0; number--) {
            if (!data.knownMembers(label, number).stream().allMatch(TapePiece::isOfFile)) {
                return true;
            }
        }
        return false;
    }
}

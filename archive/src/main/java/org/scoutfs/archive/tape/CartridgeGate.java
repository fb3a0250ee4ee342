package org.scoutfs.archive.tape;

import static java.util.function.Predicate.not;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.space.Staging;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.StoreSet;
import org.scoutfs.archive.upkeep.Gate;
import org.scoutfs.archive.upkeep.Witness;
import org.scoutfs.error.FsException;
import org.scoutfs.error.Reason;
import org.scoutfs.tape.cartridge.Cartridge;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.RefusedException;
import org.scoutfs.tape.library.Mount;

/**
 * The only way in which repack erases a cartridge. It does not believe prune's notes: it asks the {@link Gate} about
 * each member that has no copy which was read back. Not thread-safe.
 */
final class CartridgeGate {
    private final JobContext job;
    private final TapeData data;
    private final Label label;
    private final ReadBack readBack;
    private @Nullable Gate gate;

    CartridgeGate(JobContext job, Label label, ReadBack readBack) {
        this.job = job;
        this.data = job.data();
        this.label = label;
        this.readBack = readBack;
    }

    /** Erases the cartridge unless a member is wanted, and returns its new label. */
    Label erase(Mount mount) throws FsException, IOException {
        requireUnwanted();
        job.store().check(Need.FREE);
        Label next = Label.create(
                job.host(),
                label.store(),
                label.barcode(),
                job.libraries().settings(job.store()).blockBytes());
        job.beforeErasing(next);
        try {
            return relabel(mount, label, next).label();
        } catch (IOException e) {
            mount.failed(e);
            throw new IOException(
                    "it is emptied, but was not labelled anew; repeat the command, or add --retire: " + Reason.of(e),
                    e);
        }
    }

    /**
     * Throws if a member is wanted, and takes back prune's note about it, so that the next repack copies it. The first
     * call may read the whole catalog.
     */
    void requireUnwanted() throws FsException, IOException {
        boolean keeps = false;
        for (int number = data.lastFileNumber(data.cartridges().require(label)); number > 0; number--) {
            job.throwIfStopped();
            Set<Long> wanted = wanted(number);
            if (!wanted.isEmpty()) {
                String name = TapeData.address(label, number).tarFileName();
                DeadCopies notes = TapeStores.deadCopies(job.store());
                notes.put(
                        name,
                        notes.of(name).stream().filter(not(wanted::contains)).collect(Collectors.toSet()));
                keeps = true;
            }
        }
        if (keeps) {
            throw new IOException(
                    "it is kept, because it has files that may be wanted; repeat the command, which copies them");
        }
    }

    /** Returns the offsets of the members of a tar file that are wanted and have no replacement. */
    private Set<Long> wanted(int number) throws FsException, IOException {
        List<TapePiece> members = data.members(label, number);
        if (members == null) {
            throw new IOException("the store lacks the index of tape file " + number + ": run "
                    + TapeStores.verifyCommand(job.store(), label.barcode()));
        }
        List<TapePiece> left = new ArrayList<>();
        for (TapePiece piece : members) {
            if (piece.isOfFile() && data.copiesOf(piece).stream().noneMatch(readBack::has)) {
                left.add(piece);
            }
        }
        if (left.isEmpty()) {
            return Set.of();
        }
        Set<CopyLocation> wanted = gate().wantedOn(
                        "cartridge " + label.barcode(),
                        data.recordedSeconds(label, number, Long.MAX_VALUE),
                        left.stream().map(TapePiece::copy).toList());
        return left.stream()
                .filter(piece -> wanted.contains(piece.copy()))
                .map(piece -> piece.address().offset())
                .collect(Collectors.toSet());
    }

    /** Without a volume, only the states of this store can be asked. */
    private Gate gate() throws FsException, IOException {
        if (gate == null) {
            Staging staging = job.staging();
            StoreSet stores = staging == null ? StoreSet.of(List.of(job.store()), job.host()) : staging.stores();
            Witness witness = staging == null
                    ? new Witness(null, stores.all(), job.host())
                    : new Witness(staging.volume(), stores.answering(), job.host());
            gate = new Gate(stores, job.store(), witness, true, job::problem);
        }
        return gate;
    }

    /** Erases a cartridge by giving it a new label. Copes with an earlier run that was killed halfway. */
    private static Cartridge relabel(Mount mount, Label old, Label next) throws IOException {
        Cartridge found;
        try {
            found = Cartridge.open(mount.drive(), old.store());
        } catch (RefusedException e) {
            if (!isUnlabelled(e)) {
                throw e;
            }
            return Cartridge.label(mount.drive(), next);
        }
        if (isSuccessor(found.label(), old)) {
            // The cartridge already has a later label, and is not erased again. If the warm place has gone back in
            // time, it holds tar files, which the writer will record.
            return found;
        }
        if (!found.label().equals(old)) {
            throw new IOException("its label says " + found.label().barcode());
        }
        return found.relabel(next);
    }

    /**
     * Returns whether the cartridge is already erased: it has a later label with nothing after it, a partly written
     * label, or is blank.
     */
    static boolean isErased(Mount mount, Label old) {
        try {
            Cartridge found = Cartridge.open(mount.drive(), old.store());
            return isSuccessor(found.label(), old) && found.isEmpty();
        } catch (IOException e) {
            return isUnlabelled(e);
        }
    }

    static boolean isSuccessor(Label found, Label old) {
        return found.barcode().equals(old.barcode()) && found.labelling() != old.labelling();
    }

    private static boolean isUnlabelled(IOException failure) {
        return failure instanceof RefusedException refused
                && (refused.reason() == RefusedException.Reason.BLANK
                        || refused.reason() == RefusedException.Reason.TORN_LABEL);
    }
}

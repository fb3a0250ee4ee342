package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.Need;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.upkeep.Listing;
import org.scoutfs.archive.upkeep.Sweeper;
import org.scoutfs.archive.upkeep.Wants;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.Address;

/**
 * Lists the pieces in the indexes of a tape store for a prune, and notes those that it gives up, so that repack can
 * leave them out. The pieces of one copy are condemned under the name of their origin. Not thread-safe.
 */
final class TapeSweep {
    /** The notes of this many members are written together, after one check of the prune's decisions. */
    private static final int UNSAVED_MEMBERS = 100_000;

    private final Sweeper.Job job;
    private final TapeData data;
    private final DeadCopies notes;
    private final Listing indexes;
    private final Map<String, Long> neededBytes = new HashMap<>();
    private final Map<String, Integer> indexCounts = new HashMap<>();
    private final Map<String, Set<Long>> unsaved = new TreeMap<>();
    private long unsavedMembers;

    /** The last copy of several pieces whose end was looked up, with the Unix time of that end. */
    private Map.@Nullable Entry<Address, Long> lastEnd;

    private TapeSweep(Sweeper.Job job, Listing indexes) throws IOException {
        this.job = job;
        this.data = TapeStores.data(job.store());
        this.notes = TapeStores.deadCopies(job.store());
        this.indexes = indexes;
    }

    static void run(Sweeper.Job job) throws FsException, IOException {
        try (Listing indexes = new Listing(Wants.MEMORY_BYTES)) {
            new TapeSweep(job, indexes).run();
        }
    }

    private void run() throws FsException, IOException {
        data.clearCaches();
        List<CartridgeRecord> cartridges = data.cartridges().all();
        indexes.add(job.store().storage(), TapeData.INDEX_PREFIX);
        indexes.forEach(this::sweep);
        save();
        for (CartridgeRecord cartridge : cartridges) {
            if (!cartridge.isEmpty() && !job.isDryRun()) {
                // A tar file without an index may be needed whole.
                boolean indexed = indexCounts.getOrDefault(cartridge.barcode(), 0)
                        >= cartridge.last().fileNumber();
                notes.putSum(
                        cartridge, indexed ? neededBytes.getOrDefault(cartridge.barcode(), 0L) : cartridge.bytes());
            }
        }
    }

    private void sweep(ObjectStorage.Info index) throws FsException, IOException {
        Address at = TapeData.addressOf(index);
        CartridgeRecord cartridge = at == null ? null : data.cartridgeOf(at);
        if (at == null || cartridge == null) {
            return;
        }
        List<TapePiece> members = data.members(cartridge.label(), at.fileNumber());
        if (members == null) {
            job.store().check(Need.READ);
            job.problem(Storages.where(data.location(), index.name())
                    + " is damaged, and the copies that this index lists are kept: "
                    + TapeStores.verifyCommand(job.store(), at.barcode()) + " reads it from the cartridge");
        } else {
            indexCounts.merge(at.barcode(), 1, Integer::sum);
            sweep(at.tarFileName(), members.stream().filter(TapePiece::isOfFile).toList(), index.modifiedSeconds());
        }
    }

    private void sweep(String tarFile, List<TapePiece> pieces, long seconds) throws FsException, IOException {
        Set<Long> before = notes.of(tarFile);
        Set<Long> dead = new HashSet<>();
        long removedCopies = 0;
        long removedBytes = 0;
        for (TapePiece piece : pieces) {
            long copies = piece.member().piece() == 0 ? 1 : 0;
            long bytes = piece.member().storedBytes();
            boolean spare =
                    seconds <= job.cutOff() && !job.isWanted(piece.copy(), seconds) && endOf(piece) <= job.cutOff();
            job.kept(spare ? 0 : copies);
            if (spare && before.contains(piece.address().offset())) {
                // A piece that is noted already has had its days as a condemned one.
                dead.add(piece.address().offset());
            } else if (spare && job.condemn(String.valueOf(piece.copy().in()), copies, bytes)) {
                dead.add(piece.address().offset());
                removedCopies += copies;
                removedBytes += bytes;
            } else {
                neededBytes.merge(piece.address().barcode(), bytes, Long::sum);
            }
        }
        job.removed("the tar file " + tarFile + ", which a repack then leaves out", removedCopies, removedBytes);
        if (!dead.equals(before)) {
            unsaved.put(tarFile, dead);
            unsavedMembers += dead.size() + 1;
        }
        if (unsavedMembers >= UNSAVED_MEMBERS) {
            save();
        }
    }

    /**
     * Returns the Unix time at which the store got the latest piece that follows this one in its copy; 0 if none does.
     * A large copy is as young as its end, and so is one that is still being written.
     */
    private long endOf(TapePiece piece) throws IOException {
        if (piece.member().isLastPiece()) {
            return 0;
        }
        if (lastEnd == null || !lastEnd.getKey().equals(piece.origin())) {
            long seconds = 0;
            List<Address> next = List.of(piece.address());
            for (int number = piece.member().piece() + 1; !next.isEmpty(); number++) {
                ObjectStorage.Info index =
                        indexes.find(TapeData.INDEX_PREFIX + next.getLast().tarFileName());
                seconds = Math.max(seconds, index == null ? Long.MAX_VALUE : index.modifiedSeconds());
                next = data.locate(piece.origin(), number);
            }
            lastEnd = Map.entry(piece.origin(), seconds);
        }
        return lastEnd.getValue();
    }

    private void save() throws FsException, IOException {
        if (!job.isDryRun()) {
            job.check();
            for (Map.Entry<String, Set<Long>> note : unsaved.entrySet()) {
                notes.put(note.getKey(), note.getValue());
            }
        }
        unsaved.clear();
        unsavedMembers = 0;
    }
}

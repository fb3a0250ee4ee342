package org.scoutfs.archive.tape;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.scoutfs.archive.SortedLines;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.store.ArchiveRecord;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.Storages;
import org.scoutfs.archive.upkeep.Listing;
import org.scoutfs.archive.upkeep.Sweeper;
import org.scoutfs.archive.upkeep.Wants;
import org.scoutfs.error.FsException;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;
import org.scoutfs.tape.cartridge.TarFile;

/**
 * Prunes a tape store: decides from the indexes which copies are no longer needed, and notes them so that repack can
 * leave them out. All pieces with the same origin are decided together, wherever they are. Not thread-safe.
 */
final class TapeSweep implements AutoCloseable {
    private final Sweeper.Job job;
    private final ArchiveStore store;
    private final TapeData data;
    private final DeadCopies notes;
    private final Listing indexes;

    /** One line for each {@link Piece}. The lines sort by origin. */
    private final SortedLines pieces;

    /**
     * One line for each piece that is no longer needed: its tar file, offset, size, and whether it is the first piece
     * of its copy.
     */
    private final SortedLines dead;

    private final Map<String, Long> neededBytes = new HashMap<>();
    private final Map<String, Integer> indexCounts = new HashMap<>();
    private Map.Entry<String, Set<Long>> lastNotes = Map.entry("", Set.of());

    /**
     * One piece of a copy, as an index lists it.
     *
     * @param seconds when its index was recorded, by the clock of the store
     */
    private record Piece(
            CopyLocation.Part origin,
            long ino,
            long version,
            long seconds,
            int number,
            boolean last,
            Address at,
            long bytes) {
        String line() {
            return origin.object() + " " + HexFormat.of().toHexDigits(origin.offset()) + " " + ino + " " + version + " "
                    + seconds + " " + number + " " + last + " " + at + " " + bytes;
        }

        static Piece parse(String line) {
            String[] words = line.split(" ", -1);
            return new Piece(
                    new CopyLocation.Part(words[0], HexFormat.fromHexDigitsToLong(words[1]), 0),
                    Long.parseLong(words[2]),
                    Long.parseLong(words[3]),
                    Long.parseLong(words[4]),
                    Integer.parseInt(words[5]),
                    Boolean.parseBoolean(words[6]),
                    Objects.requireNonNull(Address.parse(words[7])),
                    Long.parseLong(words[8]));
        }
    }

    TapeSweep(Sweeper.Job job) throws IOException {
        this.job = job;
        this.store = job.store();
        this.data = TapeStores.data(store);
        this.notes = TapeStores.deadCopies(store);

        this.indexes = new Listing(Wants.MEMORY_BYTES);
        this.pieces = new SortedLines(Wants.MEMORY_BYTES);
        this.dead = new SortedLines(Wants.MEMORY_BYTES);
    }

    void run() throws FsException, IOException {
        boolean dryRun = job.isDryRun();
        data.clearCaches();
        List<CartridgeRecord> cartridges = data.cartridges().all();
        indexes.add(store.storage(), TapeData.INDEX_PREFIX);
        indexes.forEach(this::read);
        decideAll();
        if (!dryRun) {
            job.check();
        }
        SortedLines.Cursor cursor = dead.cursor();
        indexes.forEach(index -> note(index.name().substring(TapeData.INDEX_PREFIX.length()), cursor, dryRun));
        for (CartridgeRecord cartridge : dryRun ? List.<CartridgeRecord>of() : cartridges) {
            if (!cartridge.isEmpty()) {
                // A tar file without an index may be needed whole.
                boolean indexed = indexCounts.getOrDefault(cartridge.barcode(), 0)
                        >= cartridge.last().fileNumber();
                notes.putSum(
                        cartridge, indexed ? neededBytes.getOrDefault(cartridge.barcode(), 0L) : cartridge.bytes());
            }
        }
    }

    private void read(ObjectStorage.Info index) throws IOException {
        Address address = Address.parse(index.name().substring(TapeData.INDEX_PREFIX.length()) + "@0");
        CartridgeRecord cartridge = address == null ? null : data.cartridgeOf(address);
        if (address == null || cartridge == null) {
            return;
        }
        indexCounts.merge(address.barcode(), 1, Integer::sum);
        TarFile tarFile = data.tarFile(address);
        if (tarFile == null) {
            store.checkPresent();
            job.problem(Storages.where(store.location(), index.name())
                    + " is damaged, and the copies that this index lists are kept: 'scoutfs archive verify --cartridge "
                    + address.barcode() + "' reads it from the cartridge");
            neededBytes.merge(address.barcode(), cartridge.bytes(), Math::max);
            return;
        }
        for (Member member : tarFile.members()) {
            if (!member.isVoid() && member.file().kind() == SourceFile.Kind.USER) {
                Address at = Address.of(cartridge.label(), tarFile.location(), member.offset());
                Address origin = Objects.requireNonNullElse(member.origin(), at);
                pieces.add(new Piece(
                                new CopyLocation.Part(TapeData.INDEX_PREFIX + origin.tarFileName(), origin.offset(), 0),
                                member.file().inode(),
                                member.file().dataVersion(),
                                index.modifiedSeconds(),
                                member.piece(),
                                member.isLastPiece(),
                                at,
                                member.storedBytes())
                        .line());
            }
        }
    }

    private void decideAll() throws FsException, IOException {
        SortedLines.Cursor cursor = pieces.cursor();
        List<Piece> copy = new ArrayList<>();
        for (String line = cursor.next(); line != null; line = cursor.next()) {
            Piece piece = Piece.parse(line);
            if (!copy.isEmpty() && !copy.getFirst().origin.equals(piece.origin)) {
                decide(copy);
                copy.clear();
            }
            copy.add(piece);
        }
        if (!copy.isEmpty()) {
            decide(copy);
        }
    }

    private void decide(List<Piece> copy) throws FsException, IOException {
        Piece first = copy.getFirst();
        boolean spare = copy.stream().allMatch(piece -> piece.seconds <= job.cutOff()) && !isWanted(first);
        // A copy that is noted already has had its days as a condemned one.
        boolean needed = !spare
                || !isNoted(first.at)
                        && !job.condemn(
                                first.origin.toString(),
                                copy.stream().mapToLong(Piece::bytes).sum());
        job.kept(spare ? 0 : 1);
        for (Piece piece : copy) {
            if (needed) {
                neededBytes.merge(piece.at.barcode(), piece.bytes, Long::sum);
            } else {
                dead.add(piece.at.tarFileName() + " " + piece.at.offset() + " " + piece.bytes + " "
                        + (piece.number == 0));
            }
        }
    }

    private boolean isNoted(Address piece) throws IOException {
        if (!lastNotes.getKey().equals(piece.tarFileName())) {
            lastNotes = Map.entry(piece.tarFileName(), notes.of(piece.tarFileName()));
        }
        return lastNotes.getValue().contains(piece.offset());
    }

    /**
     * If no record of this store leads to a wanted version, any copy of it stays, because it may be the only one left.
     */
    private boolean isWanted(Piece copy) throws FsException, IOException {
        Address own = TapeObject.origin(new CopyLocation(new ObjectName(copy.ino, copy.version, ""), copy.origin));
        List<ArchiveRecord> records = job.wanted(copy.ino, copy.version);
        boolean elsewhere = false;
        for (ArchiveRecord record : records) {
            Address origin = record.store() == store.id() ? TapeObject.origin(record.location()) : null;
            if (origin != null && (origin.equals(own) || data.pieces(origin).isEmpty())) {
                return true;
            }
            elsewhere |= origin != null;
        }
        return !records.isEmpty() && !elsewhere || job.isInDoubt(copy.ino, copy.version);
    }

    private void note(String tarFile, SortedLines.Cursor cursor, boolean dryRun) throws IOException {
        Set<Long> before = notes.of(tarFile);
        Set<Long> now = new HashSet<>();
        long copies = 0;
        long bytes = 0;
        while (cursor.seek(tarFile + " ")) {
            String[] words = Objects.requireNonNull(cursor.next()).split(" ", -1);
            long offset = Long.parseLong(words[1]);
            if (now.add(offset) && !before.contains(offset)) {
                bytes += Long.parseLong(words[2]);
                copies += Boolean.parseBoolean(words[3]) ? 1 : 0;
            }
        }
        if (!dryRun && !now.equals(before)) {
            notes.put(tarFile, now);
        }
        job.removed("the tar file " + tarFile + ", which a repack then leaves out", copies, bytes);
    }

    @Override
    public void close() throws IOException {
        try (indexes;
                pieces) {
            dead.close();
        }
    }
}

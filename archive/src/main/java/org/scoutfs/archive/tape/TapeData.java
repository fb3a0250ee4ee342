package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Label;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.TarFile;
import org.scoutfs.tape.cartridge.TarLocation;

/**
 * The control data of one tape store. Only the process that has the drives changes it; other processes call
 * {@link #clearCaches} to see the changes. Thread-safe.
 */
public final class TapeData {
    /** The name prefix of the indexes of tar files. The records of files name their copies with this prefix too. */
    public static final String INDEX_PREFIX = "tape/archives/";

    /** The number of indexes that are cached. Each takes up to about 15 MB. */
    private static final int CACHED_INDEXES = 6;

    private final ObjectStorage storage;
    private final long storeId;
    private final CartridgeRecords cartridges;
    private final PieceLists lists;
    private final RecentCache<String, TarFile> indexes = new RecentCache<>(CACHED_INDEXES);

    /**
     * Caches the pieces of large files. Such a file is opened again for each slice that is staged, and its pieces are
     * spread over many indexes.
     */
    private final RecentCache<Address, List<TapePiece>> large = new RecentCache<>(4);

    /** Tape files of unseen cartridges in which this process has found no index. */
    private final Set<String> withoutIndex = ConcurrentHashMap.newKeySet();

    public TapeData(ObjectStorage storage, long storeId) {
        this.storage = storage;
        this.storeId = storeId;
        this.cartridges = new CartridgeRecords(storage);
        this.lists = new PieceLists(storage);
    }

    public long storeId() {
        return storeId;
    }

    public String location() {
        return storage.location();
    }

    /** Returns the store's id in the form that cartridge labels use. */
    public String store() {
        return HexFormat.of().toHexDigits(storeId);
    }

    /** Reads the settings from the storage; they are not cached. */
    public TapeSettings settings() throws IOException {
        return TapeSettings.read(storage);
    }

    public CartridgeRecords cartridges() {
        return cartridges;
    }

    /**
     * Records consecutive tar files that are safely on a cartridge of the store, with one write of its record. Safe to
     * repeat, and it is repeated after an interruption.
     */
    public void record(Label label, List<TarFile> tarFiles) throws IOException {
        recordIndexes(label, tarFiles);
        cartridges.change(label, record -> {
            CartridgeRecord next = record;
            for (TarFile tarFile : tarFiles) {
                next = next.appended(tarFile);
            }
            return next;
        });
    }

    /**
     * Stores the indexes of tar files like {@link #record}, but does not change the cartridge record, because the
     * earlier tar files may be unknown.
     */
    public void recordIndexes(Label label, List<TarFile> tarFiles) throws IOException {
        for (TarFile tarFile : tarFiles) {
            String name = Address.of(label, tarFile.location(), 0).tarFileName();
            storage.put(INDEX_PREFIX + name, tarFile.text(label).getBytes(US_ASCII));
            indexes.put(name, tarFile);
        }
        lists.add(label, tarFiles);
    }

    /** Remembers that the tape file at an address was read and has no index. */
    public void noteWithoutIndex(Address archive) {
        withoutIndex.add(archive.tarFileName());
    }

    /**
     * Returns the next tape file to read after a rebuild, in the search for the first piece of a copy whose index the
     * store lacks. Returns null if the store has the indexes of all pieces, or if no unseen cartridge is known to hold
     * that piece.
     */
    public @Nullable Address nextUnreadTarFile(Address origin) throws IOException {
        // Clears the cached addresses of pieces, because another process may have read more indexes meanwhile.
        lists.clearCache();
        TapePiece before = null;
        int number = 0;
        for (TapePiece piece = piece(origin, 0); piece != null; piece = piece(origin, ++number)) {
            if (piece.member().isLastPiece()) {
                return null;
            }
            before = piece;
        }
        for (Address address : locate(origin, number)) {
            if (stateIs(address, CartridgeRecord.State.UNSEEN)
                    && !withoutIndex.contains(address.tarFileName())
                    && !hasIndex(address)) {
                return address;
            }
        }
        Address near = before == null ? origin : before.address();
        List<CartridgeRecord> candidates = cartridges.all().stream()
                .filter(record -> record.state() == CartridgeRecord.State.UNSEEN
                        && record.origins().containsKey(origin.labelling()))
                .sorted(Comparator.comparing(record -> record.label().labelling() != near.labelling()))
                .toList();
        for (CartridgeRecord record : candidates) {
            CartridgeRecord.Span span = Objects.requireNonNull(record.origins().get(origin.labelling()));
            int from = record.label().labelling() == near.labelling() ? near.fileNumber() : 0;
            Set<Address> known = new HashSet<>(indexed(record.barcode()));
            for (int file = Math.max(from, span.first()); file <= span.last(); file++) {
                Address next = address(record.label(), file);
                if (!known.contains(next) && !withoutIndex.contains(next.tarFileName())) {
                    return next;
                }
            }
        }
        return null;
    }

    private boolean stateIs(Address address, CartridgeRecord.State state) throws IOException {
        CartridgeRecord cartridge = cartridgeOf(address);
        return cartridge != null && cartridge.state() == state;
    }

    private boolean hasIndex(Address address) throws IOException {
        return storage.info(INDEX_PREFIX + address.tarFileName()) != null;
    }

    /**
     * Adds the members of an already recorded tar file to the lists by which later pieces and repacked copies are
     * found, where they are missing.
     */
    public void recordPieces(Label label, TarFile tarFile) throws IOException {
        lists.add(label, List.of(tarFile));
    }

    /** Returns the highest tape file number that the cartridge record or a stored index names. */
    public int lastFileNumber(CartridgeRecord cartridge) throws IOException {
        return indexed(cartridge.barcode()).stream()
                .filter(index -> index.labelling() == cartridge.label().labelling())
                .mapToInt(Address::fileNumber)
                .reduce(cartridge.last().fileNumber(), Math::max);
    }

    /**
     * Returns the last tar file of a cartridge up to which the store has all indexes. This is earlier than the last tar
     * file in the cartridge record if the warm place went back in time under a running agent, which then wrote the
     * record again.
     */
    public TarLocation lastIndexed(CartridgeRecord record) throws IOException {
        Label label = record.label();
        BitSet files = new BitSet();
        indexed(label.barcode()).stream()
                .filter(index -> index.labelling() == label.labelling())
                .forEach(index -> files.set(index.fileNumber()));
        int last = files.nextClearBit(1) - 1;
        if (last >= record.last().fileNumber()) {
            return record.last();
        }
        TarFile tarFile = last == 0 ? null : tarFile(label, last);
        return tarFile == null ? CartridgeRecord.of(label).last() : tarFile.location();
    }

    /** Returns the address of the tar file that an index lists, or null if the object has another name. */
    static @Nullable Address addressOf(ObjectStorage.Info index) {
        return Address.parse(index.name().substring(INDEX_PREFIX.length()) + "@0");
    }

    private List<Address> indexed(String barcode) throws IOException {
        List<Address> all = new ArrayList<>();
        storage.forEach(INDEX_PREFIX + barcode + "/", object -> {
            Address index = addressOf(object);
            return index == null || all.add(index);
        });
        return all;
    }

    /** Removes the control data that belongs to the replaced or retired labellings of a cartridge. Safe to repeat. */
    public void removeFormerTarFiles(String barcode) throws IOException {
        CartridgeRecord now = cartridges.get(barcode);
        for (Address index : indexed(barcode)) {
            if (now == null
                    ? cartridges.isRetired(barcode, index.labelling())
                    : now.label().labelling() != index.labelling()) {
                remove(index);
            }
        }
    }

    private void remove(Address index) throws IOException {
        TarFile tarFile = tarFile(index);
        Set<String> origins = new TreeSet<>();
        for (Member member : tarFile == null ? List.<Member>of() : tarFile.members()) {
            if (member.origin() != null) {
                origins.add(member.origin().tarFileName());
            }
        }
        for (String list : origins) {
            lists.remove(list, index.tarFileName());
        }
        DeadCopies.remove(storage, index);
        storage.delete(List.of(INDEX_PREFIX + index.tarFileName()));
    }

    /** Returns the Unix time at which a tar file was recorded, or {@code unknown} if it has no index. */
    long recordedSeconds(Label label, int fileNumber, long unknown) throws IOException {
        ObjectStorage.Info index =
                storage.info(INDEX_PREFIX + address(label, fileNumber).tarFileName());
        return index == null ? unknown : index.modifiedSeconds();
    }

    /** Returns the address at which a tape file begins. */
    public static Address address(Label label, int fileNumber) {
        return new Address(label.barcode(), label.labelling(), fileNumber, 0);
    }

    /** Returns a tar file of a cartridge, or null if its index is missing or damaged. */
    public @Nullable TarFile tarFile(Label label, int fileNumber) throws IOException {
        return tarFile(address(label, fileNumber));
    }

    /** Returns the members of a tar file that are not void, or null if its index is missing or damaged. */
    public @Nullable List<TapePiece> members(Label label, int fileNumber) throws IOException {
        TarFile tarFile = tarFile(label, fileNumber);
        return tarFile == null
                ? null
                : tarFile.members().stream()
                        .filter(member -> !member.isVoid())
                        .map(member -> new TapePiece(
                                Address.of(label, tarFile.location(), member.offset()), tarFile.location(), member))
                        .toList();
    }

    /** Returns the members of a tar file as far as the store knows them. */
    List<TapePiece> knownMembers(Label label, int fileNumber) throws IOException {
        return Objects.requireNonNullElse(members(label, fileNumber), List.of());
    }

    /** Returns the members with the bytes of a piece on other cartridges, the best first. */
    List<TapePiece> copiesOf(TapePiece piece) throws IOException {
        Member member = piece.member();
        List<TapePiece> copies = new ArrayList<>();
        for (Address address : locate(piece.origin(), member.piece())) {
            TapePiece copy = address.barcode().equals(piece.address().barcode())
                    ? null
                    : pieceAt(address, piece.origin(), member.piece());
            if (copy != null && copy.member().parts().equals(member.parts())) {
                copies.add(copy);
            }
        }
        return copies;
    }

    /** Returns the tar file that contains an address, or null if its index is missing or damaged. */
    public @Nullable TarFile tarFile(Address address) throws IOException {
        TarFile tarFile = indexes.get(address.tarFileName());
        if (tarFile == null) {
            try {
                String text = new String(storage.get(INDEX_PREFIX + address.tarFileName()), US_ASCII);
                tarFile = TarFile.parse(text, address.labelling(), address.fileNumber());
            } catch (NoSuchFileException | IllegalArgumentException e) {
                return null;
            }
            indexes.put(address.tarFileName(), tarFile);
        }
        return tarFile;
    }

    /**
     * Returns the record of the cartridge that an address is on, or null if the cartridge is unknown or was relabelled.
     */
    public @Nullable CartridgeRecord cartridgeOf(Address address) throws IOException {
        CartridgeRecord record = cartridges.get(address.barcode());
        return record != null && record.label().labelling() == address.labelling() ? record : null;
    }

    /**
     * Returns the addresses where a piece can be read, best first: newer before older, and suspect cartridges last.
     * Reads no index.
     */
    public List<Address> locate(Address origin, int piece) throws IOException {
        List<Address> sound = new ArrayList<>();
        List<Address> suspect = new ArrayList<>();
        for (Address address : lists.of(origin, piece).reversed()) {
            CartridgeRecord cartridge = cartridgeOf(address);
            if (cartridge != null && cartridge.state() != CartridgeRecord.State.LOST) {
                (cartridge.isTrusted() ? sound : suspect).add(address);
            }
        }
        sound.addAll(suspect);
        return sound;
    }

    /** Returns the worst state among the cartridges from which the pieces of a copy would be read. Reads no index. */
    public CartridgeRecord.State stateOf(Address origin) throws IOException {
        CartridgeRecord.State worst = CartridgeRecord.State.OPEN;
        for (int piece = 0; !lists.of(origin, piece).isEmpty(); piece++) {
            CartridgeRecord.State best = CartridgeRecord.State.LOST;
            for (Address address : lists.of(origin, piece)) {
                best = Collections.min(List.of(best, stateAt(address)));
            }
            worst = Collections.max(List.of(worst, best));
        }
        return worst;
    }

    private CartridgeRecord.State stateAt(Address address) throws IOException {
        CartridgeRecord cartridge = cartridgeOf(address);
        if (cartridge != null) {
            // On an unseen cartridge, a tar file with a stored index counts as read: an index that was stored after a
            // rebuild proves that.
            boolean read =
                    cartridge.state() == CartridgeRecord.State.UNSEEN && cartridge.isTrusted() && hasIndex(address);
            return read ? CartridgeRecord.State.FULL : cartridge.state();
        }
        return cartridges.damaged().contains(address.barcode())
                ? CartridgeRecord.State.SUSPECT
                : CartridgeRecord.State.LOST;
    }

    /** Returns all pieces of a copy in order, or an empty list if one of them is on none of the store's cartridges. */
    public List<TapePiece> pieces(Address origin) throws IOException {
        List<TapePiece> known = large.get(origin);
        if (known != null && isCurrent(origin, known)) {
            return known;
        }
        List<TapePiece> pieces = new ArrayList<>();
        while (pieces.isEmpty() || !pieces.getLast().member().isLastPiece()) {
            TapePiece next = piece(origin, pieces.size());
            if (next == null) {
                return List.of();
            }
            pieces.add(next);
        }
        if (pieces.size() > 1) {
            large.put(origin, pieces);
        }
        return pieces;
    }

    private boolean isCurrent(Address origin, List<TapePiece> pieces) throws IOException {
        for (TapePiece piece : pieces) {
            if (locate(origin, piece.member().piece()).indexOf(piece.address()) != 0) {
                return false;
            }
        }
        return true;
    }

    private @Nullable TapePiece piece(Address origin, int number) throws IOException {
        for (Address address : locate(origin, number)) {
            TapePiece piece = pieceAt(address, origin, number);
            if (piece != null) {
                return piece;
            }
        }
        return null;
    }

    /** Returns the piece at an address, or null unless the index shows the given piece of the given copy there. */
    public @Nullable TapePiece pieceAt(Address address, Address origin, int number) throws IOException {
        TarFile tarFile = tarFile(address);
        Member member = tarFile == null ? null : memberAt(tarFile, address.offset());
        return tarFile != null
                        && member != null
                        && !member.isVoid()
                        && member.piece() == number
                        && origin.equals(Objects.requireNonNullElse(member.origin(), address))
                ? new TapePiece(address, tarFile.location(), member)
                : null;
    }

    private static @Nullable Member memberAt(TarFile tarFile, long offset) {
        List<Member> members = tarFile.members();
        for (int from = 0, to = members.size(); from < to; ) {
            int middle = (from + to) >>> 1;
            if (members.get(middle).offset() == offset) {
                return members.get(middle);
            } else if (members.get(middle).offset() < offset) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return null;
    }

    /** Clears all caches, because another process may have changed the control data. */
    public void clearCaches() {
        cartridges.clearCache();
        lists.clearCache();
        indexes.clear();
        large.clear();
    }
}

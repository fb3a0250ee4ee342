package org.scoutfs.archive.tape.layout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.NoSuchFileException;
import java.util.Collections;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.storage.ObjectStorage;
import org.scoutfs.archive.storage.RejectedObjectException;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.tape.cartridges.TapePiece;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;

/**
 * Copies on tape that are wanted outside of their files, as by {@code undelete}. The process with the drives reads them
 * into the warm place, where they stay for a day. All threads.
 */
public final class FetchedCopies implements TapeReader {
    /** An empty object for each copy that is wanted. */
    public static final String ORDERS = "tape/fetch/orders/";

    /** Empty if all pieces of the copy are there; else why they are not. */
    public static final String RESULTS = "tape/fetch/results/";

    /** {@code KEY.PIECE}: the stored parts of a piece. */
    public static final String PIECES = "tape/fetch/pieces/";

    private final ObjectStorage storage;
    private final Address origin;
    private final boolean orders;
    private volatile boolean complete;

    /** @param orders whether it orders a copy that is not there */
    FetchedCopies(ObjectStorage storage, Address origin, boolean orders) {
        this.orders = orders;
        this.storage = storage;
        this.origin = origin;
    }

    static void order(ObjectStorage storage, Address origin) throws IOException {
        if (storage.info(ORDERS + key(origin)) == null) {
            storage.put(ORDERS + key(origin), new byte[0]);
        }
    }

    public static String key(Address origin) {
        return origin.toString().replace('/', '.').replace('@', '=');
    }

    /** Null if it is no {@link #key}. */
    public static @Nullable Address originOf(String key) {
        return Address.parse(key.replace('.', '/').replace('=', '@'));
    }

    public static String nameOf(Address origin, int piece) {
        return PIECES + key(origin) + "." + piece;
    }

    @Override
    public void read(long storeId, CopyLocation place, TapePiece piece, Member.Part part, MemorySegment to)
            throws IOException {
        Member member = piece.member();
        int index = Collections.binarySearch(member.parts(), part, Comparator.comparingLong(Member.Part::number));
        try {
            String failure = complete ? "" : new String(storage.get(RESULTS + key(origin)), UTF_8);
            if (!failure.isEmpty()) {
                throw new RejectedObjectException(failure);
            }
            complete = true;
            storage.read(nameOf(origin, member.piece()), (long) index * member.partBytes(), to.asByteBuffer());
        } catch (NoSuchFileException e) {
            complete = false;
            throw missing(storeId, place, piece.address());
        }
    }

    @Override
    public void readIndex(long storeId, CopyLocation place, Address archive) throws IOException {
        ObjectStorage.Info result = storage.info(RESULTS + key(origin));
        if (result != null && result.bytes() > 0) {
            throw new RejectedObjectException(new String(storage.get(RESULTS + key(origin)), UTF_8));
        }
        throw missing(storeId, place, archive);
    }

    private OnTapeException missing(long storeId, CopyLocation place, Address address) throws IOException {
        if (orders) {
            order(storage, origin);
        }
        return new OnTapeException(storeId, place, address);
    }
}

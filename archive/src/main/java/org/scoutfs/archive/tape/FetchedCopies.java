package org.scoutfs.archive.tape;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.NoSuchFileException;
import java.util.Collections;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.backend.ObjectStorage;
import org.scoutfs.archive.backend.RejectedObjectException;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;

/**
 * Reads copies on tape that are needed outside of their files, for example by {@code undelete}. The process with the
 * drives copies them into the warm place, where they stay for a day. Thread-safe.
 */
public final class FetchedCopies implements TapeReader {
    /** The name prefix of orders. An order is an empty object that asks for one copy. */
    public static final String ORDERS = "tape/fetch/orders/";

    /**
     * The name prefix of results. A result is empty if all pieces of the copy were fetched; otherwise it says why they
     * were not.
     */
    public static final String RESULTS = "tape/fetch/results/";

    /** The name prefix of fetched pieces. The object {@code KEY.PIECE} holds the stored parts of one piece. */
    public static final String PIECES = "tape/fetch/pieces/";

    private final ObjectStorage storage;
    private final Address origin;
    private final boolean orders;
    private volatile boolean complete;

    /** @param orders whether a read asks the process with the drives to fetch the copy, if it has not been fetched */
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

    /** Returns the origin that a {@link #key} stands for, or null if the text is not a key. */
    public static @Nullable Address originOf(String key) {
        return Address.parse(key.replace('.', '/').replace('=', '@'));
    }

    public static String nameOf(Address origin, int piece) {
        return PIECES + key(origin) + "." + piece;
    }

    @Override
    public void read(long storeId, CopyLocation location, TapePiece piece, Member.Part part, MemorySegment to)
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
            throw missing(storeId, location, piece.address());
        }
    }

    @Override
    public void readIndex(long storeId, CopyLocation location, Address tarFile) throws IOException {
        ObjectStorage.Info result = storage.info(RESULTS + key(origin));
        if (result != null && result.bytes() > 0) {
            throw new RejectedObjectException(new String(storage.get(RESULTS + key(origin)), UTF_8));
        }
        throw missing(storeId, location, tarFile);
    }

    private OnTapeException missing(long storeId, CopyLocation location, Address address) throws IOException {
        if (orders) {
            order(storage, origin);
        }
        return new OnTapeException(storeId, location, address);
    }
}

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
import org.scoutfs.archive.store.Place;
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
    private volatile boolean complete;

    FetchedCopies(ObjectStorage storage, Address origin) {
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
    public void read(long storeId, Place place, TapePiece piece, Member.Part part, MemorySegment to)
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
            throw new OnTapeException(storeId, place, piece.address());
        }
    }
}

package org.scoutfs.archive.tape;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.store.ArchiveStore;
import org.scoutfs.archive.store.CopyLocation;
import org.scoutfs.archive.store.ObjectName;
import org.scoutfs.archive.store.ObjectTable;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;

/**
 * A copy on tape, seen as an object: its stored parts in order, followed by a table that is built from the checksums in
 * the indexes. Records, checksums and staging therefore work as in any other store.
 */
public final class TapeObject {
    private final List<Member> members;
    private final ObjectTable table;
    private final long contentBytes;

    /** @param members all pieces, in order */
    public TapeObject(List<Member> members) {
        this.members = List.copyOf(members);
        this.contentBytes = members.stream().mapToLong(Member::storedBytes).sum();
        SourceFile file = members.getFirst().file();
        SequencedMap<Long, String> sums = new LinkedHashMap<>();
        members.forEach(member -> member.parts().forEach(part -> sums.put(part.number(), part.sha256())));
        this.table = new ObjectTable(file.inode(), file.dataVersion(), file.sizeBytes(), contentBytes, sums);
    }

    /** Returns the location to put into the file's record. It stays valid when the pieces are moved. */
    public CopyLocation location(Address origin) {
        return location(name(), origin, contentBytes);
    }

    static CopyLocation location(ObjectName name, Address origin, long bytes) {
        return new CopyLocation(
                name, new CopyLocation.Part(TapeData.INDEX_PREFIX + origin.tarFileName(), origin.offset(), bytes));
    }

    static TapeObject of(List<TapePiece> pieces) {
        return new TapeObject(pieces.stream().map(TapePiece::member).toList());
    }

    /** Returns the address where the first piece of a copy was first written, or null if the copy is not on tape. */
    public static @Nullable Address origin(CopyLocation location) {
        CopyLocation.Part part = location.in();
        return part == null || !part.object().startsWith(TapeData.INDEX_PREFIX)
                ? null
                : Address.parse(part.object().substring(TapeData.INDEX_PREFIX.length()) + "@" + part.offset());
    }

    ObjectName name() {
        return table.name();
    }

    long bytes() {
        return contentBytes + table.length();
    }

    /** Reads a whole part. */
    @FunctionalInterface
    interface Parts {
        void read(int piece, Member.Part part, MemorySegment to) throws IOException;
    }

    /**
     * Fills a buffer from this object, either from its table of checksums or with exactly one whole part. Returns false
     * if the range is outside the object.
     */
    boolean read(ByteBuffer to, long position, Parts parts) throws IOException {
        if (position < 0 || position + to.remaining() > bytes()) {
            return false;
        }
        if (position >= contentBytes) {
            table.read(to, (int) (position - contentBytes));
            return true;
        }
        int piece = 0;
        long part = position / ArchiveStore.PART_BYTES;
        for (; part >= members.get(piece).parts().size(); piece++) {
            part -= members.get(piece).parts().size();
        }
        parts.read(piece, members.get(piece).parts().get((int) part), MemorySegment.ofBuffer(to));
        to.position(to.limit());
        return true;
    }
}

package org.scoutfs.archive.store;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.archive.tape.cartridges.TapeData;
import org.scoutfs.tape.cartridge.Address;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.SourceFile;

/**
 * A copy on tape, seen as an object: its stored parts one behind the other, then a table that is made of the sums in
 * the indexes. So records, checksums and staging are those of any store.
 */
public final class TapeObject {
    private final List<Member> members;
    private final byte[] table;
    private final long contentBytes;
    private final ObjectName name;

    /** @param members all pieces, in order */
    public TapeObject(List<Member> members) {
        this.members = List.copyOf(members);
        this.contentBytes = members.stream().mapToLong(Member::storedBytes).sum();
        SourceFile file = members.getFirst().file();
        ObjectFooter.Form form = contentBytes == file.sizeBytes() ? ObjectFooter.Form.FULL : ObjectFooter.Form.SPARSE;
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Member member : members) {
            for (Member.Part part : member.parts()) {
                if (form == ObjectFooter.Form.SPARSE) {
                    out.writeBytes(ObjectWriter.number(part.number()));
                }
                out.writeBytes(HexFormat.of().parseHex(part.sha256()));
            }
        }
        if (form == ObjectFooter.Form.SPARSE) {
            out.writeBytes(ObjectWriter.number(out.size() / form.entryBytes));
        }
        out.writeBytes(new ObjectFooter(form, file.sizeBytes(), file.inode(), file.dataVersion()).bytes());
        this.table = out.toByteArray();
        this.name = new ObjectName(
                file.inode(), file.dataVersion(), Digests.hex(Digests.sha256().digest(table)));
    }

    /** For the record of the file. It stays true when the pieces are moved. */
    public Place place(Address origin) {
        return new Place(name, new Place.Part(TapeData.ARCHIVES + origin.archive(), origin.offset(), contentBytes));
    }

    /** Where the first piece of a copy was first written; null if it is not on tape. */
    public static @Nullable Address origin(Place place) {
        Place.Part part = place.in();
        return part == null || !part.object().startsWith(TapeData.ARCHIVES)
                ? null
                : Address.parse(part.object().substring(TapeData.ARCHIVES.length()) + "@" + part.offset());
    }

    ObjectName name() {
        return name;
    }

    long bytes() {
        return contentBytes + table.length;
    }

    /** Reads a whole part. */
    @FunctionalInterface
    interface Parts {
        void read(int piece, Member.Part part, MemorySegment to) throws IOException;
    }

    /** As {@link ObjectBytes#read}, of the table or of one whole part. */
    boolean read(ByteBuffer to, long position, Parts parts) throws IOException {
        if (position < 0 || position + to.remaining() > bytes()) {
            return false;
        }
        if (position >= contentBytes) {
            to.put(table, (int) (position - contentBytes), to.remaining());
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

package org.scoutfs.archive.tape;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;
import org.scoutfs.tape.cartridge.Contents;
import org.scoutfs.tape.cartridge.Member;
import org.scoutfs.tape.cartridge.Transfer;

/** Supplies the bytes of a member to a writer, one part at a time. Not thread-safe. */
final class PieceContents implements Contents {
    private final Member member;
    private final Parts parts;
    private final MemorySegment buffer;
    private int index = -1;

    /** Reads a part into the start of a buffer, and verifies its checksum. */
    @FunctionalInterface
    interface Parts {
        void read(Member.Part part, MemorySegment to) throws IOException;
    }

    private PieceContents(Member member, Parts parts, MemorySegment buffer) {
        this.member = member;
        this.parts = parts;
        this.buffer = buffer;
    }

    /**
     * Adds a copy of a piece to a writer. The first part is read beforehand, so that most failures leave no void member
     * on tape.
     *
     * @return why the bytes could not be read, or null if the copy was added
     * @throws IOException if the writer fails
     */
    static @Nullable IOException copy(TapePiece piece, Parts parts, MemorySegment buffer, CartridgeWriter writer)
            throws IOException {
        PieceContents contents = new PieceContents(piece.member(), parts, buffer);
        try {
            if (!piece.member().parts().isEmpty()) {
                contents.readNext();
            }
        } catch (IOException e) {
            return e;
        }
        Transfer transfer = Transfer.copyOf(piece.member(), piece.address(), contents);
        return writer.add(transfer) ? null : transfer.failure().orElseThrow();
    }

    private void readNext() throws IOException {
        parts.read(member.parts().get(++index), buffer);
    }

    /** Reads from the current or the next part. The caller must ask for the stored parts in order. */
    @Override
    public int read(long offset, MemorySegment into) throws IOException {
        if (member.parts().get(index).number() != offset / member.partBytes()) {
            readNext();
        }
        long from = offset % member.partBytes();
        long count = Math.min(into.byteSize(), member.bytesOf(member.parts().get(index)) - from);
        MemorySegment.copy(buffer, from, into, 0, count);
        return (int) count;
    }

    @Override
    public void checkUnchanged() {
        // The contents cannot have changed, because each part has matched its checksum.
    }
}

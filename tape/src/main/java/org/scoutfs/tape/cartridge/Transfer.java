package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A file on its way to tape: how far it is, and its sums so far. It can go from one full cartridge to the next. */
public final class Transfer {
    final SourceFile file;
    final Contents contents;
    final FileSums sums;

    int nextPiece;
    long nextOffset;

    /** Of the pieces so far. */
    int partBytes;

    /** Whether all that was written of it is confirmed, and more is to come. */
    boolean waiting = true;

    @Nullable
    IOException failure;

    /** Null until the first piece is begun. */
    @Nullable
    Address origin;

    /** The one piece that is copied; null if it is a whole file. */
    private final @Nullable Member copied;

    public Transfer(SourceFile file, Contents contents) {
        this(file, contents, null);
    }

    private Transfer(SourceFile file, Contents contents, @Nullable Member copied) {
        this.file = file;
        this.contents = contents;
        this.copied = copied;
        this.sums = new FileSums(copied == null && contents.wantsPlainSum());
    }

    /**
     * Copies one member as it is, with the same parts.
     *
     * @param address where it is now
     * @param contents gives only bytes that were compared with the sums of the member
     */
    public static Transfer copyOf(Member member, Address address, Contents contents) {
        Transfer transfer = new Transfer(member.file(), contents, member);
        transfer.origin = member.origin() == null ? address : member.origin();
        return transfer;
    }

    /**
     * Goes on after a failure or a restart. The state of a SHA-256 cannot be stored, so this reads from the source what
     * is on tape already.
     *
     * @param confirmed the first pieces of the file, in order, without the last
     * @param first where the first of them is
     * @throws IOException if the source does not have their bytes; begin the file anew
     */
    public static Transfer resume(Contents contents, List<Member> confirmed, Address first) throws IOException {
        Transfer transfer = new Transfer(confirmed.getFirst().file(), contents);
        transfer.partBytes = confirmed.getFirst().partBytes();
        transfer.origin = first;
        MemorySegment buffer = MemorySegment.ofArray(new byte[transfer.partBytes]);
        for (Member piece : confirmed) {
            if (!transfer.isContinuedBy(piece)) {
                throw new IllegalArgumentException("piece " + piece.piece() + " of "
                        + piece.file().path() + " is void, is the last, or does not follow those before it");
            }
            for (Member.Part part : piece.parts()) {
                transfer.hashAgain(part, buffer);
            }
            transfer.nextPiece++;
            transfer.nextOffset = piece.to();
        }
        return transfer;
    }

    /** Why the source has failed, if it has. */
    public Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }

    Piece plan(Limits limits) throws IOException {
        return copied == null
                ? Piece.plan(file, contents, nextPiece, nextOffset, limits)
                : new Piece(
                        file,
                        copied.piece(),
                        copied.from(),
                        copied.to(),
                        copied.partBytes(),
                        copied.parts().stream().map(Member.Part::number).toList());
    }

    boolean endsWith(Piece piece) {
        return copied != null || piece.isLast();
    }

    /** The plain sum, after the last piece; null if there is none. */
    @Nullable
    String endFile(long size) {
        return copied == null ? sums.endFile(size) : copied.sha256();
    }

    void readFully(long offset, MemorySegment into) throws IOException {
        for (long done = 0; done < into.byteSize(); ) {
            int count = contents.read(offset + done, into.asSlice(done));
            if (count <= 0) {
                throw new IOException(file.path() + " has shrunk: it ends at byte " + (offset + done) + " instead of "
                        + file.sizeBytes());
            }
            done += count;
        }
    }

    private boolean isContinuedBy(Member piece) {
        return piece.file().equals(file)
                && piece.piece() == nextPiece
                && piece.from() == nextOffset
                && piece.partBytes() == partBytes
                && !piece.isVoid()
                && !piece.isLastPiece();
    }

    private void hashAgain(Member.Part part, MemorySegment buffer) throws IOException {
        readFully(part.number() * partBytes, buffer);
        sums.beginPart(part.number() * partBytes);
        sums.add(buffer);
        if (!sums.endPart().equals(part.sha256())) {
            throw new IOException(
                    "part " + part.number() + " of " + file.path() + " is not what is on tape; write the file anew");
        }
    }
}

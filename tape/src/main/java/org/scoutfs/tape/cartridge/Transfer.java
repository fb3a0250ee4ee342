package org.scoutfs.tape.cartridge;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A file that is being written to tape: its progress and its checksums so far. A transfer can continue from a full
 * cartridge on the next one.
 */
public final class Transfer {
    final SourceFile file;
    final Contents contents;
    final FileSums sums;

    int nextPiece;
    long nextOffset;

    /** The part size of the pieces written so far. */
    int partBytes;

    /**
     * Whether the transfer may be added to an appender: everything written so far is confirmed, and more is to come.
     */
    boolean waiting = true;

    @Nullable
    IOException failure;

    /** The address of the first piece; null until that piece is begun. */
    @Nullable
    Address origin;

    /** The single member that this transfer copies; null if it writes a whole file. */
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
     * Returns a transfer that copies one member unchanged, with the same parts.
     *
     * @param address the current address of the member
     * @param contents must return only bytes that were verified against the member's checksums
     */
    public static Transfer copyOf(Member member, Address address, Contents contents) {
        Transfer transfer = new Transfer(member.file(), contents, member);
        transfer.origin = member.origin() == null ? address : member.origin();
        return transfer;
    }

    /**
     * Resumes a transfer after a failure or a restart. The state of a SHA-256 cannot be stored, so the bytes that are
     * already on tape are read from the source again.
     *
     * @param confirmed the first pieces of the file, in order; the file's last piece must not be among them
     * @param first the address of the first piece
     * @throws IOException if the source no longer has the same bytes; the file must then be written from its start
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

    /** Returns the failure of the source, if there was one. */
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

    /** Returns the plain checksum of the whole file after its last piece, or null if none is computed. */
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
            throw new IOException("part " + part.number() + " of " + file.path()
                    + " is not what is on tape; write the file again from its start");
        }
    }
}

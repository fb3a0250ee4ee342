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

    public Transfer(SourceFile file, Contents contents) {
        this.file = file;
        this.contents = contents;
        this.sums = new FileSums(contents.wantsPlainSum());
    }

    /**
     * Goes on after a failure or a restart. The state of a SHA-256 cannot be stored, so this reads from the source what
     * is on tape already.
     *
     * @param confirmed the first pieces of the file, in order, without the last
     * @throws IOException if the source does not have their bytes; begin the file anew
     */
    public static Transfer resume(Contents contents, List<Member> confirmed) throws IOException {
        Transfer transfer = new Transfer(confirmed.getFirst().file(), contents);
        transfer.partBytes = confirmed.getFirst().partBytes();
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

package org.scoutfs.tape.cartridge;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file or a piece of one in an archive, as the index has it.
 *
 * @param piece counted from 0
 * @param from the offset in the file of the first byte, and {@code to} that behind the last
 * @param offset where the first of the parts begins, in bytes from the start of the tape file
 * @param parts those that are stored, in order; all others are holes
 * @param sha256 the plain sum of the whole file; only in its last piece, and only if it was wanted
 * @param origin where the first piece of this copy of the file was first written; null in that member itself. It joins
 *     pieces, and stays when they are copied to other cartridges
 * @param voidReason why these are not the file's bytes; null if they are
 */
public record Member(
        SourceFile file,
        int piece,
        long from,
        long to,
        long offset,
        int partBytes,
        List<Part> parts,
        @Nullable String sha256,
        @Nullable Address origin,
        @Nullable String voidReason) {
    static final int MAX_PART_BYTES = 4 << 20;

    /** The bytes of the file from {@code number * partBytes} on. Only the last one of a file is shorter. */
    public record Part(long number, String sha256) {}

    public Member {
        parts = List.copyOf(parts);
        boolean valid = piece >= 0 && from >= 0 && from <= to && to <= file.sizeBytes() && offset >= 0;
        valid &= partBytes > 0 && partBytes <= MAX_PART_BYTES && from % partBytes == 0;
        long next = valid ? from / partBytes : 0;
        for (Part part : parts) {
            valid = valid && part.number() >= next && part.number() < Math.ceilDiv(to, partBytes);
            next = part.number() + 1;
        }
        if (!valid) {
            throw new IllegalArgumentException("piece " + piece + " of " + file.path() + ": bytes " + from + " to " + to
                    + " and their parts of " + partBytes + " do not fit a file of " + file.sizeBytes());
        }
    }

    public boolean isVoid() {
        return voidReason != null;
    }

    /** Of the parts that are stored. */
    public long storedBytes() {
        return parts.isEmpty() ? 0 : (parts.size() - 1L) * partBytes + bytesOf(parts.getLast());
    }

    public int bytesOf(Part part) {
        return (int) Math.min(partBytes, to - part.number() * partBytes);
    }

    /** Whether bytes are those of one of its parts. */
    public boolean matches(Part part, MemorySegment bytes) {
        return bytes.byteSize() == bytesOf(part) && Sha256.of(bytes).equals(part.sha256());
    }

    public boolean isLastPiece() {
        return to == file.sizeBytes();
    }
}

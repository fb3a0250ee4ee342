package org.scoutfs.tape.cartridge;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file, or one piece of a file, in a tar file, as the index describes it.
 *
 * @param piece the number of the piece, counted from 0
 * @param from the offset in the file of the first byte; {@code to} is the offset after the last byte
 * @param offset where the first part begins, in bytes from the start of the tape file
 * @param parts the stored parts, in order; all other parts are holes
 * @param sha256 the plain checksum of the whole file; only in its last piece, and only if it was wanted
 * @param origin where the first piece of this copy of the file was first written; null in that member itself. It links
 *     the pieces, and stays the same when they are copied to other cartridges
 * @param voidReason why the member does not hold the file's bytes; null if it does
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

    /**
     * One part of a file, with its checksum: {@code partBytes} bytes from offset {@code number * partBytes}. Only the
     * last part of a file can be shorter.
     */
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

    /** Returns the total size of the stored parts, without holes. */
    public long storedBytes() {
        return parts.isEmpty() ? 0 : (parts.size() - 1L) * partBytes + bytesOf(parts.getLast());
    }

    public int bytesOf(Part part) {
        return (int) Math.min(partBytes, to - part.number() * partBytes);
    }

    /** Returns whether the given bytes have the length and checksum of a part. */
    public boolean matches(Part part, MemorySegment bytes) {
        return bytes.byteSize() == bytesOf(part) && Sha256.of(bytes).equals(part.sha256());
    }

    public boolean isLastPiece() {
        return to == file.sizeBytes();
    }
}

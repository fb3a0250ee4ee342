package org.scoutfs.tape.cartridge;

import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/** Computes the plain SHA-256 of a whole file and that of each part, from the parts in order. Not thread-safe. */
final class FileSums {
    private final @Nullable Sha256 plain;
    private @Nullable Sha256 part;
    private long bytes;

    FileSums(boolean withPlainSum) {
        plain = withPlainSum ? new Sha256() : null;
    }

    void beginPart(long offset) {
        hashHoleTo(offset);
        // The first part needs no hash of its own, because the hash of the whole file begins with the same bytes.
        part = offset == 0 && plain != null ? null : new Sha256();
    }

    void add(MemorySegment data) {
        if (plain != null) {
            plain.add(data);
        }
        if (part != null) {
            part.add(data);
        }
        bytes += data.byteSize();
    }

    String endPart() {
        Sha256 sum = part != null ? part : plain;
        if (sum == null) {
            throw new IllegalStateException("no part is begun");
        }
        return sum.soFar();
    }

    @Nullable
    String endFile(long sizeBytes) {
        hashHoleTo(sizeBytes);
        return plain == null ? null : plain.soFar();
    }

    private void hashHoleTo(long offset) {
        if (plain != null) {
            plain.addZeros(offset - bytes);
        }
        bytes = offset;
    }
}

package org.scoutfs.archive.store;

import java.lang.foreign.MemorySegment;
import java.security.MessageDigest;
import org.scoutfs.archive.Digests;

/** Computes the plain SHA-256 of a file, as sha256sum prints it: holes count as zeros. Not thread-safe. */
public final class ContentsSum {
    /** The most bytes of holes that are hashed for a mostly empty file. Hashing them takes about a second. */
    private static final long MAX_HOLE_BYTES = 1L << 30;

    /**
     * The higher limit on holes for a file whose user has supplied a sum: about ten minutes of hashing. Without a
     * limit, a user could occupy an agent for years with a file that takes no space.
     */
    private static final long MAX_HOLE_BYTES_IF_GIVEN = 1L << 40;

    private static final byte[] ZEROS = new byte[64 << 10];

    private final MessageDigest digest = Digests.sha256();
    private long bytes;

    /**
     * Whether the sum of a file is cheap enough to compute. It is not if the file consists mostly of very large holes.
     *
     * @param given whether the user has supplied an expected sum for the file
     */
    public static boolean isAffordable(long size, long holeBytes, boolean given) {
        return holeBytes <= Math.max(size - holeBytes, given ? MAX_HOLE_BYTES_IF_GIVEN : MAX_HOLE_BYTES);
    }

    public static String of(MemorySegment contents) {
        return Digests.hex(Digests.of(contents));
    }

    /** Returns the number of bytes added so far. */
    public long bytes() {
        return bytes;
    }

    public void add(MemorySegment part) {
        digest.update(part.asByteBuffer());
        bytes += part.byteSize();
    }

    public void addZeros(long count) {
        for (long left = count; left > 0; left -= ZEROS.length) {
            digest.update(ZEROS, 0, (int) Math.min(left, ZEROS.length));
        }
        bytes += count;
    }

    /** Returns the SHA-256 of the bytes added so far. */
    byte[] digest() {
        return Digests.soFar(digest);
    }

    public String text() {
        return Digests.hex(digest());
    }
}

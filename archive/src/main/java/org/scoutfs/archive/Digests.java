package org.scoutfs.archive;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.scoutfs.archive.store.ArchiveStore;

/** Computes the SHA-256 digests of the parts of an object and of its table. */
public final class Digests {
    public static final int BYTES = 32;

    /** The digest of {@link ArchiveStore#PART_BYTES} zeros. Most parts of a sparse file have it. */
    private static final byte[] ZEROS =
            HexFormat.of().parseHex("bb9f8df61474d25e71fa00722318cd387396ca1736605e1248821cc0de3d3af8");

    private Digests() {}

    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    public static byte[] of(MemorySegment part) {
        MessageDigest digest = sha256();
        digest.update(part.asByteBuffer());
        return digest.digest();
    }

    /** Returns the digest of what was added so far. More can be added afterwards. */
    public static byte[] soFar(MessageDigest digest) {
        try {
            return ((MessageDigest) digest.clone()).digest();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the JDK's SHA-256 cannot be cloned", e);
        }
    }

    /** Returns the digest of a whole part of zeros. */
    public static byte[] ofZeros() {
        return ZEROS.clone();
    }

    public static boolean isOfZeros(byte[] digests, int at) {
        return java.util.Arrays.equals(digests, at, at + BYTES, ZEROS, 0, BYTES);
    }

    public static String hex(byte[] digest) {
        return HexFormat.of().formatHex(digest);
    }

    /** Whether all bytes of the part are zero. */
    public static boolean isZero(MemorySegment part) {
        long bytes = part.byteSize();
        long words = bytes & -Long.BYTES;
        for (long i = 0; i < words; i += Long.BYTES) {
            if (part.get(ValueLayout.JAVA_LONG_UNALIGNED, i) != 0) {
                return false;
            }
        }
        for (long i = words; i < bytes; i++) {
            if (part.get(ValueLayout.JAVA_BYTE, i) != 0) {
                return false;
            }
        }
        return true;
    }
}

package org.scoutfs.tape.cartridge;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.MemorySegment;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes a SHA-256 incrementally. Not thread-safe. */
final class Sha256 {
    private static final byte[] ZEROS = new byte[64 << 10];

    private final MessageDigest digest;

    Sha256() {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    static String of(MemorySegment bytes) {
        Sha256 sum = new Sha256();
        sum.add(bytes);
        return sum.soFar();
    }

    static String of(String latin1) {
        return of(MemorySegment.ofArray(latin1.getBytes(ISO_8859_1)));
    }

    void add(MemorySegment bytes) {
        digest.update(bytes.asByteBuffer());
    }

    void addZeros(long count) {
        for (long left = count; left > 0; left -= ZEROS.length) {
            digest.update(ZEROS, 0, (int) Math.min(left, ZEROS.length));
        }
    }

    String soFar() {
        try {
            return HexFormat.of().formatHex(((MessageDigest) digest.clone()).digest());
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException("the JDK's SHA-256 cannot be cloned", e);
        }
    }
}

package org.scoutfs.archive.backend;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encrypts and decrypts the payload of one age file: chunks of 64 KiB, each with a tag that covers its number and
 * whether it is the last. Thread-safe.
 */
public final class AgeChunks {
    public static final int PLAIN_BYTES = 64 << 10;
    public static final int TAG_BYTES = 16;
    public static final int STORED_BYTES = PLAIN_BYTES + TAG_BYTES;

    private final SecretKeySpec key;

    AgeChunks(byte[] key) {
        this.key = new SecretKeySpec(key, "ChaCha20");
    }

    /** Returns the offset in the file at which a chunk begins. */
    public static long offset(long chunk) {
        return AgeKey.HEADER_BYTES + chunk * STORED_BYTES;
    }

    /** Returns the length of the file for contents that are not empty. */
    public static long storedBytes(long plainBytes) {
        return AgeKey.HEADER_BYTES + plainBytes + Math.ceilDiv(plainBytes, PLAIN_BYTES) * TAG_BYTES;
    }

    /** Returns the length of the contents of a file. */
    public static long plainBytes(long storedBytes) {
        long payload = Math.max(0, storedBytes - AgeKey.HEADER_BYTES);
        return payload / STORED_BYTES * PLAIN_BYTES + Math.max(0, payload % STORED_BYTES - TAG_BYTES);
    }

    /** Encrypts the first bytes of {@code plain} into {@code stored}, and returns their new length. */
    int encrypt(long chunk, boolean last, byte[] plain, int length, byte[] stored) throws IOException {
        try {
            return cipher(Cipher.ENCRYPT_MODE, chunk, last).doFinal(plain, 0, length, stored);
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /**
     * Decrypts a range of {@code stored} into {@code plain}. Returns the length, or -1 if this is not that chunk as it
     * was written.
     */
    public int decrypt(long chunk, boolean last, byte[] stored, int offset, int length, byte[] plain)
            throws IOException {
        try {
            return length <= TAG_BYTES
                    ? -1
                    : cipher(Cipher.DECRYPT_MODE, chunk, last).doFinal(stored, offset, length, plain);
        } catch (AEADBadTagException e) {
            return -1;
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    private Cipher cipher(int mode, long chunk, boolean last) throws GeneralSecurityException {
        // The nonce is a big-endian counter of 11 bytes, and a flag.
        byte[] nonce = ByteBuffer.allocate(12)
                .putLong(3, chunk)
                .put(11, (byte) (last ? 1 : 0))
                .array();
        Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305");
        cipher.init(mode, key, new IvParameterSpec(nonce));
        return cipher;
    }

    static IOException unavailable(GeneralSecurityException cause) {
        return new IOException(
                "this Java does not offer the ciphers of an encrypted store, as in FIPS mode: " + cause, cause);
    }
}

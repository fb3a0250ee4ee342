package org.scoutfs.format;

import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/** Random bytes that only those who can read the metadata device of a secure volume know. Never printed. */
public final class VolumeSecret {
    public static final int BYTES = 32;

    private final byte[] bytes;

    /** @throws IllegalArgumentException unless there are {@value #BYTES} bytes */
    public VolumeSecret(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("a secret has " + BYTES + " bytes, not " + bytes.length);
        }
        this.bytes = bytes.clone();
    }

    /** A copy. */
    public byte[] bytes() {
        return bytes.clone();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof VolumeSecret secret && MessageDigest.isEqual(bytes, secret.bytes);
    }

    @Override
    public int hashCode() {
        return BYTES;
    }

    @Override
    public String toString() {
        return "a volume's secret";
    }
}

package org.scoutfs.host.secure;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** HMAC-SHA256 with one key. Safe for all threads. */
final class Signer {
    static final int TAG_BYTES = 32;

    private static final String ALGORITHM = "HmacSHA256";

    @GuardedBy("this")
    private final Mac mac;

    Signer(byte[] key) throws GeneralSecurityException {
        mac = Mac.getInstance(ALGORITHM, "SunJCE");
        mac.init(new SecretKeySpec(key, ALGORITHM));
    }

    /** Of the first {@code lengthBytes}. Compare with {@code MessageDigest.isEqual}. */
    synchronized byte[] tag(byte[] bytes, int lengthBytes) {
        mac.update(bytes, 0, lengthBytes);
        return mac.doFinal();
    }
}

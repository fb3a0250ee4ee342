package org.scoutfs.host.secure;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import org.scoutfs.format.VolumeSecret;

/** One key for each use, derived from the secret and the id of a volume (spec/cluster/security.md#keys). */
final class VolumeKeys {
    private static final int KEY_BYTES = 32;

    private final KeyPair identity;
    private final Signer admission;
    private final Signer datagrams;

    VolumeKeys(VolumeSecret secret, long fsid) throws GeneralSecurityException {
        this.identity = keyPair(derive(secret, fsid, "scoutfs 1 tls"));
        this.admission = new Signer(derive(secret, fsid, "scoutfs 1 admission"));
        this.datagrams = new Signer(derive(secret, fsid, "scoutfs 1 datagrams"));
    }

    /** The same for all mounts of the volume. */
    KeyPair identity() {
        return identity;
    }

    Signer admission() {
        return admission;
    }

    Signer datagrams() {
        return datagrams;
    }

    private static byte[] derive(VolumeSecret secret, long fsid, String use) throws GeneralSecurityException {
        byte[] salt = ByteBuffer.allocate(Long.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(fsid)
                .array();
        return KDF.getInstance("HKDF-SHA256", "SunJCE")
                .deriveData(HKDFParameterSpec.ofExtract()
                        .addIKM(secret.bytes())
                        .addSalt(salt)
                        .thenExpand(use.getBytes(US_ASCII), KEY_BYTES));
    }

    /** The JDK computes a public key only while it generates a pair, so the private key is given as its randomness. */
    private static KeyPair keyPair(byte[] privateKey) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519", "SunEC");
        generator.initialize(NamedParameterSpec.ED25519, new GivenBytes(privateKey));
        KeyPair pair = generator.generateKeyPair();
        if (!(pair.getPrivate() instanceof EdECPrivateKey made
                && Arrays.equals(made.getBytes().orElse(null), privateKey))) {
            throw new GeneralSecurityException("its Ed25519 generator does not take a given private key");
        }
        return pair;
    }

    private static final class GivenBytes extends SecureRandom {
        private static final long serialVersionUID = 1;

        private final byte[] given;

        GivenBytes(byte[] given) {
            this.given = given;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            System.arraycopy(given, 0, bytes, 0, Math.min(given.length, bytes.length));
        }
    }
}

package org.scoutfs.host.secure;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;

/**
 * Writes the smallest X.509 certificate (RFC 5280, section 4.1) for an Ed25519 key: the JDK's TLS takes keys in no
 * other wrapping, and has no public way to make one. Only its key is ever looked at.
 */
final class SelfSigned {
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OBJECT_ID = 0x06;
    private static final int UTF8_STRING = 0x0c;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int SET = 0x31;

    /** A length above 127 follows in one byte. */
    private static final int LONG_LENGTH = 0x81;

    private SelfSigned() {}

    static X509Certificate certificate(KeyPair pair) throws GeneralSecurityException {
        byte[] ed25519 = der(SEQUENCE, der(OBJECT_ID, new byte[] {0x2b, 0x65, 0x70}));
        byte[] commonName = der(OBJECT_ID, new byte[] {0x55, 0x04, 0x03});
        byte[] name = der(SEQUENCE, der(SET, der(SEQUENCE, commonName, text(UTF8_STRING, "scoutfs"))));
        byte[] always = der(SEQUENCE, text(UTC_TIME, "700101000000Z"), text(GENERALIZED_TIME, "99991231235959Z"));
        byte[] serial = der(INTEGER, new byte[] {1});
        byte[] body = der(
                SEQUENCE, serial, ed25519, name, always, name, pair.getPublic().getEncoded());

        Signature signature = Signature.getInstance("Ed25519", "SunEC");
        signature.initSign(pair.getPrivate());
        signature.update(body);
        byte[] noUnusedBits = {0};
        byte[] whole = der(SEQUENCE, body, ed25519, der(BIT_STRING, noUnusedBits, signature.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(whole));
    }

    private static byte[] text(int tag, String text) {
        return der(tag, text.getBytes(US_ASCII));
    }

    private static byte[] der(int tag, byte[]... parts) {
        ByteArrayOutputStream contents = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            contents.writeBytes(part);
        }
        assert contents.size() <= 0xff : "a DER value of " + contents.size() + " bytes";
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        value.write(tag);
        if (contents.size() > Byte.MAX_VALUE) {
            value.write(LONG_LENGTH);
        }
        value.write(contents.size());
        value.writeBytes(contents.toByteArray());
        return value.toByteArray();
    }
}

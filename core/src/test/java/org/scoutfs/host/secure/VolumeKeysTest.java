package org.scoutfs.host.secure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.scoutfs.format.VolumeSecret;

class VolumeKeysTest {
    private static final HexFormat HEX = HexFormat.of();

    /** Releases have to agree on them. The values were computed with Python's hmac and OpenSSL. */
    @Test
    void keysAreThoseOfTheSpecification() throws Exception {
        byte[] secret = HEX.parseHex("000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f");
        VolumeKeys keys = new VolumeKeys(new VolumeSecret(secret), 0x0102030405060708L);

        assertThat(HEX.formatHex(keys.identity().getPublic().getEncoded()))
                .endsWith("19325cd0d816a7f6c29123993c29cfa9465ae3821e3426068a45232a731b5819");
        assertThat(HEX.formatHex(keys.admission().tag(new byte[0], 0)))
                .isEqualTo("4c5fcd91c03dadaad9d847c2ce259f57c925f0797a744a99c6d72ad71db1953a");
        assertThat(HEX.formatHex(keys.datagrams().tag(new byte[0], 0)))
                .isEqualTo("2b60b08bb6528fd00507b91c0281507ad45b9e2a99eca2087e6db71487982fcb");
        SelfSigned.certificate(keys.identity()).verify(keys.identity().getPublic());
    }
}

package org.scoutfs.host;

import java.security.SecureRandom;
import org.scoutfs.format.VolumeSecret;

/** Makes secrets of volumes. Not from {@link HostRandom}, whose numbers can be predicted. */
public final class NewSecret {
    private NewSecret() {}

    public static VolumeSecret generate() {
        byte[] bytes = new byte[VolumeSecret.BYTES];
        new SecureRandom().nextBytes(bytes);
        return new VolumeSecret(bytes);
    }
}

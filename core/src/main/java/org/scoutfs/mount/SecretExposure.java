package org.scoutfs.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.jspecify.annotations.Nullable;
import org.scoutfs.libc.NameText;

/** Whether the mode of a metadata device gives the secret of a secure volume away. */
public final class SecretExposure {
    private SecretExposure() {}

    /** A warning with what to do; null if only owner and group may read the device, or its mode is unknown. */
    public static @Nullable String of(Path meta) {
        try {
            if (!Files.getPosixFilePermissions(meta).contains(PosixFilePermission.OTHERS_READ)) {
                return null;
            }
        } catch (IOException e) {
            return null;
        }
        return "all users may read '" + NameText.of(meta) + "', and with it the secret of this secure volume: take"
                + " that right away with 'chmod o-rw' or in the device's udev rule, then run 'scoutfs secure"
                + " new-secret'";
    }
}

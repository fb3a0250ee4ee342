package org.scoutfs.common.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.scoutfs.libc.NameText;

/** The name of this host. */
public final class HostName {
    private HostName() {}

    /** As the kernel has it: no question to a name server. */
    public static String now() {
        try {
            return NameText.decode(Files.readAllBytes(Path.of("/proc/sys/kernel/hostname")))
                    .strip();
        } catch (IOException e) {
            return "this host";
        }
    }
}

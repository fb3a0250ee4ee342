package org.scoutfs.common.system;

import java.io.IOException;
import org.scoutfs.libc.ProcessFiles;

/** The name of this host. */
public final class HostName {
    private HostName() {}

    /** As the kernel has it: no question to a name server. */
    public static String now() {
        try {
            return ProcessFiles.host("sys/kernel/hostname");
        } catch (IOException e) {
            return "this host";
        }
    }
}

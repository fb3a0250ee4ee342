package org.scoutfs.fuse.caller;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Whether a caller is a server that works for remote users. A server is known by the name of its process. A program
 * that takes such a name gains no right by it.
 */
public enum CallerKind {
    LOCAL,

    /** The threads of the kernel's NFS server, or a server in user space, such as {@code ganesha.nfsd}. */
    NFS_SERVER,

    SAMBA;

    private static final Pattern PROCESS = Pattern.compile("\\nTgid:\\t(\\d+)\\n");

    /** A thread that has ended or cannot be seen counts as local. */
    static CallerKind of(ProcessFiles files, int tid) {
        try {
            Matcher process = PROCESS.matcher(files.read(tid, "status"));
            // Servers give their threads names of their own.
            String name = files.read(process.find() ? Integer.parseInt(process.group(1)) : tid, "comm");
            return name.endsWith("nfsd\n") ? NFS_SERVER : name.startsWith("smbd") ? SAMBA : LOCAL;
        } catch (IOException e) {
            return LOCAL;
        }
    }
}

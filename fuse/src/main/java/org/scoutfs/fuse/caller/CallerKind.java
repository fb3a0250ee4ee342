package org.scoutfs.fuse.caller;

import java.io.IOException;
import org.scoutfs.libc.ProcessFiles;

/**
 * Whether a caller is a server that works for remote users. A server is known by the name of its process. A program
 * that takes such a name gains no right by it.
 */
public enum CallerKind {
    LOCAL,

    /** The threads of the kernel's NFS server, or a server in user space, such as {@code ganesha.nfsd}. */
    NFS_SERVER,

    SAMBA;

    /** A thread that has ended or cannot be seen counts as local. */
    static CallerKind of(ProcessFiles files, int tid) {
        try {
            // Servers give their threads names of their own.
            String name = files.name(Long.parseLong(files.status(tid, "Tgid")));
            return name.endsWith("nfsd") ? NFS_SERVER : name.startsWith("smbd") ? SAMBA : LOCAL;
        } catch (IOException | NumberFormatException e) {
            return LOCAL;
        }
    }
}

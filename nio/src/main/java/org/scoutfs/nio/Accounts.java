package org.scoutfs.nio;

import java.io.IOException;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.HashSet;
import java.util.Set;
import org.scoutfs.fs.Capability;
import org.scoutfs.libc.ProcessFiles;
import org.scoutfs.vfs.SimpleCredentials;

/** Users of this machine as callers of a file system, for the option {@link ScoutfsFileSystemProvider#CREDENTIALS}. */
public final class Accounts {
    private Accounts() {}

    /** Whoever runs this process, with its groups and umask. It may do everything: it has opened the devices. */
    public static SimpleCredentials process() {
        String status;
        try {
            status = ProcessFiles.PROC.read(ProcessFiles.SELF, "status");
        } catch (IOException _) {
            return SimpleCredentials.root();
        }
        Set<Integer> groups = new HashSet<>();
        for (String group : ProcessFiles.field(status, "Groups").split("\\s+")) {
            if (!group.isEmpty()) {
                groups.add(Integer.parseUnsignedInt(group));
            }
        }
        int umask = Integer.parseInt(ProcessFiles.field(status, "Umask"), 8);
        return new SimpleCredentials(
                effective(status, "Uid"), effective(status, "Gid"), groups, umask, Set.of(Capability.values()));
    }

    /** The second of four. */
    private static int effective(String status, String key) {
        return Integer.parseUnsignedInt(ProcessFiles.field(status, key).split("\\s+")[1]);
    }

    /**
     * A user with its groups, as this machine knows them now, and umask 022. It may do what permissions allow, also if
     * it is called root.
     *
     * @throws UserPrincipalNotFoundException if this machine does not know the name
     */
    public static SimpleCredentials user(String name) throws UserPrincipalNotFoundException {
        return Principals.account(name);
    }
}

package org.scoutfs.app.bulk;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.scoutfs.app.mount.FuseAccess;
import org.scoutfs.bulk.Xattr;

/**
 * Which extended attributes go along with a copy. Labels and signatures of this machine's security modules do not: they
 * belong to a place and not to a file. Some only root may set.
 */
final class KeptXattrs {
    private static final boolean ROOT = FuseAccess.isRoot();

    private KeptXattrs() {}

    static boolean isKept(byte[] bytes) {
        String name = new String(bytes, StandardCharsets.ISO_8859_1);
        if (name.startsWith("user.") || name.startsWith("system.posix_acl_")) {
            return !name.equals(UnfinishedMark.NAME);
        }
        return ROOT
                && (name.startsWith("trusted.") || name.startsWith("scoutfs.") || name.equals("security.capability"));
    }

    /** Those of a file that go along. */
    static List<Xattr> of(List<Xattr> all) {
        return all.stream().filter(xattr -> isKept(xattr.name())).toList();
    }
}

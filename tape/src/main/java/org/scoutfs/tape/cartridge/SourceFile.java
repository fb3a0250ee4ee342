package org.scoutfs.tape.cartridge;

import org.scoutfs.host.WallTime;

/**
 * One data version of a regular file, as a cartridge describes it.
 *
 * @param uid unsigned, like {@code gid}
 * @param mode the permission bits, without the file type
 */
public record SourceFile(
        Kind kind,
        BytePath path,
        long inode,
        long dataVersion,
        long sizeBytes,
        int uid,
        int gid,
        int mode,
        WallTime mtime,
        WallTime atime) {
    /**
     * Whether a file belongs to a user or to the catalog. Each kind has its own directory in a tar file, so their paths
     * cannot collide.
     */
    public enum Kind {
        USER,
        CATALOG
    }

    public SourceFile {
        if (sizeBytes < 0 || (mode & ~07777) != 0) {
            throw new IllegalArgumentException(path + " has size " + sizeBytes + " and mode "
                    + Integer.toOctalString(mode) + "; expected a size from 0 and a mode up to 7777");
        }
        if (kind == Kind.CATALOG && !MemberNames.isExtractable(path.latin1())) {
            throw new IllegalArgumentException("a file of the catalog needs a plain relative path, not " + path);
        }
    }

    /** Describes a file of the catalog. Root owns it, because it holds the names of all users' files. */
    public static SourceFile ofCatalog(String name, long sizeBytes, WallTime time) {
        return new SourceFile(Kind.CATALOG, BytePath.of(name), 0, 0, sizeBytes, 0, 0, 0600, time, time);
    }
}

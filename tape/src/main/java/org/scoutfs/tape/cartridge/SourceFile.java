package org.scoutfs.tape.cartridge;

import org.scoutfs.host.WallTime;

/**
 * One version of a regular file, as a cartridge describes it.
 *
 * @param uid unsigned, as {@code gid}
 * @param mode permissions, without the type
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
    /** Each kind has a directory of its own, so their paths cannot collide. */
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

    /** A file of the catalog. It belongs to root, since it has the names of all users' files. */
    public static SourceFile ofCatalog(String name, long sizeBytes, WallTime time) {
        return new SourceFile(Kind.CATALOG, BytePath.of(name), 0, 0, sizeBytes, 0, 0, 0600, time, time);
    }
}

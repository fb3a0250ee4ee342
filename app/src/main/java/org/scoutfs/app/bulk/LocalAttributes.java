package org.scoutfs.app.bulk;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.scoutfs.app.mount.FuseAccess;
import org.scoutfs.bulk.FileStat;
import org.scoutfs.bulk.Xattr;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.Modes;

/**
 * Gives open files, by system calls, the attributes of what they are copies of, as far as this process may: as the
 * daemon does it in a volume.
 */
final class LocalAttributes {
    private static final int NO_CHANGE = -1;
    private static final byte[] ACCESS_ACL = "system.posix_acl_access".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] DEFAULT_ACL = "system.posix_acl_default".getBytes(StandardCharsets.US_ASCII);

    private final Calls calls;
    private final boolean root = FuseAccess.isRoot();

    LocalAttributes(Calls calls) {
        this.calls = calls;
    }

    /** The time of the last change comes last: what has it is complete. EEXIST if it is something else. */
    void apply(int fd, FileStat wanted, List<Xattr> xattrs) throws FsException {
        FileStat there = calls.stat(fd).stat();
        if (there.type() != wanted.type()) {
            throw new FsException(Errno.EEXIST);
        }
        setXattrs(fd, xattrs, true);
        int mode = own(fd, there, wanted);
        if (!wanted.isSymlink()) {
            calls.chmod(fd, mode);
        }
        setXattrs(fd, xattrs, false);
        calls.setTimes(fd, wanted.atime(), wanted.mtime());
    }

    /** Whether new entries of a directory get an ACL from it. */
    boolean handsOnAcl(int dir) throws FsException {
        return calls.hasXattr(dir, DEFAULT_ACL);
    }

    /** Removes the ACLs that are not among these attributes. */
    void removeOtherAcls(int fd, List<Xattr> xattrs) throws FsException {
        for (byte[] acl : List.of(ACCESS_ACL, DEFAULT_ACL)) {
            if (xattrs.stream().noneMatch(xattr -> Arrays.equals(xattr.name(), acl)) && calls.hasXattr(fd, acl)) {
                calls.removeXattr(fd, acl);
            }
        }
    }

    /** Whether a file has just these extended attributes, as far as its file system supports them. */
    boolean hasXattrs(int fd, List<Xattr> wanted) throws FsException {
        for (Xattr xattr : wanted) {
            if (isCompared(xattr)
                    && !Arrays.equals(calls.xattr(fd, xattr.name()), xattr.value())
                    && calls.supportsXattr(fd, xattr.name())) {
                return false;
            }
        }
        return otherXattrs(fd, wanted).isEmpty();
    }

    void removeOtherXattrs(int fd, List<Xattr> wanted) throws FsException {
        for (Xattr other : otherXattrs(fd, wanted)) {
            calls.removeXattr(fd, other.name());
        }
    }

    private List<Xattr> otherXattrs(int fd, List<Xattr> wanted) throws FsException {
        return calls.xattrs(fd).stream()
                .filter(LocalAttributes::isCompared)
                .filter(other -> wanted.stream().noneMatch(xattr -> Arrays.equals(xattr.name(), other.name())))
                .toList();
    }

    /** The attributes of ScoutFS itself describe the present file. */
    private static boolean isCompared(Xattr xattr) {
        String name = new String(xattr.name(), StandardCharsets.ISO_8859_1);
        return !name.startsWith("scoutfs.") && !name.startsWith("trusted.scoutfs.");
    }

    /** Whether owner and permissions are those that a copy made by this process would have. */
    boolean match(FileStat there, FileStat wanted) {
        int compared = root ? Modes.PERMISSIONS : Modes.PERMISSIONS & ~(Modes.S_ISUID | Modes.S_ISGID);
        return (!root || there.uid() == wanted.uid() && there.gid() == wanted.gid())
                && (wanted.isSymlink() || ((there.mode() ^ wanted.mode()) & compared) == 0);
    }

    /**
     * Whether an open file is a copy by its type, size and time of change.
     *
     * @param target of a symbolic link
     */
    boolean isCopy(int fd, FileStat there, FileStat wanted, MemorySegment target) throws FsException {
        if (there.type() != wanted.type() || !there.mtime().equals(wanted.mtime())) {
            return false;
        }
        if (wanted.isRegular()) {
            return there.size() == wanted.size();
        }
        return wanted.isSymlink()
                ? Arrays.equals(calls.readlink(fd, new byte[0]), target.toArray(ValueLayout.JAVA_BYTE))
                : there.rdev() == wanted.rdev();
    }

    /** @param users those that their owner may set as long as he may write, or all others */
    private void setXattrs(int fd, List<Xattr> xattrs, boolean users) throws FsException {
        for (Xattr xattr : xattrs) {
            if (new String(xattr.name(), StandardCharsets.ISO_8859_1).startsWith("user.") == users) {
                try {
                    calls.setXattr(fd, xattr);
                } catch (FsException e) {
                    // not every file system has them all
                    if (e.errno() != Errno.EOPNOTSUPP) {
                        throw e;
                    }
                }
            }
        }
    }

    /** Puts owner and permissions right where they differ. */
    void align(int fd, FileStat there, FileStat wanted) throws FsException {
        int mode = own(fd, there, wanted);
        if (!wanted.isSymlink() && mode != (there.mode() & Modes.PERMISSIONS)) {
            calls.chmod(fd, mode);
        }
    }

    /** @return the permissions that it may have: who keeps it does not lend his rights to it */
    private int own(int fd, FileStat there, FileStat wanted) throws FsException {
        int mode = wanted.mode() & Modes.PERMISSIONS;
        int uid = root && there.uid() != wanted.uid() ? wanted.uid() : NO_CHANGE;
        boolean group = there.gid() != wanted.gid();
        if (uid != NO_CHANGE || group) {
            try {
                calls.chown(fd, uid, group ? wanted.gid() : NO_CHANGE);
                group = false;
            } catch (FsException e) {
                if (root || e.errno() != Errno.EPERM) {
                    throw e;
                }
            }
        }
        if (!wanted.isDirectory()) {
            mode &= root || there.uid() == wanted.uid() ? -1 : ~Modes.S_ISUID;
            mode &= group ? ~Modes.S_ISGID : -1;
        }
        return mode;
    }
}

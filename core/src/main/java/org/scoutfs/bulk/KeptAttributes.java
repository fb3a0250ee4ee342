package org.scoutfs.bulk;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fs.AttributeChanges;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.vfs.Vfs;

/**
 * Gives files the attributes of those that they are copies of, as far as the caller may: whoever may not give files
 * away keeps them, and then they do not run as somebody else either.
 *
 * <p>The time of the last change of the contents comes last: a file that has it is complete, and is left alone when a
 * copy is repeated.
 */
final class KeptAttributes {
    static final byte[] ACCESS_ACL = "system.posix_acl_access".getBytes(StandardCharsets.US_ASCII);
    static final byte[] DEFAULT_ACL = "system.posix_acl_default".getBytes(StandardCharsets.US_ASCII);

    private static final byte[] USER = "user.".getBytes(StandardCharsets.US_ASCII);
    private static final int SET_IDS = Modes.S_ISUID | Modes.S_ISGID;

    private final Vfs vfs;
    private final Credentials who;
    private final boolean givesAway;

    KeptAttributes(Vfs vfs, Credentials who) {
        this.vfs = vfs;
        this.who = who;
        this.givesAway = who.capable(Capability.CHOWN);
    }

    /** Owner, group and permissions that a copy gets. */
    record Ownership(int uid, int gid, int mode) {}

    /** @param nowUid owner of the copy so far */
    Ownership ownership(FileStat wanted, int nowUid, int nowGid) {
        int uid = givesAway ? wanted.uid() : nowUid;
        int gid = givesAway || who.uid() == nowUid && who.inGroup(wanted.gid()) ? wanted.gid() : nowGid;
        int mode = wanted.mode() & Modes.PERMISSIONS;
        if (!wanted.isDirectory()) {
            mode &= uid == wanted.uid() ? -1 : ~Modes.S_ISUID;
            mode &= gid == wanted.gid() ? -1 : ~Modes.S_ISGID;
        }
        return new Ownership(uid, gid, mode);
    }

    /**
     * Gives {@code made} everything that {@code entry} says.
     *
     * @param size of a file whose contents came in parts; null leaves it
     */
    void apply(Attributes made, BulkEntry entry, @Nullable Long size) throws FsException {
        FileStat stat = entry.stat();
        Ownership kept = ownership(stat, made.uid(), made.gid());
        List<Xattr> later = new ArrayList<>();
        for (Xattr xattr : entry.xattrs()) {
            // as long as the owner may write
            if (startsWith(xattr.name(), USER)) {
                set(made.ino(), xattr);
            } else {
                later.add(xattr);
            }
        }
        Integer uid = kept.uid == made.uid() ? null : kept.uid;
        Integer gid = kept.gid == made.gid() ? null : kept.gid;
        if ((uid != null || gid != null) && (!later.isEmpty() || (kept.mode & SET_IDS) != 0)) {
            // takes set-id bits and capabilities away
            vfs.setattr(who, made.ino(), AttributeChanges.NONE.withOwner(uid, gid));
            uid = null;
            gid = null;
        }
        if (!later.isEmpty() && !stat.isSymlink()) {
            vfs.setattr(who, made.ino(), AttributeChanges.NONE.withMode(kept.mode));
        }
        for (Xattr xattr : later) {
            set(made.ino(), xattr);
        }
        Integer mode = !later.isEmpty() || stat.isSymlink() ? null : kept.mode;
        vfs.setattr(
                who, made.ino(), new AttributeChanges(mode, uid, gid, size, stat.atime(), stat.mtime(), null, false));
    }

    private void set(long ino, Xattr xattr) throws FsException {
        vfs.setxattr(who, ino, xattr.name(), xattr.value(), 0, false);
    }

    /** Puts owner and permissions right where they differ. */
    void align(Attributes there, FileStat wanted) throws FsException {
        Ownership kept = ownership(wanted, there.uid(), there.gid());
        if (kept.uid != there.uid() || kept.gid != there.gid()) {
            vfs.setattr(who, there.ino(), AttributeChanges.NONE.withOwner(kept.uid, kept.gid));
        }
        if (!wanted.isSymlink() && kept.mode != (there.mode() & Modes.PERMISSIONS)) {
            vfs.setattr(who, there.ino(), AttributeChanges.NONE.withMode(kept.mode));
        }
    }

    /** Takes away what a new inode has got from its directory and not from what it is a copy of. */
    void dropInherited(Attributes made) throws FsException {
        remove(made.ino(), ACCESS_ACL);
        if (Modes.isDirectory(made.mode())) {
            remove(made.ino(), DEFAULT_ACL);
        }
    }

    private void remove(long ino, byte[] name) throws FsException {
        try {
            vfs.removexattr(who, ino, name);
        } catch (FsException e) {
            if (e.errno() != Errno.ENODATA) {
                throw e;
            }
        }
    }

    /** Whether new entries of a directory get an ACL from it. */
    boolean handsOnAcl(long dir) {
        try {
            return vfs.getxattr(who, dir, DEFAULT_ACL).length > 0;
        } catch (FsException e) {
            // ENODATA, or a mount without ACLs
            return false;
        }
    }

    private static boolean startsWith(byte[] name, byte[] prefix) {
        return name.length > prefix.length && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
    }
}

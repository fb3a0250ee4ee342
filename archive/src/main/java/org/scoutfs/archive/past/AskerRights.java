package org.scoutfs.archive.past;

import java.util.List;
import org.scoutfs.catalog.CatalogEntries.Entry;
import org.scoutfs.catalog.CatalogInode;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.Modes;
import org.scoutfs.fs.xattr.Acls;
import org.scoutfs.fs.xattr.PosixAcl;
import org.scoutfs.ioctl.Asker;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.SimpleCredentials;

/** Decides what the asking user may see of the inodes in a state of the catalog. Immutable. */
final class AskerRights {
    private static final String ACCESS_ACL = "system.posix_acl_access";
    private static final String DEFAULT_ACL = "system.posix_acl_default";

    private final Asker asker;
    private final Credentials who;

    AskerRights(Asker asker) {
        this.asker = asker;
        this.who = SimpleCredentials.user(asker.uid(), asker.gid(), asker.groups(), 0);
    }

    boolean owns(CatalogInode inode) {
        return asker.privileged() || inode.item().uid() == asker.uid();
    }

    /** Returns whether the asker may search a directory; false for any other file, such as a symbolic link. */
    boolean maySearch(CatalogInode inode) {
        return permits(inode, Acls.EXECUTE);
    }

    boolean mayList(CatalogInode inode) {
        return permits(inode, Acls.READ) && maySearch(inode);
    }

    private boolean permits(CatalogInode directory, int wanted) {
        InodeItem item = directory.item();
        if (!Modes.isDirectory(item.mode())) {
            return false;
        }
        if (owns(directory)) {
            return asker.privileged() || (item.mode() >> 6 & wanted) == wanted;
        }
        for (CatalogInode.Xattr xattr : directory.xattrs()) {
            // As in Linux, an ACL counts only if the mode gives the group class some permission.
            if ((item.mode() & 0070) != 0 && NameText.decode(xattr.name()).equals(ACCESS_ACL)) {
                try {
                    return PosixAcl.decode(xattr.value()).permits(who, item.uid(), item.gid(), wanted);
                } catch (FsException e) {
                    return false;
                }
            }
        }
        return ((who.inGroup(item.gid()) ? item.mode() >> 3 : item.mode()) & wanted) == wanted;
    }

    /**
     * Returns whether one of the asker's mounts hides an entry. A mount point matches by inode, since it may have had
     * another name, or by name or path, since those may have led to another inode.
     *
     * @param way the names from the asker's directory to the directory that has the entry
     */
    boolean isCovered(long directory, List<byte[]> way, Entry entry) {
        if (asker.mountPoints().isEmpty()) {
            return false;
        }
        String name = NameText.decode(entry.name());
        StringBuilder path = new StringBuilder();
        way.forEach(step -> path.append(NameText.decode(step)).append('/'));
        path.append(name);
        return asker.mountPoints().stream()
                .anyMatch(point -> point.ino() == entry.ino()
                        || point.path().contentEquals(path)
                        || point.name().equals(name) && (point.directory() == 0 || point.directory() == directory));
    }

    /** Returns a copy of an inode with only the attributes that stat(2) shows. */
    static CatalogInode statOnly(CatalogInode inode) {
        InodeItem was = inode.item();
        InodeItem item = new InodeItem();
        item.setMode(was.mode());
        item.setUid(was.uid());
        item.setGid(was.gid());
        item.setNlink(was.nlink());
        item.setSize(was.size());
        item.setAtime(was.atime());
        item.setMtime(was.mtime());
        item.setFlags(was.flags() & InodeItem.FLAG_RETENTION);
        return CatalogInode.of(item);
    }

    /**
     * Returns an inode with only the attributes that the asker can set on a restored file. An owner or group that the
     * asker cannot assign becomes {@link ListedFile#ANY_ID}.
     */
    CatalogInode restorable(long ino, CatalogInode inode) {
        InodeItem item = statOnly(inode).item();
        boolean directory = Modes.isDirectory(item.mode());
        if (!asker.privileged()) {
            item.setUid(ListedFile.ANY_ID);
            if (!who.inGroup(item.gid())) {
                item.setGid(ListedFile.ANY_ID);
                item.setMode(item.mode() & ~Modes.S_ISGID);
            }
        }
        boolean readable = !directory || owns(inode) || mayList(inode);
        List<CatalogInode.Xattr> xattrs = ExpiredSum.removedFrom(ino, inode).xattrs().stream()
                .filter(xattr -> {
                    String name = NameText.decode(xattr.name());
                    return name.equals(ACCESS_ACL) || name.equals(DEFAULT_ACL) || readable && name.startsWith("user.");
                })
                .toList();
        return inode.withItem(item).withXattrs(xattrs).withoutHoles();
    }
}

package org.scoutfs.fuse.linux;

import static org.scoutfs.fuse.linux.SystemCalls.PAGE_BYTES;

import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.fuse.protocol.InitFlag;
import org.scoutfs.fuse.protocol.Opcode;

/** Asking for attributes, and the checks of a mount with {@code default_permissions} that rest on them. */
final class Attributes {
    static final int MAY_EXEC = 1;
    static final int MAY_WRITE = 2;
    static final int MAY_READ = 4;

    private final Superblock sb;

    Attributes(Superblock sb) {
        this.sb = sb;
    }

    /**
     * fuse_update_get_attr. The caller of a GETATTR gets what the reply says, even if the inode does not take it.
     *
     * @param wanted bits of {@link Inode#stale}
     * @param file named in the request
     */
    SystemCalls.Stat get(Inode inode, int wanted, @Nullable OpenFile file) throws FsException {
        return isFresh(inode, wanted) ? inode.stat() : ask(inode, file);
    }

    private boolean isFresh(Inode inode, int wanted) {
        return (inode.stale & wanted) == 0 && !sb.scheduler.hasPassed(inode.validUntil);
    }

    /** fuse_do_getattr: holds no lock. */
    private SystemCalls.Stat ask(Inode inode, @Nullable OpenFile file) throws FsException {
        inode.forgetAcl();
        Inodes.Asked asked = sb.inodes.now();
        Message getattr = new Message(Opcode.GETATTR, inode.nodeId)
                .int32(file == null ? 0 : 1)
                .zeros(4)
                .int64(file == null ? 0 : file.handle);
        Attr attr = call(inode, getattr);
        sb.inodes.apply(inode, attr, asked);
        return attr.stat();
    }

    /** Sends a GETATTR or SETATTR. A real kernel marks the inode as bad if the reply has another type. */
    Attr call(Inode inode, Message message) throws FsException {
        Attr attr = Attr.ofAttrOut(sb.connection.call(message.expects(Attr.ATTR_OUT_BYTES)));
        if (!attr.isWellFormed() || attr.type() != inode.type) {
            throw sb.journal.unusable(message + " is answered with " + attr);
        }
        return attr;
    }

    /**
     * fuse_permission. After a GETATTR it judges by the inode and not by the reply; a refusal by kept attributes is
     * checked once more with new ones.
     */
    void permit(Inode inode, int access) throws FsException {
        boolean fresh = isFresh(inode, Inode.PERMISSIONS);
        if (fresh && allows(inode, access)) {
            return;
        }
        ask(inode, null);
        if (!allows(inode, access)) {
            throw new FsException(Errno.EACCES);
        }
    }

    /** generic_permission: the ACL is asked for before capabilities count, so for root too. */
    private boolean allows(Inode inode, int access) throws FsException {
        Task task = sb.scheduler.current();
        int mode = inode.told.mode();
        if (task.uid == inode.told.uid()) {
            mode >>= 6;
        } else {
            if ((mode & 070) != 0) {
                learnAcl(inode);
            }
            mode >>= task.gid == inode.told.gid() ? 3 : 0;
        }
        return (access & ~mode) == 0 || task.isCapable();
    }

    /** get_acl, fuse_get_acl: the answer is kept unless the ACL was forgotten meanwhile. */
    private void learnAcl(Inode inode) throws FsException {
        if (inode.aclKnown || !sb.features.has(InitFlag.POSIX_ACL)) {
            return;
        }
        Task task = sb.scheduler.current();
        if (inode.aclAsker == null) {
            inode.aclAsker = task;
        }
        try {
            expectNoXattr(inode, "system.posix_acl_access", PAGE_BYTES);
            // The root is made before INIT has settled POSIX_ACL.
            inode.aclKnown |= inode.aclAsker == task && (sb.keepsAclOfRoot || inode.nodeId != Inodes.ROOT);
        } finally {
            if (inode.aclAsker == task) {
                inode.aclAsker = null;
            }
        }
    }

    /** dentry_needs_remove_privs, cap_inode_need_killpriv: before a truncation and a buffered write. */
    void lookForPrivileges(Inode inode) {
        if (inode.withoutPrivileges) {
            return;
        }
        try {
            expectNoXattr(inode, "security.capability", 0);
        } catch (FsException ignored) {
            // The kernel takes any error for "none".
        }
    }

    /** fuse_getxattr. Programs of the model set no extended attributes, so there are none. */
    private void expectNoXattr(Inode inode, String name, int size) throws FsException {
        Message getxattr =
                new Message(Opcode.GETXATTR, inode.nodeId).int32(size).zeros(4).name(name);
        try {
            if (sb.connection.callIfKnown(size == 0 ? getxattr.expects(8) : getxattr.expectsUpTo(size)) != null) {
                sb.journal.violation(inode + " has " + name + ", for which the model has no rules");
            }
        } catch (FsException e) {
            if (e.errno() != Errno.ENODATA) {
                throw e;
            }
        }
    }

    /** inode_owner_or_capable */
    boolean isOwned(Inode inode) {
        Task task = sb.scheduler.current();
        return task.uid == inode.told.uid() || task.isCapable();
    }
}

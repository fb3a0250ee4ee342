package org.scoutfs.fs;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.lock.ClusterLock;
import org.scoutfs.lock.LockRange;

/**
 * Extended attributes as deletion, setattr and the door need them (spec/filesystem/xattrs.md); implemented by the xattr
 * layer.
 *
 * <p>Except where a method says otherwise the caller has pinned the inode and holds no lock, mutex or transaction.
 */
public interface ExtendedAttributes {
    /** ENODATA if missing. */
    byte[] get(Credentials who, Inode inode, byte[] name) throws FsException;

    /** The names that listxattr shows to somebody. */
    List<byte[]> list(Credentials who, Inode inode) throws FsException;

    /** All names that listxattr shows to root, or exactly the hidden ones. */
    List<byte[]> list(Inode inode, boolean hidden) throws FsException;

    /**
     * Hidden names at or after a place in (name hash, id) order, and where they ended.
     *
     * @param hash of a name, 0..2^32-1
     */
    record HiddenNames(List<byte[]> names, long hash, long id) {}

    /**
     * The hidden names at or after a place, as many as fit in {@code bytes} with a NUL each. EACCES without read
     * permission, also for callers whom a kernel has checked: this it does not check.
     */
    HiddenNames listHidden(Credentials who, Inode inode, long hash, long id, int bytes) throws FsException;

    /** Returns the values of the attributes whose names are wanted, as of one moment. It checks no rights. */
    Map<String, String> readAll(long ino, Predicate<String> wanted) throws FsException;

    /**
     * Sets, or with a null value removes.
     *
     * @param flags 1 create, 2 replace; removal comes with 2
     * @param killSgid an ACL is set by somebody outside the file's group: clear S_ISGID
     */
    void set(Credentials who, Inode inode, byte[] name, byte @Nullable [] value, int flags, boolean killSgid)
            throws FsException;

    /**
     * Sets an attribute if it has the expected value, where null means none. Returns whether it has the new value now.
     */
    boolean compareAndSet(Credentials who, Inode inode, byte[] name, byte @Nullable [] expected, byte[] value)
            throws FsException;

    /**
     * Removes all attributes of an inode that is being deleted, with the effects of their tags, each under a
     * non-allocating hold of its own. May be repeated after a failure.
     *
     * @param group the inode's lock in WRITE; nothing after zone locks of totl and indx in the lock order is held
     */
    void deleteAll(long ino, ClusterLock group) throws FsException;

    /**
     * What has to be locked in WRITE_ONLY, besides the inode, to add or remove an attribute of this name; null if
     * nothing. EINVAL for wrong tags.
     */
    @Nullable
    LockRange zone(byte[] name) throws FsException;

    /**
     * Adds an attribute that the inode does not have, with the effects of its tags, under the caller's hold. Nobody
     * knows of the inode yet.
     *
     * @param id that no other attribute of the inode has, or had
     * @param zone lock of {@link #zone}
     * @param group the inode's lock in WRITE
     */
    void restore(long ino, long id, byte[] name, byte[] value, @Nullable ClusterLock zone, ClusterLock group)
            throws FsException;

    /**
     * Removes {@code security.capability}, if there is one, because the owner or the contents changed. Called under a
     * hold of {@code change}, which has locked the inode.
     *
     * @param changed copy of the inode's item that will be written
     */
    void dropCapability(Modification change, Inode inode, InodeItem changed) throws FsException;

    /** The value, or null, of an attribute of an inode that {@code change} has locked. */
    default byte @Nullable [] getWithin(Modification change, Inode inode, byte[] name) throws FsException {
        throw new FsException(Errno.EOPNOTSUPP);
    }

    /**
     * Sets, or with a null value removes, an attribute whose tags have no effects. Called as {@link #dropCapability}.
     */
    default void setWithin(Modification change, Inode inode, InodeItem changed, byte[] name, byte @Nullable [] value)
            throws FsException {
        throw new FsException(Errno.EOPNOTSUPP);
    }
}

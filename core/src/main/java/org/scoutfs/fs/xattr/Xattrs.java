package org.scoutfs.fs.xattr;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Limits;
import org.scoutfs.format.Marks;
import org.scoutfs.format.PinLimits;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.XattrTags;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.fs.Capability;
import org.scoutfs.fs.Credentials;
import org.scoutfs.fs.ExtendedAttributes;
import org.scoutfs.fs.FsContext;
import org.scoutfs.fs.Inode;
import org.scoutfs.fs.Modification;
import org.scoutfs.item.ItemWalk;
import org.scoutfs.libc.NameText;
import org.scoutfs.lock.ClusterLock;
import org.scoutfs.lock.LockRange;

/** The extended attributes of a mount (spec/filesystem/xattrs.md). Inodes passed in are pinned by the caller. */
public final class Xattrs implements ExtendedAttributes {
    private static final byte[] RULES = NameText.encode(PinLimits.RULES);
    private static final byte[] FORMER_RULES = NameText.encode(PinLimits.FORMER_RULES);

    /** Fail if the attribute exists. */
    public static final int CREATE = 1;

    /** Fail if it does not exist. */
    public static final int REPLACE = 2;

    private static final byte[] CAPABILITY = "security.capability".getBytes(StandardCharsets.US_ASCII);

    private final FsContext fs;
    private final XattrItems items;
    private final XattrChanges changes;
    private final Acls acls;

    public Xattrs(FsContext fs) {
        this.fs = fs;
        this.items = new XattrItems(fs.items(), fs.counters());
        this.changes = new XattrChanges(fs, items);
        this.acls = new Acls(fs, this);
    }

    XattrChanges changes() {
        return changes;
    }

    /** The ACL side of the same attributes. */
    public Acls acls() {
        return acls;
    }

    /** The value; ENODATA if there is none, EOPNOTSUPP or EINVAL for a name nobody may have. */
    @Override
    public byte[] get(Credentials who, Inode inode, byte[] name) throws FsException {
        XattrName kind = XattrName.of(name);
        if (kind.isAcl()) {
            return acls.get(inode, name);
        }
        if (name.length > Limits.XATTR_NAME_MAX || Arrays.equals(name, RULES) && !who.mayReadTrusted()) {
            throw new FsException(Errno.ENODATA);
        }
        ClusterLock group = fs.locks().lockInode(inode.ino(), LockMode.READ);
        try {
            if (!who.alreadyChecked()) {
                kind.checkGet(who, inode.refresh(fs.items(), group), acls, inode, group);
            }
            byte[] value = read(inode.ino(), name, group);
            if (value == null) {
                throw new FsException(Errno.ENODATA);
            }
            return value;
        } finally {
            group.unlock(LockMode.READ);
        }
    }

    /** The value or null; under the group lock in a readable mode. */
    byte @Nullable [] read(long ino, byte[] name, ClusterLock group) throws FsException {
        items.stripe(ino).readLock().lock();
        try {
            XattrItems.Found found = items.find(ino, name, group);
            return found == null ? null : items.value(found, group);
        } finally {
            items.stripe(ino).readLock().unlock();
        }
    }

    /** Programs that copy a file fail on a name whose value they cannot have. */
    @Override
    public List<byte[]> list(Credentials who, Inode inode) throws FsException {
        List<byte[]> names = list(inode, false);
        // A program such as rsync -X would remove the rules, or carry them to another volume.
        names.removeIf(name -> Arrays.equals(name, FORMER_RULES));
        // Asked only where it matters: the answer may be costly.
        if (names.stream().anyMatch(XattrName.TRUSTED::startsWith) && !who.mayReadTrusted()) {
            names.removeIf(XattrName.TRUSTED::startsWith);
        }
        return names;
    }

    /** Names in (hash, id) order, either those that listxattr shows to root or exactly the hidden ones. */
    @Override
    public List<byte[]> list(Inode inode, boolean hidden) throws FsException {
        long ino = inode.ino();
        List<byte[]> names = new ArrayList<>();
        ClusterLock group = fs.locks().lockInode(ino, LockMode.READ);
        items.stripe(ino).readLock().lock();
        try {
            ItemWalk walk = items.walk(ino, 0, 0, group);
            for (XattrItems.Found found = items.next(walk); found != null; found = items.next(walk)) {
                byte[] name = found.name();
                if (XattrTags.parse(name).orElse(XattrTags.NONE).hide() == hidden) {
                    names.add(name);
                }
            }
        } finally {
            items.stripe(ino).readLock().unlock();
            group.unlock(LockMode.READ);
        }
        return names;
    }

    @Override
    public HiddenNames listHidden(Credentials who, Inode inode, long hash, long id, int bytes) throws FsException {
        long ino = inode.ino();
        List<byte[]> names = new ArrayList<>();
        long atHash = hash;
        long atId = id;
        ClusterLock group = fs.locks().lockInode(ino, LockMode.READ);
        try {
            acls.checkAccess(who, inode, inode.refresh(fs.items(), group), group, Acls.READ);
            items.stripe(ino).readLock().lock();
            try {
                int left = bytes;
                ItemWalk walk = items.walk(ino, hash, id, group);
                for (XattrItems.Found found = items.next(walk); found != null; found = items.next(walk)) {
                    byte[] name = found.name();
                    if (XattrTags.parse(name).orElse(XattrTags.NONE).hide()) {
                        if (name.length >= left) {
                            break;
                        }
                        left -= name.length + 1;
                        names.add(name);
                    }
                    atHash = found.hash();
                    atId = found.id() + 1;
                }
            } finally {
                items.stripe(ino).readLock().unlock();
            }
        } finally {
            group.unlock(LockMode.READ);
        }
        return new HiddenNames(names, atHash, atId);
    }

    @Override
    public Map<String, String> readAll(long ino, Predicate<String> wanted) throws FsException {
        Map<String, String> values = new HashMap<>();
        ClusterLock group = fs.locks().lockInode(ino, LockMode.READ);
        items.stripe(ino).readLock().lock();
        try {
            ItemWalk walk = items.walk(ino, 0, 0, group);
            for (XattrItems.Found found = items.next(walk); found != null; found = items.next(walk)) {
                String name = NameText.decode(found.name());
                if (wanted.test(name)) {
                    values.put(name, NameText.decode(items.value(found, group)));
                }
            }
            return values;
        } finally {
            items.stripe(ino).readLock().unlock();
            group.unlock(LockMode.READ);
        }
    }

    /**
     * Sets or, with a null value, removes an attribute in one transaction.
     *
     * @param flags {@link #CREATE} or {@link #REPLACE}; removexattr comes with REPLACE
     * @param killSgid for the access ACL: clear S_ISGID of the mode
     */
    @Override
    public void set(Credentials who, Inode inode, byte[] name, byte @Nullable [] value, int flags, boolean killSgid)
            throws FsException {
        Modification.checkWritable(fs);
        if (XattrName.of(name).isAcl()) {
            acls.set(who, inode, name, value, killSgid);
        } else {
            boolean _ = setIf(who, inode, name, value, flags, _ -> true);
        }
    }

    @Override
    public boolean compareAndSet(Credentials who, Inode inode, byte[] name, byte @Nullable [] expected, byte[] value)
            throws FsException {
        Modification.checkWritable(fs);
        XattrName kind = XattrName.of(name);
        if (kind.isAcl()) {
            throw new FsException(Errno.EINVAL);
        }
        return setIf(who, inode, name, value, 0, group -> {
            if (!who.alreadyChecked()) {
                kind.checkGet(who, inode.item(), acls, inode, group);
            }
            byte[] present = read(inode.ino(), name, group);
            return Arrays.equals(present, expected) || Arrays.equals(present, value);
        });
    }

    /** A test that runs while the inode is locked for a change. */
    @FunctionalInterface
    private interface Condition {
        boolean holds(ClusterLock group) throws FsException;
    }

    private boolean setIf(
            Credentials who, Inode inode, byte[] name, byte @Nullable [] value, int flags, Condition condition)
            throws FsException {
        XattrName kind = XattrName.of(name);
        if (name.length > Limits.XATTR_NAME_MAX) {
            throw new FsException(Errno.ERANGE);
        }
        if (!who.alreadyChecked()) {
            checkSet(who, inode, kind);
        }
        XattrTags tags = XattrTags.parse(name).orElseThrow(() -> new FsException(Errno.EINVAL));
        if (tags.isConflicting()) {
            throw new FsException(Errno.EINVAL);
        }
        if (value != null && value.length > Limits.XATTR_VALUE_MAX) {
            throw new FsException(Errno.E2BIG);
        }
        if ((flags & ~(CREATE | REPLACE)) != 0 || flags == (CREATE | REPLACE)) {
            throw new FsException(Errno.EINVAL);
        }
        if (tags.any() && !who.capable(Capability.SYS_ADMIN)) {
            throw new FsException(Errno.EPERM);
        }
        TagEffects effects = TagEffects.of(fs, name, tags);
        try (Modification m = new Modification(fs)) {
            m.lock(inode);
            if (!condition.holds(m.group(inode))) {
                return false;
            }
            LockRange zoneRange = effects.zone();
            ClusterLock zone = zoneRange == null ? null : m.lockZone(zoneRange);
            m.expect(inode, false);
            m.hold(value != null && !takesReserve(inode, name));
            change(m, inode, name, value, flags, kind, effects, zone);
            return true;
        }
    }

    /** Recalls go on while the metadata device is full. The agents keep their roles in a few attributes of the root. */
    private boolean takesReserve(Inode inode, byte[] name) {
        if (!fs.transactions().isMetaLow()) {
            return false;
        }
        return inode.ino() == VolumeLayout.ROOT_INO
                ? Marks.keepsCtime(name)
                : Marks.isOfWaitingProgram(name) && fs.transactions().takesReserveForRecall();
    }

    /** What a kernel checks before it asks a file system. */
    private void checkSet(Credentials who, Inode inode, XattrName kind) throws FsException {
        ClusterLock group = fs.locks().lockInode(inode.ino(), LockMode.READ);
        try {
            kind.checkSet(who, inode.refresh(fs.items(), group), acls, inode, group);
        } finally {
            group.unlock(LockMode.READ);
        }
    }

    private void change(
            Modification m,
            Inode inode,
            byte[] name,
            byte @Nullable [] value,
            int flags,
            XattrName kind,
            TagEffects effects,
            @Nullable ClusterLock zone)
            throws FsException {
        if (kind == XattrName.USER && Retention.holds(inode.item())) {
            throw new FsException(Errno.EPERM);
        }
        ClusterLock group = m.group(inode);
        XattrItems.Found old = items.find(inode.ino(), name, group);
        if (old == null && (flags & REPLACE) != 0) {
            throw new FsException(Errno.ENODATA);
        }
        if (old != null && (flags & CREATE) != 0) {
            throw new FsException(Errno.EEXIST);
        }
        effects.checkValue(value);
        InodeItem changed = inode.copyForChange();
        boolean nothing =
                old == null ? value == null : value != null && effects.tags().indx();
        if (!nothing) {
            inode.setWithoutCapability(false);
            changes.write(inode.ino(), changed, name, old, value, effects, zone, group);
            if (!Marks.keepsCtime(name)) {
                changed.setCtime(fs.now());
            }
            changed.setVersion(changed.version() + 1);
        }
        // also a change that changed nothing moves meta_seq
        m.update(inode, changed, false);
    }

    @Override
    public void deleteAll(long ino, ClusterLock group) throws FsException {
        changes.deleteAll(ino, group);
    }

    @Override
    public @Nullable LockRange zone(byte[] name) throws FsException {
        return TagEffects.of(fs, name).zone();
    }

    @Override
    public void restore(long ino, long id, byte[] name, byte[] value, @Nullable ClusterLock zone, ClusterLock group)
            throws FsException {
        TagEffects effects = TagEffects.of(fs, name);
        effects.checkValue(value);
        effects.apply(ino, id, null, value, zone, group);
        items.create(ino, id, name, value, group);
    }

    @Override
    public void dropCapability(Modification change, Inode inode, InodeItem changed) throws FsException {
        if (changed.nextXattrId() != 0 && !inode.isWithoutCapability()) {
            changes.writeWithin(change, inode, changed, CAPABILITY, null);
            inode.setWithoutCapability(true);
        }
    }

    @Override
    public byte @Nullable [] getWithin(Modification change, Inode inode, byte[] name) throws FsException {
        return read(inode.ino(), name, change.group(inode));
    }

    @Override
    public void setWithin(Modification change, Inode inode, InodeItem changed, byte[] name, byte @Nullable [] value)
            throws FsException {
        changes.writeWithin(change, inode, changed, name, value);
    }
}

package org.scoutfs.fs;

import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.BtreeBlock;
import org.scoutfs.format.DataExtentValue;
import org.scoutfs.format.Dirent;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.Le;
import org.scoutfs.format.Limits;
import org.scoutfs.format.QuotaRule;
import org.scoutfs.format.Timespec;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.item.ItemCache;
import org.scoutfs.lock.ClusterLock;
import org.scoutfs.lock.LockRange;
import org.scoutfs.trans.Hold;

/**
 * Puts inodes into a new volume with the numbers and attributes that they had in another one, many in one transaction.
 * The caller says everything: nothing is checked but that no item is there yet, and nothing follows from an entry for
 * the inodes that it joins.
 *
 * <p>Nobody else uses the volume meanwhile. One that was not finished is of no use, but the same calls can be
 * {@linkplain #resume repeated}: each is atomic, and a commit has all calls up to some point. Inodes should come in the
 * order of their numbers: each change of the lock group costs a little. Belongs to one thread.
 */
public final class Restoration implements AutoCloseable {
    private static final byte[] NO_VALUE = new byte[0];

    private static final long START_SECONDS = 1_577_836_800;
    private static final long INOS_PER_MILLI = 64;

    /** So many inode numbers are skipped even if the clock is wrong. */
    private static final long MIN_SKIPPED_INOS = 1L << 32;

    /** Half of the numbers that a FUSE mount can use. */
    private static final long MAX_SKIPPED_INO = 1L << 47;

    /**
     * The item that an unfinished volume has: a fingerprint of the calls, and the last complete inode. The root is no
     * link, so nothing else has this key.
     */
    private static final Key UNFINISHED = Keys.symlink(VolumeLayout.ROOT_INO, 0);

    private final FsContext fs;
    private final ItemCache items;
    private final ExtendedAttributes xattrs;
    private final SymlinkTargets symlinks;
    private final QuotaCheck quota;
    private final GroupHold locks;
    private final byte[] encodedItem;
    private final byte[] offline = new byte[DataExtentValue.SIZE];
    private long fingerprint;

    /** The inodes up to this one were complete before this restoration began. */
    private long completeIno;

    /** Whether all calls so far were made before. */
    private boolean repeating;

    Restoration(FsContext fs, ExtendedAttributes xattrs, SymlinkTargets symlinks, QuotaCheck quota) {
        this.fs = fs;
        this.items = fs.items();
        this.xattrs = xattrs;
        this.symlinks = symlinks;
        this.quota = quota;
        this.locks = new GroupHold(fs);
        this.encodedItem = new byte[InodeItem.sizeFor(fs.options().formatVersion())];
        new DataExtentValue(0, DataExtentValue.FLAG_OFFLINE).write(MemorySegment.ofArray(offline), 0);
    }

    /** 1 or 2. */
    public long formatVersion() {
        return fs.options().formatVersion();
    }

    /**
     * Makes sure that new files will never get a number below {@code nextIno}. To be called once, before anything is
     * written.
     *
     * @throws FsException ENOTEMPTY if the volume is not new
     */
    public void reserve(long nextIno) throws FsException {
        long count = nextIno - VolumeLayout.FIRST_INO;
        if (Long.compareUnsigned(nextIno, VolumeLayout.FIRST_INO) <= 0) {
            return;
        }
        FsCluster.InoRange given = fs.cluster().allocateInodes(count);
        if (given.first() != VolumeLayout.FIRST_INO) {
            throw notNew("inode numbers below " + Long.toUnsignedString(given.first()) + " were given out before");
        }
        if (given.count() != count) {
            throw new FsException(Errno.ENOSPC, "there are no inode numbers behind " + Long.toUnsignedString(nextIno));
        }
    }

    /**
     * Returns a number above all that the lost volume has given to files after its catalog was written, also if it was
     * itself restored from that catalog. NFS clients still have handles of such files, and a handle is an inode number.
     *
     * <p>The number follows the time of day, and grows by more than a volume uses: 64 each millisecond since 2020.
     *
     * @param nextIno the first number that the catalog does not know
     */
    public long firstUnusedIno(long nextIno) {
        if (Long.compareUnsigned(nextIno, MAX_SKIPPED_INO) >= 0) {
            return nextIno;
        }
        Timespec now = fs.now();
        long millis = (Math.clamp(now.seconds(), START_SECONDS, Integer.MAX_VALUE * 2L) - START_SECONDS) * 1000
                + now.nanos() / 1_000_000;
        return Math.min(MAX_SKIPPED_INO, Math.max(nextIno + MIN_SKIPPED_INOS, millis * INOS_PER_MILLI));
    }

    /**
     * @throws FsException ENOTEMPTY if there was ever something in the root directory, EROFS if the volume is mounted
     *     read-only
     */
    public void requireNew() throws FsException {
        Modification.checkWritable(fs);
        Inode root = fs.inodes().pin(VolumeLayout.ROOT_INO);
        try (Modification m = new Modification(fs)) {
            m.lock(root);
            InodeItem item = root.item();
            if (item.nextReaddirPos() != Limits.FIRST_DIRENT_POS) {
                throw notNew("its root directory has or had entries");
            }
            if (item.nextXattrId() != 0) {
                throw notNew("its root directory has or had attributes");
            }
        } finally {
            fs.inodes().unpin(root);
        }
    }

    /** Notes which calls follow, so that they can be repeated. */
    public void beginResumable(long ofCalls) throws FsException {
        fingerprint = ofCalls;
        create(UNFINISHED, unfinished(0), locks.at(VolumeLayout.ROOT_INO));
        // Otherwise a restore that is killed before its first commit could not tell its own volume from another.
        finish();
    }

    public boolean isUnfinished() throws FsException {
        return readUnfinished() != null;
    }

    /**
     * Lets the calls that follow skip what an earlier restoration has written. Returns false unless that one had this
     * fingerprint.
     */
    public boolean resume(long ofCalls) throws FsException {
        byte[] note = readUnfinished();
        if (note == null || Le.u64(MemorySegment.ofArray(note), 0) != ofCalls) {
            return false;
        }
        fingerprint = ofCalls;
        completeIno = Le.u64(MemorySegment.ofArray(note), Long.BYTES);
        repeating = true;
        return true;
    }

    /** Notes that all inodes up to a number are complete. Returns false if they were before. */
    public boolean completed(long ino) throws FsException {
        if (wasComplete(ino)) {
            return false;
        }
        items.update(UNFINISHED, unfinished(ino), locks.at(VolumeLayout.ROOT_INO));
        return true;
    }

    /** To be called before {@link #root}, {@link #remove} and {@link #quotaRules}, which cannot be repeated. */
    public void endResumable() throws FsException {
        items.delete(UNFINISHED, locks.at(VolumeLayout.ROOT_INO));
    }

    private byte @Nullable [] readUnfinished() throws FsException {
        try (locks) {
            return items.lookup(UNFINISHED, locks.at(VolumeLayout.ROOT_INO));
        }
    }

    private byte[] unfinished(long ino) {
        byte[] note = new byte[2 * Long.BYTES];
        Le.putLongs(MemorySegment.ofArray(note), 0, new long[] {fingerprint, ino});
        return note;
    }

    private boolean wasComplete(long ino) {
        return Long.compareUnsigned(ino, completeIno) <= 0;
    }

    /** Whether an earlier restoration has made the call that writes this item. */
    private boolean wasWritten(long ino, Key key) throws FsException {
        repeating = repeating && (wasComplete(ino) || items.lookup(key, locks.at(ino)) != null);
        return repeating;
    }

    private void create(long ino, Key key, byte[] value) throws FsException {
        if (!wasWritten(ino, key)) {
            create(key, value, locks.at(ino));
        }
    }

    private static FsException notNew(String why) {
        return new FsException(
                Errno.ENOTEMPTY,
                "files are restored into new volumes only, and this one was used: " + why + "; make it anew");
    }

    /** Writes the item of an inode, with the seq of now. The item of the root is changed by {@link #root} instead. */
    public void inode(long ino, InodeItem item) throws FsException {
        if (wasWritten(ino, Keys.inode(ino))) {
            return;
        }
        ClusterLock group = locks.at(ino);
        long seq = locks.seq();
        item.setMetaSeq(seq);
        item.setDataSeq(seq);
        create(Keys.inode(ino), encode(item), group);
        index(Keys.metaSeqIndex(seq, ino), false, group);
        if (Modes.isRegular(item.mode())) {
            index(Keys.dataSeqIndex(seq, ino), true, group);
        }
        fs.transactions().logTree().addInodeCount(1);
    }

    private void index(Key key, boolean data, ClusterLock group) throws FsException {
        items.createForce(key, NO_VALUE, locks.seqs(data), group);
        locks.wrote(BtreeBlock.itemBytes(0));
    }

    private void create(Key key, byte[] value, ClusterLock group) throws FsException {
        items.create(key, value, group);
        locks.wrote(BtreeBlock.itemBytes(value.length));
    }

    private byte[] encode(InodeItem item) {
        item.write(MemorySegment.ofArray(encodedItem), 0, encodedItem.length);
        return encodedItem;
    }

    /** Writes the item of an inode that {@link #inode} has written, with other contents. */
    public void correct(long ino, InodeItem item) throws FsException {
        if (wasComplete(ino)) {
            return;
        }
        ClusterLock group = locks.at(ino);
        byte[] stored = Objects.requireNonNull(items.lookup(Keys.inode(ino), group));
        InodeItem written = InodeItem.read(MemorySegment.ofArray(stored), 0, stored.length);
        item.setMetaSeq(written.metaSeq());
        item.setDataSeq(written.dataSeq());
        items.update(Keys.inode(ino), encode(item), group);
        locks.wrote(BtreeBlock.itemBytes(encodedItem.length));
    }

    /** Adds an attribute with all that its tags entail. */
    public void xattr(long ino, long id, byte[] name, byte[] value) throws FsException {
        if (repeating && wasWritten(ino, Keys.xattr(ino, Hashes.xattrNameHash(name), id, 0))) {
            return;
        }
        ClusterLock group = locks.at(ino);
        LockRange zone = xattrs.zone(name);
        xattrs.restore(ino, id, name, value, zone == null ? null : locks.zone(zone), group);
        locks.wrote(BtreeBlock.itemBytes(name.length + value.length));
    }

    /** Writes where a symbolic link leads. */
    public void target(long ino, byte[] target) throws FsException {
        SymlinkTargets.check(target);
        if (wasWritten(ino, Keys.symlink(ino, 0))) {
            return;
        }
        symlinks.create(ino, target, locks.at(ino));
        locks.wrote(BtreeBlock.itemBytes(target.length));
    }

    /** Blocks of a regular file are offline; neither they nor their neighbours were named before. */
    public void offline(long ino, long first, long count) throws FsException {
        create(ino, Keys.dataExtent(ino, first + count - 1, count), offline);
    }

    /** Makes an entry findable by its name. */
    public void named(long dir, Dirent entry) throws FsException {
        create(dir, Keys.dirent(dir, entry.hash(), entry.pos()), encode(entry));
    }

    /** Puts an entry into the listing of its directory. */
    public void listed(long dir, Dirent entry) throws FsException {
        create(dir, Keys.readdir(dir, entry.pos()), encode(entry));
    }

    /** Lets the inode that an entry names know of it. */
    public void linked(long dir, Dirent entry) throws FsException {
        create(entry.ino(), Keys.backref(entry.ino(), dir, entry.pos()), encode(entry));
    }

    private static byte[] encode(Dirent entry) {
        byte[] value = new byte[entry.size()];
        entry.write(MemorySegment.ofArray(value), 0);
        return value;
    }

    /** Gives the root directory, which every volume has, the attributes of another. */
    public void root(InodeItem item) throws FsException {
        locks.close();
        Inode root = fs.inodes().pin(VolumeLayout.ROOT_INO);
        try (Modification m = new Modification(fs)) {
            m.lock(root);
            m.expect(root, false);
            m.hold(true);
            item.setDataSeq(root.item().dataSeq());
            m.update(root, item, false);
        } finally {
            fs.inodes().unpin(root);
        }
    }

    /** Takes an entry back that has no inode, with what it counts for in its directory. */
    public void remove(long dirIno, Dirent entry, boolean directory) throws FsException {
        locks.close();
        Inode dir = fs.inodes().pin(dirIno);
        try (Modification m = new Modification(fs)) {
            m.lock(dir);
            m.expect(dir, false);
            m.hold(false);
            ClusterLock group = m.group(dir);
            items.delete(Keys.dirent(dirIno, entry.hash(), entry.pos()), group);
            items.delete(Keys.readdir(dirIno, entry.pos()), group);
            InodeItem changed = dir.copyForChange();
            changed.setSize(changed.size() - entry.name().length);
            changed.setNlink(changed.nlink() - (directory ? 1 : 0));
            m.update(dir, changed, false);
        } finally {
            fs.inodes().unpin(dir);
        }
    }

    /** All quota rules, each as it was. */
    public void quotaRules(List<QuotaRule> rules) throws FsException {
        locks.close();
        ClusterLock lock = fs.locks().lock(LockRange.quota(), LockMode.WRITE);
        try {
            Map<Long, Long> numbers = new HashMap<>();
            for (QuotaRule rule : rules) {
                byte[] value = new byte[QuotaRule.SIZE];
                rule.write(MemorySegment.ofArray(value), 0);
                long hash = rule.hash();
                long nr = numbers.merge(hash, 1L, Long::sum) - 1;
                try (Hold _ = fs.transactions().hold(true)) {
                    items.create(Keys.quotaRule(hash, nr), value, lock);
                }
            }
        } finally {
            quota.invalidate();
            lock.unlock(LockMode.WRITE);
        }
    }

    /** Lets commits go on. To be called before anything that may take long. */
    public void pause() {
        locks.release();
    }

    /** Makes everything stable. */
    public void finish() throws FsException {
        locks.close();
        fs.transactions().syncFs();
    }

    /** Gives all locks back. */
    @Override
    public void close() {
        locks.close();
    }
}

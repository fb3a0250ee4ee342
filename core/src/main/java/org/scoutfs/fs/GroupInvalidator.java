package org.scoutfs.fs;

import org.jspecify.annotations.Nullable;
import org.scoutfs.counter.Counter;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.format.Zones;
import org.scoutfs.format.wire.LockMode;
import org.scoutfs.format.wire.OpenInoMap;
import org.scoutfs.lock.ClusterLock;
import org.scoutfs.lock.LockInvalidator;
import org.scoutfs.lock.LockRange;

/**
 * Drops what this mount caches under a cluster lock that it gives up (spec/filesystem/inodes.md#giving-up-a-lock):
 * inodes, their pages, quota rules, items; before that the caches of whoever stands above.
 *
 * <p>Takes no lock of the cluster, no hold and no inode mutex, and deletes nothing: inodes that lose their cover are
 * simply forgotten when nobody uses them.
 */
public final class GroupInvalidator implements LockInvalidator {
    private static final System.Logger LOG = System.getLogger("org.scoutfs.fs");

    private final FsContext fs;
    private final FileContents contents;
    private final QuotaCheck quota;
    private final Counter coverages;
    private final Counter uncovered;
    private volatile @Nullable CachesAbove above;

    GroupInvalidator(FsContext fs, FileContents contents, QuotaCheck quota) {
        this.fs = fs;
        this.contents = contents;
        this.quota = quota;
        this.coverages = fs.counters().get("lock_invalidate_coverage");
        this.uncovered = fs.counters().get("lock_invalidate_inode");
    }

    public void setAbove(CachesAbove caches) {
        above = caches;
    }

    /** See {@link CachesAbove#grown}. */
    public long[] grown(long ino, long sizeBytes) {
        CachesAbove caches = above;
        return caches == null ? new long[OpenInoMap.WORDS] : caches.grown(ino, sizeBytes);
    }

    @Override
    public void expire(ClusterLock lock) {
        CachesAbove caches = above;
        if (caches != null && coversInodes(lock.range())) {
            caches.expire(lock.range().start().first());
        }
    }

    @Override
    public void revoke(ClusterLock lock, LockMode oldMode, LockMode newMode) {
        if (coversInodes(lock.range())) {
            coverages.increment();
        }
        CachesAbove caches = above;
        if (caches != null && coversInodes(lock.range())) {
            long first = lock.range().start().first();
            caches.revoke(first, first | VolumeLayout.LOCK_GROUP_SIZE - 1, newMode == LockMode.READ);
        }
    }

    @Override
    public void revoked(ClusterLock lock, LockMode newMode) {
        CachesAbove caches = above;
        if (caches != null && coversInodes(lock.range())) {
            long first = lock.range().start().first();
            caches.revoked(first, first | VolumeLayout.LOCK_GROUP_SIZE - 1, newMode == LockMode.READ);
        }
    }

    @Override
    public void invalidate(ClusterLock lock, LockMode oldMode, LockMode newMode) {
        if (newMode.canRead()) {
            return;
        }
        LockRange range = lock.range();
        if (coversInodes(range)) {
            long first = range.start().first();
            long last = first | VolumeLayout.LOCK_GROUP_SIZE - 1;
            fs.inodes().forEachCached(first, last, this::uncover);
            contents.dropPages(first, last);
        } else if (range.start().zone() == Zones.QUOTA) {
            quota.invalidate();
        }
        fs.items().invalidate(range);
    }

    @Override
    public void granted(ClusterLock lock, LockMode oldMode, LockMode newMode) {
        if (!fs.items().isSoundGrant(lock, oldMode, newMode)) {
            LOG.log(
                    System.Logger.Level.ERROR,
                    "lock {0} was granted in mode {1} while items are cached under it in mode {2}; this is a defect,"
                            + " please report it with this log",
                    lock.range(),
                    newMode,
                    oldMode);
        }
    }

    private static boolean coversInodes(LockRange range) {
        return range.start().zone() == Zones.FS;
    }

    private void uncover(Inode inode) {
        uncovered.increment();
        inode.uncover();
        contents.dropPages(inode);
        fs.inodes().evictUncovered(inode);
    }
}

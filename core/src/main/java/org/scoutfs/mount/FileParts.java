package org.scoutfs.mount;

import org.scoutfs.client.ServerClient;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.FsException;
import org.scoutfs.filelock.FileLocks;
import org.scoutfs.format.wire.Roots;
import org.scoutfs.fs.FileSystem;
import org.scoutfs.fs.FsContext;
import org.scoutfs.fs.InodeTable;
import org.scoutfs.fs.data.FileData;
import org.scoutfs.fs.quota.Quota;
import org.scoutfs.fs.xattr.Xattrs;
import org.scoutfs.item.Forest;
import org.scoutfs.item.ItemCache;
import org.scoutfs.item.WeakItemCache;
import org.scoutfs.lock.LockClient;
import org.scoutfs.srch.SrchSearch;
import org.scoutfs.trans.Transactions;
import org.scoutfs.vfs.LocalArchiveQueries;
import org.scoutfs.vfs.LocalVfs;
import org.scoutfs.vfs.SimpleCredentials;

/** The files of a mount, from cached items to the door. */
final class FileParts {
    final ItemCache items;
    final WeakItemCache weakItems;
    final FsContext context;
    final Quota quota;
    final FileData data;
    final FileSystem fileSystem;
    final LocalVfs vfs;

    /**
     * @param beforeStatfs is run before each statfs
     * @param hurryMerge makes the mount ask for merge work at once
     */
    FileParts(
            MountContext mount,
            Storage storage,
            ServerClient client,
            LockClient locks,
            FileLocks fileLocks,
            Transactions transactions,
            Runnable beforeStatfs,
            Runnable hurryMerge) {
        Counters counters = mount.counters();
        long cacheBytes = mount.options().get(MountOption.ITEM_CACHE);
        CommittedState committed = new CommittedState(client, storage.superBlock, storage.trees);
        Forest forest =
                new Forest(committed, storage.blocks, mount.host().clock(), locks::lastRefreshGeneration, counters);
        this.items = new ItemCache(forest, transactions, cacheBytes, counters);
        this.weakItems = new WeakItemCache(
                storage.superBlock, storage.blocks, mount.host().clock(), cacheBytes / 8, counters);
        LiveFsOptions options =
                new LiveFsOptions(mount.options(), mount.volume().formatVersion());
        this.context = new FsContext(
                mount.host(),
                counters,
                options,
                new ClusterAccess(
                        client, committed, storage.superBlock, storage.trees, forest, beforeStatfs, hurryMerge),
                locks,
                transactions,
                items,
                weakItems,
                new InodeTable(options.inodeCacheLimit()));
        this.quota = new Quota(context);
        Xattrs xattrs = new Xattrs(context);
        this.data = new FileData(context, storage.data, quota, xattrs);
        data.waitForSpace(mount.rid(), SimpleCredentials.root());
        this.fileSystem = new FileSystem(context, data, xattrs, xattrs.acls(), quota);
        SrchSearch search = new SrchSearch(storage.blocks, storage.trees, () -> searchRoots(client), counters);
        this.vfs = new LocalVfs(
                fileSystem,
                new VolumeQuestions(
                        mount.fsid(), mount.rid(), client, storage.superBlock, storage.trees, transactions::isMetaLow),
                new LocalArchiveQueries(fileSystem, quota, search));
        vfs.setFileLocks(fileLocks);
    }

    private static SrchSearch.Roots searchRoots(ServerClient client) throws FsException {
        Roots roots = client.getRoots();
        return new SrchSearch.Roots(roots.srchRoot(), roots.logsRoot());
    }
}

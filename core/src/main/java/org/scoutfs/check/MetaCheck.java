package org.scoutfs.check;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.BlockCache;
import org.scoutfs.format.AllocExtentRoot;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.LogMergeStatus;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.MountedClient;
import org.scoutfs.format.SrchCompact;
import org.scoutfs.format.SrchCompactInput;
import org.scoutfs.format.SrchFile;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.Types;
import org.scoutfs.format.Zones;

/** Looks at every metadata structure below the super block and claims its blocks. One thread. */
final class MetaCheck {
    static final String FS_ROOT = "fs_root";

    /** How the names of the super block's allocators of metadata begin. */
    static final String META_ALLOC = "meta_alloc[";

    static final String SERVER_META = "server_meta_";
    static final String DATA_ALLOC = "data_alloc";

    private final MetaContext volume;
    private final ForestPlan plan = new ForestPlan();
    private final LogTreesCheck logTrees;
    private final LogMergeCheck logMerge;

    MetaCheck(
            BlockCache cache,
            SuperBlock superBlock,
            CheckReport report,
            MetaSpace meta,
            DataClaims data,
            SrchFilesCheck srch) {
        CheckedTrees trees = new CheckedTrees(cache, report, meta);
        AllocatorCheck allocators = new AllocatorCheck(cache, report, meta, data, trees);
        this.volume = new MetaContext(cache, superBlock, report, meta, trees, allocators, srch);
        this.logTrees = new LogTreesCheck(volume, plan);
        this.logMerge = new LogMergeCheck(volume);
    }

    /** All log trees. */
    List<LogTrees> logs() {
        return logTrees.logs;
    }

    /** The running merge, if any. */
    @Nullable
    LogMergeStatus mergeStatus() {
        return logMerge.status;
    }

    /** The items that nobody has looked at yet. After {@link #run}. */
    Forest forest() {
        LogMergeStatus merge = logMerge.status;
        List<Forest.Tree> trees = new ArrayList<>();
        trees.add(new Forest.Tree(FS_ROOT, volume.superBlock().fsRoot(), Forest.Bin.FS, null));
        logTrees.items.forEach(log -> trees.add(log.tree(merge == null ? 0 : merge.seq())));
        return plan.forest(volume.cache(), trees);
    }

    /** Looks at all but the leaves of the {@link #forest}. */
    void run() {
        space();
        volume.trees().parents(FS_ROOT, volume.superBlock().fsRoot(), false, plan);
        mountedClients();
        logTrees.run();
        logMerge.run();
        srchRoot(true);
    }

    /**
     * Looks at what is small, or changes as soon as mounts write: not at {@code fs_root}, at search files other than
     * those of log trees, and at trees that a merge has made or gives back.
     */
    void runSmall() {
        space();
        mountedClients();
        logTrees.run();
        logMerge.runItems();
        srchRoot(false);
    }

    private void space() {
        SuperBlock superBlock = volume.superBlock();
        AllocatorCheck allocators = volume.allocators();
        for (int i = 0; i < 2; i++) {
            int index = i;
            central(META_ALLOC + i + "]", name -> allocators.extents(name, superBlock.metaAlloc(index), true));
            volume.checkFlags(META_ALLOC + i + "]", superBlock.metaAlloc(i).flags(), AllocExtentRoot.FLAG_LOW);
            central(SERVER_META + "avail[" + i + "]", name -> allocators.list(name, superBlock.serverMetaAvail(index)));
            central(SERVER_META + "freed[" + i + "]", name -> allocators.list(name, superBlock.serverMetaFreed(index)));
        }
        central(DATA_ALLOC, name -> allocators.extents(name, superBlock.dataAlloc(), false));
        volume.checkFlags(DATA_ALLOC, superBlock.dataAlloc().flags(), AllocExtentRoot.FLAG_LOW);
    }

    private void central(String name, Consumer<String> check) {
        volume.report().renewable(new Damage.FreeSpace(name, 0, 0), () -> check.accept(name));
    }

    private void mountedClients() {
        volume.trees()
                .items(
                        "mounted_clients",
                        volume.superBlock().mountedClients(),
                        MountedClient.SIZE,
                        Zones.MOUNTED_CLIENT,
                        (key, value) -> volume.checkFlags(
                                "mounted client " + key,
                                MountedClient.read(value, 0).flags(),
                                MountedClient.FLAG_QUORUM));
    }

    /** @param files whether to look at what the items lead to */
    private void srchRoot(boolean files) {
        volume.trees().items("srch_root", volume.superBlock().srchRoot(), -1, Zones.SRCH, (key, value) -> {
            boolean file = isSrchFile(key);
            int expected = file ? SrchFile.SIZE : SrchCompact.SIZE;
            if (value.byteSize() != expected) {
                volume.report()
                        .problem("srch_root: item %s has %d bytes, expected %d", key, value.byteSize(), expected);
            } else if (!key.equals(file ? fileKey(key, SrchFile.read(value, 0)) : compactionKey(key, value))) {
                volume.report().problem("srch_root: item %s has the contents of another one", key);
            } else if (file && files) {
                srchFile(volume.srch(), key, value);
            } else if (files) {
                compaction("srch compaction " + key, SrchCompact.read(value, 0));
            }
        });
    }

    private static Key fileKey(Key key, SrchFile file) {
        long root = file.ref().blkno();
        return key.type() == Types.SRCH_LOG ? Keys.srchLog(root) : Keys.srchSorted(file.blocks(), root);
    }

    private static Key compactionKey(Key key, MemorySegment value) {
        long id = SrchCompact.read(value, 0).id();
        return key.type() == Types.SRCH_BUSY ? Keys.srchBusy(key.second(), id) : Keys.srchPending(id);
    }

    /** Whether an item of {@code srch_root} is a file, and not a compaction. */
    static boolean isSrchFile(Key key) {
        return key.type() == Types.SRCH_LOG || key.type() == Types.SRCH_SORTED;
    }

    /** Looks at a file of {@code srch_root}. */
    static void srchFile(SrchFilesCheck srch, Key key, MemorySegment value) {
        srch.file("srch file " + key, SrchFile.read(value, 0), key.type() == Types.SRCH_LOG, true);
    }

    private void compaction(String name, SrchCompact compact) {
        volume.checkFlags(
                name, compact.flags(), SrchCompact.FLAG_LOG | SrchCompact.FLAG_SORTED | SrchCompact.FLAG_DELETE);
        volume.allocators().list(name + " meta_avail", compact.metaAvail());
        volume.allocators().list(name + " meta_freed", compact.metaFreed());
        if (!compact.has(SrchCompact.FLAG_DELETE)) {
            volume.srch().file(name + " out", compact.out(), false, false);
            return;
        }
        for (int i = 0; i < compact.nr(); i++) {
            SrchCompactInput input = compact.in().get(i);
            volume.srch().partlyDeleted(name + " input " + i, input);
        }
    }
}

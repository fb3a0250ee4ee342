package org.scoutfs.alloc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.Block;
import org.scoutfs.block.BlockCache;
import org.scoutfs.block.SuperBlockFile;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.FsException;
import org.scoutfs.format.AllocExtentRoot;
import org.scoutfs.format.AllocListBlock;
import org.scoutfs.format.AllocListHead;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.BtreeRoot;
import org.scoutfs.format.Key;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.Magic;
import org.scoutfs.format.SuperBlock;

/**
 * Finds out whether metadata is damaged without which nobody can change a volume, although its files can be read: lists
 * and trees of free space, and the leader's own trees. A mount asks when its leader has refused a transaction, since an
 * error on the wire is a number: it says neither which block is damaged nor that waiting is in vain. So it does not
 * matter which mount leads.
 */
public final class SpaceDamage {
    /** A volume that changes so often between two polls is none that stands still. */
    private static final int ATTEMPTS = 3;

    /** More than a list ever has: a damaged one may lead back to itself. */
    private static final int LIST_BLOCKS = 1 << 20;

    private final SuperBlockFile superBlocks;
    private final BlockCache cache;
    private final BtreeReader trees;

    public SpaceDamage(SuperBlockFile superBlocks, BlockCache cache) {
        this.superBlocks = superBlocks;
        this.cache = cache;
        this.trees = new BtreeReader(cache);
    }

    /**
     * The damaged structure and block; null if all can be read, or the device does not answer. Reads all of free space.
     */
    public @Nullable String find() {
        try {
            SuperBlock found = superBlocks.read();
            for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
                String damage = find(found);
                SuperBlock now = superBlocks.read();
                // Else what could not be read may have been used again.
                if (damage == null || now.header().seq() == found.header().seq()) {
                    return damage;
                }
                found = now;
            }
            return null;
        } catch (FsException e) {
            return null;
        }
    }

    private @Nullable String find(SuperBlock from) throws FsException {
        List<LogTrees> logs = new ArrayList<>();
        Scan scan = new Scan();
        for (int i = 0; i < 2; i++) {
            scan.list("server_meta_avail[" + i + "]", from.serverMetaAvail(i));
            scan.list("server_meta_freed[" + i + "]", from.serverMetaFreed(i));
            scan.extents("meta_alloc[" + i + "]", from.metaAlloc(i));
        }
        scan.extents("data_alloc", from.dataAlloc());
        scan.tree("mounted_clients", from.mountedClients());
        scan.tree("log_merge", from.logMerge());
        scan.tree("srch_root", from.srchRoot());
        scan.at(
                "logs_root",
                () -> trees.forEach(from.logsRoot(), Key.ZERO, Key.MAX, (key, seq, flags, block, offset, length) -> {
                    if (length == LogTrees.SIZE) {
                        logs.add(LogTrees.read(block, offset));
                    }
                    return true;
                }));
        for (LogTrees log : logs) {
            String name = "log trees %016x.%d ".formatted(log.rid(), log.nr());
            scan.list(name + "meta_avail", log.metaAvail());
            scan.list(name + "meta_freed", log.metaFreed());
            scan.extents(name + "data_avail", log.dataAvail());
            scan.extents(name + "data_freed", log.dataFreed());
        }
        return scan.damage;
    }

    private interface Reading {
        void run() throws FsException;
    }

    /** Reads one structure after the other until one is damaged. */
    private final class Scan {
        private @Nullable String damage;

        void at(String name, Reading reading) throws FsException {
            if (damage != null) {
                return;
            }
            try {
                reading.run();
            } catch (FsException e) {
                if (!CorruptionException.isBehind(e)) {
                    throw e;
                }
                damage = name + ": " + e.getMessage();
            }
        }

        void tree(String name, BtreeRoot root) throws FsException {
            at(name, () -> trees.forEach(root, Key.ZERO, Key.MAX, (key, seq, flags, block, offset, length) -> true));
        }

        void extents(String name, AllocExtentRoot root) throws FsException {
            tree(name, root.root());
        }

        void list(String name, AllocListHead head) throws FsException {
            at(name, () -> {
                BlockReference ref = head.ref();
                for (int i = 0; i < LIST_BLOCKS && !ref.isZero(); i++) {
                    try (Block block = cache.read(ref, Magic.ALLOC_LIST)) {
                        ref = AllocListBlock.next(block.data(), 0);
                    }
                }
            });
        }
    }
}

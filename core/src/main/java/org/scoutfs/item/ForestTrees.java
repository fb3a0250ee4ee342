package org.scoutfs.item;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.Block;
import org.scoutfs.block.BlockCache;
import org.scoutfs.block.StaleCheck;
import org.scoutfs.btree.BtreeItem;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.btree.ItemVisitor;
import org.scoutfs.btree.LeafRange;
import org.scoutfs.counter.Corruption;
import org.scoutfs.counter.Counter;
import org.scoutfs.counter.Counters;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.StaleException;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.BloomBlock;
import org.scoutfs.format.BtreeRoot;
import org.scoutfs.format.Hashes;
import org.scoutfs.format.Key;
import org.scoutfs.format.LogTrees;
import org.scoutfs.format.Magic;

/**
 * The fs tree and all log trees as of one stable super block, spec/engine/forest.md#the-forest-of-log-trees. Every
 * method may throw StaleException: the roots have been outlived. Safe for all threads.
 */
final class ForestTrees {
    private final Reader reader;
    private final BtreeRoot fsRoot;
    private final BtreeRoot logsRoot;

    /** In key order; read when first needed. Two threads may read it twice, with the same result. */
    private volatile @Nullable List<LogTrees> logs;

    /** What all sets of roots of one mount are read with. */
    static final class Reader {
        private final BlockCache blocks;
        private final BtreeReader trees;
        private final Counter bloomPass;
        private final Counter bloomFail;
        private final Counter bloomStale;

        /** Bloom blocks that are damaged. */
        private final Set<BlockReference> withoutBloom = ConcurrentHashMap.newKeySet();

        Reader(BlockCache blocks, Counters counters) {
            this.blocks = blocks;
            this.trees = new BtreeReader(blocks);
            this.bloomPass = counters.get("forest_bloom_pass");
            this.bloomFail = counters.get("forest_bloom_fail");
            this.bloomStale = counters.get("forest_bloom_stale");
        }

        BtreeReader trees() {
            return trees;
        }

        /** Whether a log tree can have items of the lock range with these bloom bits. */
        private boolean mayHave(LogTrees log, int[] bits) throws FsException {
            if (log.bloomRef().isZero() || log.itemRoot().isEmpty()) {
                return false;
            }
            if (withoutBloom.contains(log.bloomRef())) {
                return true;
            }
            try (Block bloom = blocks.read(log.bloomRef(), Magic.BLOOM)) {
                boolean all = BloomBlock.contains(bloom.data(), 0, bits);
                (all ? bloomPass : bloomFail).increment();
                return all;
            } catch (StaleException e) {
                bloomStale.increment();
                throw e;
            } catch (FsException e) {
                if (e.errno() != Errno.EIO) {
                    throw e;
                }
                // A device that cannot read this block may well read the tree.
                return true;
            }
        }
    }

    /** Receives the items of each tree. */
    @FunctionalInterface
    interface Trees {
        /** @param log null for the fs tree, which is read first; log trees follow in key order */
        ItemVisitor visitor(@Nullable LogTrees log);
    }

    ForestTrees(Reader reader, BtreeRoot fsRoot, BtreeRoot logsRoot) {
        this.reader = reader;
        this.fsRoot = fsRoot;
        this.logsRoot = logsRoot;
    }

    /**
     * These roots have led to a block that is not what it should be. Returns if the caller should fetch roots again and
     * repeat.
     *
     * <p>A bloom block only saves reads. So one that is damaged does not stand in the way: its log tree counts as one
     * that may have everything.
     *
     * @throws FsException EIO if a block is damaged that readers need
     */
    void retry(StaleCheck check, StaleException stale) throws FsException {
        try {
            check.check(stale, fsRoot.ref(), logsRoot.ref());
        } catch (FsException damage) {
            if (!goOnWithoutBloom(stale)) {
                throw damage;
            }
        }
    }

    private boolean goOnWithoutBloom(StaleException stale) throws FsException {
        for (LogTrees log : logs()) {
            BlockReference bloom = log.bloomRef();
            if (!bloom.isZero() && bloom.blkno() == stale.blkno()) {
                if (reader.withoutBloom.add(bloom)) {
                    Corruption.SC_BLOOM_BLOCK.found(
                            reader.blocks.counters(),
                            "log trees %016x.%d: %s".formatted(log.rid(), log.nr(), stale.getMessage()));
                }
                return true;
            }
        }
        return false;
    }

    /**
     * Reads one leaf of each tree: the one that {@code key} belongs in. Log trees whose bloom filter denies it are left
     * out.
     *
     * @param bloomKey start key of the lock range that covers the key
     * @param within what may be visited
     * @return the part of {@code within} that all leaves cover; items visited outside of it must be dropped
     */
    LeafRange readLeaves(Key key, Key bloomKey, LeafRange within, Trees trees) throws FsException {
        // Many mounts that work in one directory change all their log trees between two reads: the device works on all
        // of them at once.
        List<LogTrees> logs = logsWith(bloomKey);
        for (LogTrees log : logs) {
            reader.trees.readahead(log.itemRoot());
        }
        LeafRange range = reader.trees.readItems(fsRoot, key, within.start(), within.end(), trees.visitor(null));
        for (LogTrees log : logs) {
            reader.trees.readahead(log.itemRoot(), key);
        }
        for (LogTrees log : logs) {
            range = reader.trees.readItems(log.itemRoot(), key, range.start(), range.end(), trees.visitor(log));
        }
        return range;
    }

    /** Log trees that can have items of the lock range that begins with the key. */
    private List<LogTrees> logsWith(Key bloomKey) throws FsException {
        int[] bits = Hashes.bloomBits(bloomKey);
        List<LogTrees> all = logs();
        for (LogTrees log : all) {
            reader.blocks.readahead(log.bloomRef());
        }
        List<LogTrees> with = new ArrayList<>();
        for (LogTrees log : all) {
            if (reader.mayHave(log, bits)) {
                with.add(log);
            }
        }
        return with;
    }

    /** The least key at or after {@code key} in any tree, deletions included; null if there is none. */
    @Nullable
    Key next(Key key) throws FsException {
        Key least = null;
        BtreeItem found = reader.trees.next(fsRoot, key);
        if (found != null) {
            least = found.key();
        }
        for (LogTrees log : logs()) {
            found = reader.trees.next(log.itemRoot(), key);
            if (found != null && (least == null || found.key().compareTo(least) < 0)) {
                least = found.key();
            }
        }
        return least;
    }

    /** All log trees in key order. */
    List<LogTrees> logs() throws FsException {
        List<LogTrees> known = logs;
        if (known == null) {
            List<LogTrees> read = new ArrayList<>();
            reader.trees.forEach(logsRoot, Key.ZERO, Key.MAX, (key, seq, flags, block, offset, length) -> {
                if (length != LogTrees.SIZE) {
                    throw new CorruptionException(
                            "log trees item " + key + " has " + length + " bytes, expected " + LogTrees.SIZE);
                }
                return read.add(LogTrees.read(block, offset));
            });
            known = List.copyOf(read);
            logs = known;
        }
        return known;
    }
}

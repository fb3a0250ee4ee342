package org.scoutfs.trans;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.scoutfs.alloc.TestVolume;
import org.scoutfs.btree.BtreeItem;
import org.scoutfs.btree.ItemList;
import org.scoutfs.device.Seeds;
import org.scoutfs.format.BtreeBlock;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;

/**
 * Holds commit first when the dirty items might not fit: the bound they go by must never be less than what inserting
 * really takes, whatever the tree looks like.
 */
@Tag("slow")
class LogTreeBoundTest {
    private static final int TRANSACTIONS = 40;

    @Test
    void insertingTakesNoMoreBlocksThanTheBound() throws Exception {
        insert(Seeds.next("LogTreeBoundTest"));
    }

    /** A single item that splits a leaf. */
    @Test
    void aSplitForOneItemIsWithinTheBound() throws Exception {
        insert(42203675216349L);
    }

    private static void insert(long seed) throws Exception {
        Random random = new Random(seed);
        try (TestVolume volume = new TestVolume(seed)) {
            TestServer server = new TestServer(volume, 8185);
            LogTreeWriter logTree = new LogTreeWriter(volume.cache, () -> 1L << 20, volume.counters);
            for (int n = 0; n < TRANSACTIONS; n++) {
                logTree.open(server.getLogTrees());
                List<BtreeItem> dirty = dirtyItems(random, logTree.transSeq());
                long bytes = 0;
                int hint = -1;
                for (BtreeItem item : dirty) {
                    hint = logTree.touchLeaf(item.key(), hint);
                    bytes += BtreeBlock.itemBytes(item.value().length);
                }
                long bound = logTree.blocksBound(dirty.size(), bytes);
                long before = volume.counters.get("alloc_alloc_meta").get();
                long freedBefore = volume.counters.get("alloc_free_meta").get();
                insertInRounds(volume, logTree, dirty, bytes, random);
                long taken = volume.counters.get("alloc_alloc_meta").get() - before;
                long freed = volume.counters.get("alloc_free_meta").get() - freedBefore;
                assertThat(Math.max(taken, freed))
                        .as("transaction %d, %d items", n, dirty.size())
                        .isLessThanOrEqualTo(bound);
                if (dirty.size() > 3000) {
                    assertThat(bound).as("of use").isLessThan(dirty.size());
                }
                logTree.prepareCommit();
                logTree.writeBlocks(true);
                server.commitLogTrees(logTree.toCommit(logTree.transSeq()));
            }
        }
    }

    /** All at once, or as work ahead of a commit does it. */
    private static void insertInRounds(
            TestVolume volume, LogTreeWriter logTree, List<BtreeItem> dirty, long bytes, Random random)
            throws Exception {
        int rounds = 1 + random.nextInt(4);
        List<List<BtreeItem>> parts = new ArrayList<>();
        for (int i = 0; i < rounds; i++) {
            parts.add(new ArrayList<>());
        }
        for (BtreeItem item : dirty) {
            parts.get(random.nextInt(rounds)).add(item);
        }
        long[] limits = new long[rounds];
        for (int i = 0; i < rounds; i++) {
            List<BtreeItem> part = parts.get(i);
            long taken = volume.counters.get("alloc_alloc_meta").get();
            limits[i] = taken + logTree.blocksToAllocate(dirty.size(), bytes);
            logTree.items().insertList(ItemList.of(part));
            logTree.insertedAhead(part.stream()
                    .mapToLong(item -> BtreeBlock.itemBytes(item.value().length))
                    .sum());
            logTree.writeItemsAhead();
        }
        for (long limit : limits) {
            assertThat(volume.counters.get("alloc_alloc_meta").get()).isLessThanOrEqualTo(limit);
        }
    }

    /** Spread or dense, small or large values, few or many, grown in place or new. */
    private static List<BtreeItem> dirtyItems(Random random, long seq) {
        TreeMap<Key, BtreeItem> items = new TreeMap<>();
        int count = random.nextInt(4) == 0 ? 1 + random.nextInt(10) : 1 + random.nextInt(5000);
        int space = random.nextBoolean() ? 10_000 : 1_000_000;
        int largest = random.nextBoolean() ? 60 : BtreeBlock.MAX_VALUE_LEN + 1;
        for (int i = 0; i < count; i++) {
            Key key = Keys.dirent(1, random.nextInt(space), 1);
            items.put(key, new BtreeItem(key, seq, 0, new byte[random.nextInt(largest)]));
        }
        return List.copyOf(((Map<Key, BtreeItem>) items).values());
    }
}

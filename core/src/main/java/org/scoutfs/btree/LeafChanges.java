package org.scoutfs.btree;

import java.lang.foreign.MemorySegment;
import org.scoutfs.block.Block;
import org.scoutfs.error.FsException;
import org.scoutfs.format.BtreeBlock;
import org.scoutfs.format.TotlValue;

/**
 * Applies runs of sorted changes to the leaves a {@link DirtyTree} walks to, each by a {@link LeafPlan}. Keeps the
 * memory of plans; belongs to one writer.
 */
final class LeafChanges {
    /** What a change does. */
    enum Policy {
        /** Into a log tree: deletions are items, deltas add up and stay when they cancel. */
        INSERT,
        /** Into the merged tree: deletions remove, deltas add up and disappear when they cancel. */
        MERGE
    }

    private final DirtyTree tree;
    private final LeafTally done = new LeafTally();
    private final LeafPlan plan;
    private final int maxLeaves;

    /** @param maxLeaves most leaves that come of one, at least 2 */
    LeafChanges(DirtyTree tree, Policy policy, int maxLeaves) {
        this.tree = tree;
        this.plan = new LeafPlan(policy, done);
        this.maxLeaves = maxLeaves;
    }

    /** What {@link #apply} did last, and whether a join is to come before the next change. */
    LeafTally done() {
        return done;
    }

    /**
     * Applies the changes from index {@code from} on that belong into the leaf of the last walk, in as many leaves as
     * it takes.
     *
     * @param leaf of the last walk, which made room for a child in each parent
     * @param scratch a block's worth of memory
     * @return how many changes were applied, the first of those given; none only if a join is to come first
     * @throws FsException whatever allocator and cache throw: the changes before were applied
     */
    int apply(MemorySegment leaf, ItemList items, int from, MemorySegment scratch) throws FsException {
        // The copy of a leaf in scratch never needs its hash table.
        MemorySegment small = scratch.asSlice(BtreeBlock.LEAF_HASH, TotlValue.SIZE);
        // What is low after a walk that joins has no sibling.
        boolean mayJoin = tree.leafHasParent() && Node.totalBytes(leaf) >= BtreeBlock.JOIN_LOW_BYTES;
        int to = endOfLeaf(items, from);
        plan.make(leaf, items, from, to, Math.min(maxLeaves, 1 + tree.roomForLeaves()), mayJoin, small);
        if (plan.fitsInPlace(leaf)) {
            plan.applyInPlace(leaf, items, small);
        } else {
            layOut(leaf, items, scratch, small);
        }
        return done.consumed;
    }

    /** Lays the planned items out in the leaf and new ones to its left. What can fail comes first. */
    private void layOut(MemorySegment leaf, ItemList items, MemorySegment scratch, MemorySegment small)
            throws FsException {
        int start = 0;
        if (plan.fitsInOneLeaf()) {
            scratch.copyFrom(leaf);
        } else {
            int[] cuts = plan.cuts(leaf, items);
            Block[] fresh = tree.createAll(cuts.length + (tree.leafHasParent() ? 0 : 1), 0);
            MemorySegment parent = tree.parentOfLeaf(fresh);
            scratch.copyFrom(leaf);
            for (int i = 0; i < cuts.length; i++) {
                assert start < cuts[i] && cuts[i] < plan.count()
                        : "a new leaf takes items " + start + " to " + cuts[i] + " of " + plan.count();
                MemorySegment left = fresh[i].data();
                plan.build(left, scratch, items, start, cuts[i], small);
                Node.insertChild(parent, fresh[i]);
                start = cuts[i];
                tree.counters().split.increment();
            }
        }
        plan.build(leaf, scratch, items, start, plan.count(), small);
    }

    /**
     * Index of the first item after {@code from} that does not belong into the leaf. Gallops, since a leaf takes few of
     * many.
     */
    private int endOfLeaf(ItemList items, int from) {
        int within = from;
        int beyond = items.size();
        for (int step = 1; within + step < beyond; step <<= 1) {
            if (items.key(within + step).compareTo(tree.leafEnd()) > 0) {
                beyond = within + step;
            } else {
                within += step;
            }
        }
        while (beyond - within > 1) {
            int middle = (within + beyond) >>> 1;
            if (items.key(middle).compareTo(tree.leafEnd()) > 0) {
                beyond = middle;
            } else {
                within = middle;
            }
        }
        return beyond;
    }
}

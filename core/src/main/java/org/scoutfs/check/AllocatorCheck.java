package org.scoutfs.check;

import java.lang.foreign.MemorySegment;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.scoutfs.block.Block;
import org.scoutfs.block.BlockCache;
import org.scoutfs.error.FsException;
import org.scoutfs.format.AllocExtentRoot;
import org.scoutfs.format.AllocListBlock;
import org.scoutfs.format.AllocListHead;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.Key;
import org.scoutfs.format.Magic;
import org.scoutfs.format.Zones;

/** Looks at lists and trees of free blocks and claims what they hold and what they are made of. One thread. */
final class AllocatorCheck {
    /** How owners of free blocks end. */
    static final String EXTENT = " extent";

    static final String ENTRY = " entry";

    /** How owners of the blocks that lists are made of end. */
    static final String LIST_BLOCK = " list block";

    private final BlockCache cache;
    private final CheckReport report;
    private final MetaSpace meta;
    private final DataClaims data;
    private final CheckedTrees trees;

    AllocatorCheck(BlockCache cache, CheckReport report, MetaSpace meta, DataClaims data, CheckedTrees trees) {
        this.cache = cache;
        this.report = report;
        this.meta = meta;
        this.data = data;
        this.trees = trees;
    }

    void list(String name, AllocListHead head) {
        list(name, head, blkno -> false);
    }

    /** @param free whether an entry is really owned elsewhere for now */
    void list(String name, AllocListHead head, LongPredicate free) {
        String entry = name + ENTRY;
        BlockReference ref = head.ref();
        long total = 0;
        int first = 0;
        boolean isFirst = true;
        while (!ref.isZero()) {
            if (!meta.claim(ref.blkno(), name + LIST_BLOCK)) {
                return;
            }
            try (Block block = cache.read(ref, Magic.ALLOC_LIST)) {
                MemorySegment seg = block.data();
                if (!AllocListBlock.isBounded(seg, 0)) {
                    report.problem("%s: list block %d: start and nr are out of bounds", name, ref.blkno());
                    return;
                }
                int nr = AllocListBlock.nr(seg, 0);
                for (int i = 0; i < nr; i++) {
                    long blkno = AllocListBlock.blkno(seg, 0, AllocListBlock.start(seg, 0) + i);
                    if (!free.test(blkno)) {
                        meta.claim(blkno, entry);
                    }
                }
                first = isFirst ? nr : first;
                isFirst = false;
                total += nr;
                ref = AllocListBlock.next(seg, 0);
            } catch (FsException e) {
                report.problem("%s: list block %d: %s", name, ref.blkno(), e.getMessage());
                return;
            }
        }
        if (total != head.totalNr() || first != head.firstNr()) {
            report.problem(
                    "%s: total_nr %d and first_nr %d, the blocks hold %d and %d",
                    name, head.totalNr(), head.firstNr(), total, first);
            report.repairable(new Damage.FreeCount(name, total, first));
        }
        if ((head.flags() & ~AllocListHead.FLAG_LOW) != 0) {
            report.problem("%s: unknown flags %x", name, head.flags());
        }
    }

    /** Both items of each extent, those by location first: they come in the order of their last blocks. */
    void extents(String name, AllocExtentRoot root, boolean isMeta) {
        Extents extents = new Extents(name, isMeta);
        trees.items(name, root.root(), 0, -1, extents::item);
        extents.finish(root.totalLen());
    }

    private final class Extents {
        private final String name;
        private final String owner;
        private final boolean isMeta;
        /** Apart from the others: the blocks behind an empty extent may be one, too. */
        private final Set<Long> empty = new TreeSet<>();

        private long total;
        private long previousEnd = -1;
        /** Fingerprints of those by location less those by order: nothing if they are the same. */
        private long difference;

        Extents(String name, boolean isMeta) {
            this.name = name;
            this.owner = name + EXTENT;
            this.isMeta = isMeta;
        }

        void item(Key key, MemorySegment value) {
            boolean byNumber = key.zone() == Zones.FREE_EXTENT_BLKNO;
            if (!byNumber && key.zone() != Zones.FREE_EXTENT_ORDER) {
                report.problem("%s: item %s is no free extent", name, key);
                return;
            }
            long last = byNumber ? key.first() : key.second();
            long len = byNumber ? key.second() : key.third();
            if (len == 0) {
                empty.add(last);
            } else if (byNumber) {
                difference += Mix.of(last, len);
                extent(last - len + 1, len);
            } else {
                difference -= Mix.of(last, len);
                if (~key.first() != AllocExtentRoot.order(len)) {
                    report.problem("%s: extent of %d blocks has order %d", name, len, ~key.first());
                }
            }
        }

        private void extent(long start, long len) {
            if (start <= previousEnd) {
                report.problem("%s: extent %d+%d touches or overlaps the one before", name, start, len);
            }
            previousEnd = start + len;
            total += len;
            if (isMeta) {
                meta.claim(start, len, owner);
            } else {
                data.claim(start, len, name, report);
            }
        }

        void finish(long totalLen) {
            empty.forEach(last -> report.problem("%s: extent of 0 blocks that ends at %d", name, last));
            if (difference != 0) {
                report.problem("%s: extents by number and by order differ", name);
            }
            if (total != totalLen) {
                report.problem("%s: total_len %d, the extents hold %d", name, totalLen, total);
                report.repairable(new Damage.FreeCount(name, total, 0));
            }
        }
    }
}

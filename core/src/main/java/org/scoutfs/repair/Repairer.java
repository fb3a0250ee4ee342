package org.scoutfs.repair;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.block.SuperBlockFile;
import org.scoutfs.check.Damage;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.FsException;
import org.scoutfs.format.AllocExtentRoot;
import org.scoutfs.format.AllocListHead;
import org.scoutfs.format.Key;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.TotlValue;
import org.scoutfs.format.Types;
import org.scoutfs.format.Zones;
import org.scoutfs.host.Host;

/** Puts damages right, and says in words what it did. One thread. */
final class Repairer {
    private static final String TOO_FEW =
            "too few free blocks are at hand: mount the volume once, which gets more, and unmount it";

    /** Runs of blocks in one transaction that are told one by one. */
    private static final int RUNS_NAMED = 1000;

    private final Host host;
    private final BlockDevice meta;
    private final BooleanSupplier hasMemory;
    private final Repairs done = new Repairs();
    private String obstacle = "";
    private boolean changedFiles;

    /** @param hasMemory whether more changes fit into it; asked after each transaction */
    Repairer(Host host, BlockDevice meta, BooleanSupplier hasMemory) {
        this.host = host;
        this.meta = meta;
        this.hasMemory = hasMemory;
    }

    /** What was put right. */
    Repairs done() {
        return done;
    }

    /** Whether a change needs the {@link RepairMarker}, even one that has not helped. */
    boolean changedFiles() {
        return changedFiles;
    }

    /** Why something could not be put right; empty if nothing stood in the way. */
    String obstacle() {
        return obstacle;
    }

    /**
     * Puts right what it can.
     *
     * @return whether anything changed
     * @throws FsException if the volume is damaged where that had to be changed; it is as before, or has some of the
     *     changes as a whole
     */
    boolean repair(List<Damage> damages) throws FsException, IOException {
        int before = done.count();
        List<Damage> remaining = done.remaining(damages);
        counts(remaining);
        Deque<Damage> left = new ArrayDeque<>();
        for (Damage damage : withoutRepetitions(remaining)) {
            if (damage instanceof Damage.LostBlocks lost) {
                free(lost);
            } else if (!isInSuperBlock(damage)) {
                left.add(damage);
            }
        }
        while (!left.isEmpty() && transaction(left) && hasMemory.getAsBoolean()) {
            // the next one has lists of its own
        }
        return done.count() > before;
    }

    /** Each entry of a directory may ask for a greater next position: the greatest one is enough. */
    private static List<Damage> withoutRepetitions(List<Damage> damages) {
        Map<Damage, Damage.InodeField> greatest = new HashMap<>();
        for (Damage damage : damages) {
            if (damage instanceof Damage.InodeField field && field.field().isNext()) {
                greatest.merge(
                        new Damage.InodeField(field.ino(), field.field(), 0),
                        field,
                        (a, b) -> Long.compareUnsigned(a.wanted(), b.wanted()) >= 0 ? a : b);
            }
        }
        List<Damage> left = new ArrayList<>(greatest.values());
        damages.stream()
                .filter(damage -> !(damage instanceof Damage.InodeField field
                        && field.field().isNext()))
                .forEach(left::add);
        return left;
    }

    private static boolean isFreeSpace(Damage damage) {
        return damage instanceof Damage.FreeBlock || damage instanceof Damage.FreeData;
    }

    private static boolean isInSuperBlock(Damage damage) {
        return damage instanceof Damage.FreeCount
                || (damage instanceof Damage.FreeBlock block && block.listed())
                || damage instanceof Damage.InodeCount
                || damage instanceof Damage.NextIno;
    }

    /** Run after run, since there may be as many as a large volume has blocks. */
    private void free(Damage.LostBlocks damage) throws FsException {
        BitSet lost = damage.blocks();
        int start = lost.nextSetBit(0);
        while (start >= 0 && hasMemory.getAsBoolean()) {
            Repairs changes = new Repairs();
            try (RepairTransaction volume = RepairTransaction.begin(meta, host)) {
                if (!volume.hasRoom()) {
                    obstacle = TOO_FEW;
                    return;
                }
                long unnamed = 0;
                while (start >= 0 && volume.hasRoom()) {
                    int end = lost.nextClearBit(start);
                    volume.free(start, end - start);
                    if (changes.count() < RUNS_NAMED) {
                        changes.add(
                                damage,
                                end - start == 1
                                        ? "metadata block " + start + " becomes free"
                                        : "metadata blocks " + start + " to " + (end - 1) + " become free");
                    } else {
                        unnamed += end - start;
                    }
                    start = lost.nextSetBit(end);
                }
                if (unnamed > 0) {
                    changes.add(damage, unnamed + " more metadata blocks become free");
                }
                volume.commit();
            }
            done.addAll(changes);
        }
    }

    /** Takes from {@code left} what fits into one transaction. Returns whether that was anything. */
    private boolean transaction(Deque<Damage> left) throws FsException {
        Repairs changes = new Repairs();
        try (RepairTransaction volume = RepairTransaction.begin(meta, host)) {
            if (volume.isMerging() && left.removeIf(damage -> !isFreeSpace(damage))) {
                obstacle = "log trees are being merged: mount the volume for a minute, which goes on with that, and"
                        + " unmount it";
            }
            if (!left.isEmpty() && !volume.hasRoom()) {
                obstacle = TOO_FEW;
            }
            while (!left.isEmpty() && volume.hasRoom()) {
                Damage damage = left.remove();
                String change = repair(volume, damage);
                if (!change.isEmpty()) {
                    changes.add(damage, change);
                }
            }
            if (!changes.isEmpty()) {
                volume.commit();
            }
        }
        done.addAll(changes);
        changedFiles |= changes.anyMatch(RepairMarker::isNeededFor);
        return !changes.isEmpty();
    }

    /** What changed in words; empty if nothing did. */
    private static String repair(RepairTransaction volume, Damage damage) throws FsException {
        return switch (damage) {
            case Damage.FreeBlock block -> {
                volume.take(block.allocator().equals("meta_alloc[0]") ? 0 : 1, block.blkno());
                yield notFree(block);
            }
            case Damage.FreeData(long start, long count) -> {
                volume.takeData(start, count);
                yield "%d data blocks from %d on are no longer free: they have an owner".formatted(count, start);
            }
            case Damage.IndexItem(Key key, boolean missing) -> {
                if (missing) {
                    volume.items().put(key, new byte[0]);
                } else {
                    volume.items().remove(key);
                }
                yield name(key) + (missing ? " is added" : " is removed");
            }
            case Damage.Total total -> total(volume.items(), total);
            case Damage.InodeField field -> InodeChanges.set(volume.items(), field);
            case Damage.PartialEntry entry -> EntryChanges.complete(volume.items(), entry);
            case Damage.DeadEntry entry -> EntryChanges.remove(volume.items(), entry);
            case Damage.NamelessInode(long ino) -> new LostAndFound(volume).add(ino);
            case Damage.FileSize(long ino, long wanted) ->
                InodeChanges.set(volume.items(), new Damage.InodeField(ino, Damage.Field.SIZE, wanted));
            case Damage.EmptyExtent(Key key) -> {
                volume.items().remove(key);
                yield "inode %d: an extent that stands for nothing is removed".formatted(key.first());
            }
            case Damage.StrayItem stray -> StrayItems.remove(volume.items(), stray);
            case Damage.SymlinkTarget(long ino) -> StrayItems.removeTarget(volume.items(), ino);
            case Damage.QuotaRuleHash(Key key) -> HashedItems.rule(volume.items(), key);
            case Damage.XattrHash(Key first) -> HashedItems.attribute(volume.items(), first);
            case Damage.FreeCount _,
                    Damage.InodeCount _,
                    Damage.NextIno _,
                    Damage.FreeSpace _,
                    Damage.Bloom _,
                    Damage.LostBlocks _ -> throw new IllegalArgumentException(damage.toString());
        };
    }

    private static String notFree(Damage.FreeBlock block) {
        return "metadata block %d is no longer free in %s: it has another owner"
                .formatted(block.blkno(), block.allocator());
    }

    private static String total(ForestItems items, Damage.Total damage) throws FsException {
        Key key = damage.key();
        TotlValue lacks = damage.lacks();
        byte[] merged = items.merged(key);
        TotlValue value = merged == null
                ? lacks
                : TotlValue.read(MemorySegment.ofArray(merged), 0).plus(lacks);
        byte[] bytes = new byte[TotlValue.SIZE];
        value.write(MemorySegment.ofArray(bytes), 0);
        items.setMerged(key, value.isZero() ? null : bytes);
        return "total %d.%d.%d changes by %d, its count by %d"
                .formatted(key.first(), key.second(), key.third(), lacks.total(), lacks.count());
    }

    private static String name(Key key) {
        return switch (key.zone()) {
            case Zones.INODE_INDEX ->
                "inode %d: %s index item %d"
                        .formatted(key.third(), key.type() == Types.META_SEQ ? "meta_seq" : "data_seq", key.second());
            case Zones.ORPHAN -> "inode %d: orphan item".formatted(key.second());
            default -> "indx item " + key;
        };
    }

    /** What stands in the super block itself. */
    private void counts(List<Damage> damages) throws FsException, IOException {
        Repairs changes = new Repairs();
        try (MetaDevice device = new MetaDevice(meta, host, 1)) {
            SuperBlockFile file = new SuperBlockFile(device);
            SuperBlock superBlock = file.read();
            FreeListChanges lists = new FreeListChanges(meta, superBlock);
            for (Damage damage : damages) {
                if (damage instanceof Damage.InodeCount(long wanted)) {
                    changes.add(damage, "inode_count %d becomes %d".formatted(superBlock.inodeCount(), wanted));
                    superBlock.setInodeCount(wanted);
                } else if (damage instanceof Damage.FreeBlock block && block.listed() && lists.remove(block)) {
                    changes.add(damage, notFree(block));
                } else if (damage instanceof Damage.FreeCount count && set(superBlock, count)) {
                    changes.add(
                            damage,
                            "%s: its number of free blocks becomes %d".formatted(count.allocator(), count.total()));
                }
            }
            long next = superBlock.nextIno();
            for (Damage damage : damages) {
                next = damage instanceof Damage.NextIno(long wanted) ? Math.max(next, wanted) : next;
            }
            if (next > superBlock.nextIno()) {
                changes.add(new Damage.NextIno(next), "next_ino %d becomes %d".formatted(superBlock.nextIno(), next));
                superBlock.setNextIno(next);
            }
            if (!changes.isEmpty()) {
                file.write(superBlock);
            }
        }
        done.addAll(changes);
    }

    /** Returns false if the count stands elsewhere. */
    private static boolean set(SuperBlock superBlock, Damage.FreeCount count) {
        String name = count.allocator();
        if (name.equals("data_alloc")) {
            superBlock.setDataAlloc(corrected(superBlock.dataAlloc(), count));
            return true;
        }
        for (int i = 0; i < 2; i++) {
            if (name.equals("meta_alloc[" + i + "]")) {
                superBlock.setMetaAlloc(i, corrected(superBlock.metaAlloc(i), count));
                return true;
            }
            if (name.equals("server_meta_avail[" + i + "]")) {
                superBlock.setServerMetaAvail(i, corrected(superBlock.serverMetaAvail(i), count));
                return true;
            }
            if (name.equals("server_meta_freed[" + i + "]")) {
                superBlock.setServerMetaFreed(i, corrected(superBlock.serverMetaFreed(i), count));
                return true;
            }
        }
        return false;
    }

    private static AllocExtentRoot corrected(AllocExtentRoot root, Damage.FreeCount count) {
        return root.withTree(count.total(), root.root());
    }

    private static AllocListHead corrected(AllocListHead head, Damage.FreeCount count) {
        return head.withList(head.ref(), count.total(), count.first());
    }
}

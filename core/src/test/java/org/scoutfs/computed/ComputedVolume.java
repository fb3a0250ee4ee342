package org.scoutfs.computed;

import static org.scoutfs.format.VolumeLayout.LARGE_BLOCK_SIZE;
import static org.scoutfs.format.VolumeLayout.SMALL_BLOCK_SIZE;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongUnaryOperator;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.device.MemoryDevice;
import org.scoutfs.format.AllocExtentRoot;
import org.scoutfs.format.AllocListBlock;
import org.scoutfs.format.AllocListHead;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.BtreeRoot;
import org.scoutfs.format.InetAddr;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.Magic;
import org.scoutfs.format.MkfsImage;
import org.scoutfs.format.MkfsParameters;
import org.scoutfs.format.SrchFile;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.repair.Overlays;

/**
 * A volume of any number of files, unmounted and with all log trees merged. Its one quorum slot is {@link #LEADER}.
 *
 * <pre>
 * metadata  | server's list | fs_root, with gaps | search files, srch_root, data_alloc | free | meta_alloc[0], [1] |
 * data      | for each directory a gap and its files' blocks | free |
 * </pre>
 *
 * <p>The gaps are free extents, so the trees of free space grow with the volume, too.
 */
public final class ComputedVolume {
    static final InetAddr LEADER = InetAddr.parse("10.0.0.1", 42000);

    private static final long FSID = 0x636f6d7075746564L;
    private static final int LISTED_BLOCKS = 1024;

    /** Of so many blocks among those of fs_root, the last {@link #GAP} are free. */
    private static final int STRIDE = 64;

    private static final int GAP = 7;
    private static final int MIN_FREE_META_BLOCKS = 1 << 20;
    private static final int MIN_FREE_DATA_BLOCKS = 1 << 24;
    private static final MemorySegment NOT_COMPUTED = MemorySegment.ofArray(new byte[0]);

    /** Blocks in a row: {@code used} of each {@link #STRIDE} belong to the structure. */
    private record Area(Structure structure, long start, int used) {
        BlockReference ref(long index) {
            return reference(start + index / used * STRIDE + index % used);
        }

        /** -1 for a block in a gap or behind the end. */
        long index(long blkno) {
            long within = (blkno - start) % STRIDE;
            long index = (blkno - start) / STRIDE * used + within;
            return within < used && index < structure.blocks() ? index : -1;
        }
    }

    final Namespace names;

    private final TreeMap<Long, Area> areas = new TreeMap<>();
    private final MemoryDevice storedMeta;
    private final MemoryDevice storedData;
    private long nextBlkno = VolumeLayout.FIRST_META_BLKNO + 1 + LISTED_BLOCKS;

    public ComputedVolume(long files) throws IOException {
        names = new Namespace(files);
        long firstGap = nextBlkno + STRIDE - GAP;
        BtreeRoot fsRoot = tree(FsItems.of(names), STRIDE - GAP);
        long gaps = Math.ceilDiv(nextBlkno - firstGap - GAP, STRIDE);
        BtreeRoot srchRoot = searchFiles();
        long dataEnd = names.dataStart(names.directories());
        long freeData = Math.max(MIN_FREE_DATA_BLOCKS, files * FileSlot.OFFLINE_BLOCKS);
        AllocExtentRoot dataAlloc =
                freeSpace(names.directories(), names::dataStart, Namespace.DATA_GAP, dataEnd, freeData);
        long half = Math.max(MIN_FREE_META_BLOCKS, nextBlkno / 2) / 2;
        long free = nextBlkno;
        nextBlkno += 2 * half;
        AllocExtentRoot even = freeSpace((gaps + 1) / 2, n -> firstGap + 2 * n * STRIDE, GAP, free, half);
        AllocExtentRoot odd = freeSpace(gaps / 2, n -> firstGap + (2 * n + 1) * STRIDE, GAP, free + half, half);

        storedMeta = MemoryDevice.create("computed meta", nextBlkno * LARGE_BLOCK_SIZE);
        storedData = MemoryDevice.create("computed data", (dataEnd + freeData) * SMALL_BLOCK_SIZE);
        SuperBlock superBlock = smallBlocks();
        superBlock.setSeq(names.lastSeq());
        superBlock.setNextIno(names.nextIno());
        superBlock.setInodeCount(names.inodes());
        superBlock.setFsRoot(fsRoot);
        superBlock.setSrchRoot(srchRoot);
        superBlock.setDataAlloc(dataAlloc);
        superBlock.setMetaAlloc(0, even);
        superBlock.setMetaAlloc(1, odd);
        superBlock.setServerMetaAvail(0, serverList());
        MemorySegment block = MemorySegment.ofArray(new byte[SMALL_BLOCK_SIZE]);
        superBlock.writeBlock(block, 0);
        storedMeta.write(VolumeLayout.SUPER_OFFSET, block);
    }

    /** The metadata device as it was computed. What is written to it stays in the heap, and no other call sees it. */
    BlockDevice newMeta() {
        return Overlays.over(new ComputedDevice(storedMeta, this::block));
    }

    /** As {@link #newMeta}. The contents of files are zeros. */
    BlockDevice newData() {
        return Overlays.over(storedData);
    }

    /** An empty volume with the same identity and quorum slot. */
    static MkfsImage empty(BlockDevice meta, BlockDevice data) {
        List<MkfsParameters.QuorumSlot> slots = List.of(new MkfsParameters.QuorumSlot(0, LEADER));
        return MkfsImage.of(new MkfsParameters(
                meta.sizeBytes(), data.sizeBytes(), FSID, new UUID(1, 1), FsItems.TIME, 2, slots, 0));
    }

    /** Stores the quorum blocks and the data device's super block; returns the super block of an empty volume. */
    private SuperBlock smallBlocks() throws IOException {
        MkfsImage image = empty(storedMeta, storedData);
        for (MkfsImage.Write write : image.blocks()) {
            if (write.bytes().byteSize() == SMALL_BLOCK_SIZE) {
                storedMeta.write(write.offsetBytes(), write.bytes());
            }
        }
        storedData.write(VolumeLayout.SUPER_OFFSET, image.dataSuper().bytes());
        return SuperBlock.read(image.metaSuper().bytes(), 0);
    }

    /** A server cannot begin without a list of free blocks. */
    private AllocListHead serverList() throws IOException {
        long blkno = VolumeLayout.FIRST_META_BLKNO;
        MemorySegment block = MemorySegment.ofArray(new byte[LARGE_BLOCK_SIZE]);
        AllocListBlock.setNr(block, 0, LISTED_BLOCKS);
        for (int i = 0; i < LISTED_BLOCKS; i++) {
            AllocListBlock.setBlkno(block, 0, i, blkno + 1 + i);
        }
        storedMeta.write(VolumeLayout.largeOffset(blkno), sealed(block, Magic.ALLOC_LIST, blkno));
        return new AllocListHead(reference(blkno), LISTED_BLOCKS, LISTED_BLOCKS, 0);
    }

    private BtreeRoot searchFiles() {
        Map<Key, SrchFile> files = new TreeMap<>();
        for (ComputedSearchFile computed : ComputedSearchFile.all(names)) {
            SrchFile file = computed.file(place(computed, STRIDE));
            files.put(Keys.srchSorted(file.blocks(), file.ref().blkno()), file);
        }
        Sequence<Item> items = Item.sequence();
        files.forEach((key, file) -> items.add(new Item(key, 0, SrchFile.SIZE, file::write)));
        return tree(items, STRIDE);
    }

    /**
     * Gaps of one length, and behind them an extent of a greater order (spec/format/free-space.md#free-extent-items).
     */
    private AllocExtentRoot freeSpace(long gaps, LongUnaryOperator gapStart, int gap, long start, long length) {
        Sequence<Item> items = Item.sequence();
        items.repeat(gaps, List.of(n -> new Item(Keys.freeExtentByBlkno(gapStart.applyAsLong(n) + gap - 1, gap), 0)));
        items.add(new Item(Keys.freeExtentByBlkno(start + length - 1, length), 0));
        items.add(new Item(Keys.freeExtentByOrder(start + length - 1, length), 0));
        items.repeat(gaps, List.of(n -> new Item(Keys.freeExtentByOrder(gapStart.applyAsLong(n) + gap - 1, gap), 0)));
        return new AllocExtentRoot(gaps * gap + length, 0, tree(items, STRIDE));
    }

    private BtreeRoot tree(Sequence<Item> items, int used) {
        ComputedTree tree = new ComputedTree(items);
        return new BtreeRoot(place(tree, used), tree.height());
    }

    /** Gives a structure the next blocks; returns its root. */
    private BlockReference place(Structure structure, int used) {
        Area area = new Area(structure, nextBlkno, used);
        areas.put(nextBlkno, area);
        BlockReference root = area.ref(structure.blocks() - 1);
        nextBlkno = root.blkno() + 1;
        return root;
    }

    private MemorySegment block(long blkno) {
        Map.Entry<Long, Area> entry = areas.floorEntry(blkno);
        long index = entry == null ? -1 : entry.getValue().index(blkno);
        if (index < 0) {
            return NOT_COMPUTED;
        }
        Area area = entry.getValue();
        MemorySegment block = MemorySegment.ofArray(new byte[LARGE_BLOCK_SIZE]);
        return sealed(block, area.structure.fill(index, block, area::ref), blkno);
    }

    private static MemorySegment sealed(MemorySegment block, int magic, long blkno) {
        new BlockHeader(0, magic, FSID, reference(blkno).seq(), blkno).write(block, 0);
        BlockHeader.seal(block, 0, LARGE_BLOCK_SIZE);
        return block;
    }

    /** The stamp follows from the number, so a parent is made without its children. */
    private static BlockReference reference(long blkno) {
        return new BlockReference(blkno, blkno * 0x9e3779b97f4a7c15L);
    }
}

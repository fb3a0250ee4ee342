package org.scoutfs.check;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.scoutfs.alloc.AllocDetail;
import org.scoutfs.block.BlockCache;
import org.scoutfs.block.CacheLimits;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.block.SuperBlockFile;
import org.scoutfs.btree.BtreeItem;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.SrchFile;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.VolumeLayout;
import org.scoutfs.host.Host;
import org.scoutfs.host.Pace;

/**
 * Reads the metadata of a volume piece by piece while mounts of any host change it, and tells damage from change.
 *
 * <p><b>One commit a piece.</b> A reference names a block by number and by a random seq, and what a super block leads
 * to is not written to as long as a super block leads to it. So if each block of a piece is what its reference says,
 * the piece is what one commit has left, however long ago that was, and must be sound like a volume at rest.
 *
 * <p><b>Damaged or used again.</b> A block that is not what its reference says may have been freed and used again since
 * the super block was read. Then the piece is read once more, from the present super block. Only if that leads to the
 * same reference, the block was in use all the time and is damaged. Blocks that were read before come from the cache,
 * so a piece that changes all the time is soon read whole.
 *
 * <p>What does not fit into a piece is left to {@link VolumeCheck}: whether each block has one owner, and whether
 * distant items agree. One thread.
 */
public final class VolumeScrub implements AutoCloseable {
    private static final int IO_THREADS = 4;

    /** How much of each tree is read at a time: 16 MiB. */
    private static final int LEAVES = 256;

    /** Some pieces: one with log trees may take several times what {@link ScrubbedRange} takes of one tree. */
    private static final long CACHE_BYTES = 128L << 20;

    private static final long PINNED_BYTES = 512L << 20;

    /** How often a piece may change while it is read before it is left alone. */
    private static final int ATTEMPTS = 1000;

    /** Fixed blocks are written while they are read. What is still wrong after so many polls is wrong. */
    private static final int POLLS = 10;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /**
     * What came of a piece.
     *
     * @param next the piece after it
     * @param problems as {@link VolumeCheck} words them
     * @param settled false if it changed faster than it could be read
     */
    public record Piece(ScrubPlace next, List<String> problems, boolean settled) {
        public Piece {
            problems = List.copyOf(problems);
        }
    }

    /** Looks at something below a super block and says what comes next. */
    @FunctionalInterface
    private interface Step {
        ScrubPlace at(SuperBlock superBlock, CheckReport report) throws FsException;
    }

    private final Host host;
    private final int leaves;
    private final BlockDevice meta;
    private final BlockDevice data;
    private final MetaDevice device;
    private final SuperBlockFile superBlocks;
    private final BlockCache cache;
    /** References that could not be followed in the present attempt, and why. */
    private final Map<BlockReference, String> unreadable = new ConcurrentHashMap<>();

    private final long usedBytes;
    private long repeats;

    /**
     * @param meta must not come from a cache that does not see what other hosts write; stays the caller's
     * @param data as {@code meta}; only its super block is read
     * @param pace counts and limits what is read of the metadata device
     * @throws FsException EIO if there is no sound super block
     */
    public VolumeScrub(Host host, BlockDevice meta, BlockDevice data, Pace pace) throws FsException {
        this(host, meta, data, pace, LEAVES);
    }

    /** @param leaves how much of each tree is read at a time */
    VolumeScrub(Host host, BlockDevice meta, BlockDevice data, Pace pace, int leaves) throws FsException {
        this.leaves = leaves;
        this.host = host;
        this.meta = new PacedDevice(meta, pace);
        this.data = data;
        this.device = new MetaDevice(this.meta, host, IO_THREADS);
        this.superBlocks = new SuperBlockFile(device);
        SuperBlock superBlock;
        try {
            superBlock = superBlocks.read();
        } catch (FsException e) {
            device.close();
            throw e;
        }
        this.cache = new BlockCache(
                device,
                superBlock.fsid(),
                superBlock.totalMetaBlocks(),
                new CacheLimits(CACHE_BYTES, CACHE_BYTES + PINNED_BYTES, IO_THREADS, false),
                new Counters(),
                new Triggers());
        this.usedBytes = usedBlocks(superBlock) << VolumeLayout.LARGE_BLOCK_SHIFT;
        cache.onUnreadable((ref, why) -> unreadable.put(ref, String.valueOf(why.getMessage())));
    }

    /** About how many bytes of metadata were in use at the beginning. */
    public long usedBytes() {
        return usedBytes;
    }

    /** How often a piece had to be read again because blocks of it had been used again. */
    public long repeats() {
        return repeats;
    }

    /**
     * Reads the next piece.
     *
     * @throws IOException if one of the blocks that never move cannot be read
     * @throws FsException EIO if there is no sound super block any more, ESTALE if the device has another volume now
     */
    public Piece read(ScrubPlace at) throws IOException, FsException, InterruptedException {
        return switch (at.stage()) {
            case FIXED_BLOCKS -> new Piece(at.nextStage(), fixedBlocks(), true);
            case STRUCTURES ->
                piece(at, (superBlock, report) -> {
                    structures(superBlock, report);
                    return at.nextStage();
                });
            case SEARCH_FILES -> piece(at, (superBlock, report) -> searchFile(superBlock, at, report));
            case ITEMS ->
                piece(
                        at,
                        (superBlock, report) ->
                                at.after(new ScrubbedRange(cache, superBlock, report, leaves).check(at.key())));
            case DONE -> throw new IllegalArgumentException("the scrub is done");
        };
    }

    private List<String> fixedBlocks() throws IOException, InterruptedException {
        Set<String> always = new LinkedHashSet<>();
        for (int poll = 0; poll < POLLS; poll++) {
            CheckReport report = new CheckReport();
            new FixedBlocksCheck(meta, data, report).run();
            if (poll == 0) {
                always.addAll(report.problems());
            } else {
                always.retainAll(new HashSet<>(report.problems()));
            }
            if (always.isEmpty()) {
                break;
            }
            host.clock().sleep(POLL_NANOS);
        }
        return List.copyOf(always);
    }

    private void structures(SuperBlock superBlock, CheckReport report) {
        MetaSpace space = MetaSpace.forScrub(report, superBlock.totalMetaBlocks());
        new MetaCheck(
                        cache,
                        superBlock,
                        report,
                        space,
                        new DataSpace(superBlock.totalDataBlocks()),
                        searchFiles(report, space))
                .runSmall();
    }

    private ScrubPlace searchFile(SuperBlock superBlock, ScrubPlace at, CheckReport report) throws FsException {
        BtreeItem item = new BtreeReader(cache).next(superBlock.srchRoot(), at.key());
        if (item == null) {
            return at.nextStage();
        }
        if (MetaCheck.isSrchFile(item.key()) && item.value().length == SrchFile.SIZE) {
            MetaSpace space = MetaSpace.forScrub(report, superBlock.totalMetaBlocks());
            MetaCheck.srchFile(searchFiles(report, space), item.key(), MemorySegment.ofArray(item.value()));
        }
        return at.after(item.key());
    }

    private SrchFilesCheck searchFiles(CheckReport report, MetaSpace space) {
        return new SrchFilesCheck(cache, report, space, new Tally(Tally.sizeFor(0)));
    }

    /** Looks until a piece is what one commit has left, apart from damaged blocks. */
    private Piece piece(ScrubPlace at, Step step) throws FsException {
        Set<BlockReference> before = new HashSet<>();
        Map<BlockReference, String> damaged = new HashMap<>();
        ScrubPlace next = at.nextStage();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            unreadable.clear();
            CheckReport report = new CheckReport();
            SuperBlock superBlock = superBlocks.read();
            remember(superBlock);
            next = next(step, superBlock, report, at);
            // The super block of this attempt is younger than the reads of those before: it still leads to the block.
            unreadable.forEach((ref, why) -> {
                if (!before.add(ref)) {
                    damaged.put(ref, why);
                }
            });
            if (damaged.keySet().containsAll(unreadable.keySet())) {
                return new Piece(next, report.problems(), true);
            }
            repeats++;
        }
        return new Piece(next, new ArrayList<>(damaged.values()), false);
    }

    private static ScrubPlace next(Step step, SuperBlock superBlock, CheckReport report, ScrubPlace at) {
        try {
            return step.at(superBlock, report);
        } catch (FsException e) {
            // A tree that leads to the others: whoever looks at that says so.
            return at.nextStage();
        }
    }

    private void remember(SuperBlock superBlock) throws FsException {
        if (superBlock.fsid() != cache.fsid()) {
            throw new FsException(
                    Errno.ESTALE,
                    "%s has another volume now: %016x instead of %016x"
                            .formatted(meta.name(), superBlock.fsid(), cache.fsid()));
        }
        cache.setTotalMetaBlocks(superBlock.totalMetaBlocks());
    }

    private long usedBlocks(SuperBlock superBlock) {
        long[] used = {superBlock.totalMetaBlocks()};
        try {
            new AllocDetail(new BtreeReader(cache)).forEach(superBlock, (id, isMeta, avail, blocks) -> {
                if (isMeta) {
                    used[0] -= blocks;
                }
            });
        } catch (FsException e) {
            // It changes, or is damaged: then more seems to be used. Whoever looks at it says so.
            return Math.max(0, used[0]);
        }
        return Math.max(0, used[0]);
    }

    /** The devices stay open. */
    @Override
    public void close() {
        cache.close();
        device.close();
    }
}

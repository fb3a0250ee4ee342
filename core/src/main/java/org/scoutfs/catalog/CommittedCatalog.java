package org.scoutfs.catalog;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.scoutfs.block.BlockCache;
import org.scoutfs.block.CacheLimits;
import org.scoutfs.block.MetaDevice;
import org.scoutfs.block.SuperBlockFile;
import org.scoutfs.btree.BtreeReader;
import org.scoutfs.counter.Counters;
import org.scoutfs.counter.Triggers;
import org.scoutfs.device.BlockDevice;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.error.StaleException;
import org.scoutfs.format.BlockReference;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.host.Host;

/**
 * Reads the catalog of a volume from its metadata device while mounts of any hosts change it. No lock, no message and
 * no mount are needed.
 *
 * <p><b>One commit.</b> What a super block leads to is not written to as long as a super block leads to it, and a
 * reference names a block by number and by a random seq. So if each block on the way is what its reference says, all of
 * it is what one commit has left, however long ago that was
 * (docs/dev/decisions/0037-a-scrub-reads-what-one-commit-has-left.md).
 *
 * <p><b>Used again.</b> If a block is not, the read goes on from the present super block, without what it has given and
 * what has not changed since ({@link ReadPlace}). So a volume in use comes to an end, too. If the present super block
 * leads to the same reference, the block is damaged.
 *
 * <p><b>Loss of power.</b> A commit can be read before the device has made it stable. If it were lost then, its seqs
 * would be given to other changes, and nobody would tell that the former ones are gone. So the device is flushed before
 * a read returns.
 *
 * <p><b>Memory</b> does not depend on the volume: 48 MiB of blocks, and one more for each log tree; some 10 MiB of
 * inode numbers; of a directory, {@link CatalogEntries#POSITIONS} entries and {@link RunList#MOST} runs; of a file, as
 * many runs, and all its extended attributes. One thread.
 */
public final class CommittedCatalog implements AutoCloseable {
    private static final int IO_THREADS = 4;

    /**
     * The size of the cache for {@code fs_root}, which is read in the order of its keys. Log trees have a cache of
     * twice that size, so that those blocks that are used again soon stay while {@code fs_root} is read.
     */
    private static final long CACHE_BYTES = 16L << 20;

    private static final long PINNED_BYTES = 512L << 20;

    /** Index entries that are sorted at a time. */
    private static final int BATCH = 1 << 16;

    /** Commits that a read may need without getting on, or for changes alone. */
    private static final int COMMITS = 1000;

    /** References that are remembered because their blocks were something else. */
    private static final int MAX_OUTLIVED = 1 << 12;

    /**
     * How far the catalog is.
     *
     * @param seq where the next read begins
     * @param complete whether all that was given since the last complete read, on top of the catalog before, is what
     *     one commit has left. Else the volume changed faster than it could be read: call again with {@code seq}; what
     *     was given stays valid as something older
     */
    public record Progress(long seq, boolean complete) {}

    /** A reference that could not be followed. */
    private record Failure(BlockReference ref, FsException why) {}

    private final MetaDevice device;
    private final SuperBlockFile superBlocks;
    private final BlockCache fsCache;
    private final BlockCache logCache;
    private final int batch;
    private final int commits;
    private final int mostRuns;

    /** What an earlier super block led to, and the device did not have. */
    private final Set<BlockReference> outlived = new HashSet<>();

    private final LargeDirectories directories = new LargeDirectories();
    private @Nullable Failure failure;
    private long repeats;

    /**
     * @param meta must not come from a cache that does not see what other hosts write; stays the caller's
     * @throws FsException EIO if there is no sound super block
     */
    public CommittedCatalog(Host host, BlockDevice meta) throws FsException {
        this(host, meta, CACHE_BYTES, BATCH, COMMITS, RunList.MOST);
    }

    /**
     * With other limits.
     *
     * @param cacheBytes replaces {@link #CACHE_BYTES}
     */
    CommittedCatalog(Host host, BlockDevice meta, long cacheBytes, int batch, int commits, int mostRuns)
            throws FsException {
        this.batch = batch;
        this.commits = commits;
        this.mostRuns = mostRuns;
        this.device = new MetaDevice(meta, host, IO_THREADS);
        this.superBlocks = new SuperBlockFile(device);
        SuperBlock superBlock;
        try {
            superBlock = superBlocks.read();
        } catch (FsException e) {
            device.close();
            throw e;
        }
        this.fsCache = cache(superBlock, cacheBytes);
        this.logCache = cache(superBlock, 2 * cacheBytes);
    }

    private BlockCache cache(SuperBlock superBlock, long cacheBytes) {
        BlockCache cache = new BlockCache(
                device,
                superBlock.fsid(),
                superBlock.totalMetaBlocks(),
                new CacheLimits(cacheBytes, cacheBytes + PINNED_BYTES, IO_THREADS, false),
                new Counters(),
                new Triggers());
        cache.onUnreadable((ref, why) -> failure = new Failure(ref, why));
        return cache;
    }

    public long fsid() {
        return fsCache.fsid();
    }

    /** Returns about how many inodes the volume has. Those that are only in log trees do not count. */
    public long inodes() throws FsException {
        return superBlock().inodeCount();
    }

    /**
     * Gives the records of all inodes whose metadata have changed after a seq, in no order, and in the end the volume's
     * own. The same record may come several times; the last one counts. Of a large directory that has only got new
     * names, the earlier entries may be left out. Inodes without a name may be among them.
     *
     * @param afterSeq 0 for all inodes, else what the last read has returned. All are given, too, if the volume has not
     *     come so far
     * @throws FsException EIO if metadata are damaged or the device cannot read them, ESTALE if the device has another
     *     volume now
     * @throws IOException only from the visitor
     */
    public Progress read(long afterSeq, CatalogSource.Visitor visitor) throws FsException, IOException {
        // A volume that was set back to an older state does not tell what is different now.
        long seq = Long.compareUnsigned(afterSeq, superBlock().seq()) > 0 ? 0 : afterSeq;
        return read(new ReadPlace(seq), seq, visitor);
    }

    /**
     * Goes on with a read of all inodes that was cut off. It gives the inodes from a number on in the order of their
     * numbers, each after its entries, and then those that have changed.
     *
     * @param seq a stable seq from before the first part was read
     * @param firstIno 0 if nothing was read yet
     */
    public Progress readRest(long seq, long firstIno, CatalogSource.Visitor visitor) throws FsException, IOException {
        return read(firstIno == 0 ? new ReadPlace(0) : new ReadPlace(seq, firstIno), 0, visitor);
    }

    private Progress read(ReadPlace place, long knownSeq, CatalogSource.Visitor visitor)
            throws FsException, IOException {
        directories.begin(knownSeq);
        Progress progress = follow(place, visitor);
        device.flush();
        return progress;
    }

    private Progress follow(ReadPlace place, CatalogSource.Visitor visitor) throws FsException, IOException {
        EntryReader entries = new EntryReader(visitor, mostRuns, directories);
        int futile = 0;
        while (futile < commits) {
            long before = place.steps() + entries.given();
            SuperBlock superBlock = superBlock();
            try {
                Commit commit = Commit.of(superBlock, new BtreeReader(logCache));
                new CommitReader(commit, fsCache, logCache, place, entries, visitor).read(batch);
                outlived.clear();
                return new Progress(commit.stableSeq(), true);
            } catch (StaleException e) {
                requireOutlived(e);
            }
            repeats++;
            boolean scanned = place.isScanning() && place.steps() + entries.given() > before;
            futile = scanned ? 0 : futile + 1;
        }
        return new Progress(place.seq(), false);
    }

    /**
     * The inodes of the meta_seq index from an entry on, in its order, as the last commit has it: also beyond the seq
     * up to which a mount lists it. Later commits may add entries before these.
     */
    public long[] changedInodes(long seq, long ino, int limit) throws FsException {
        LongStream.Builder inos = LongStream.builder();
        forEachKey(Keys.metaSeqIndex(seq, ino), Keys.metaSeqIndex(-1, -1), limit, (key, _) -> inos.add(key.third()));
        return inos.build().toArray();
    }

    /** Those among the first {@code limit} inodes without a name, as the last commit has them. */
    public List<NamelessFile> namelessFiles(int limit) throws FsException {
        List<NamelessFile> files = new ArrayList<>();
        forEachKey(Keys.orphan(0), Keys.orphan(-1), limit, (key, items) -> {
            NamelessFile file = NamelessFile.read(items, key.second());
            if (file != null) {
                files.add(file);
            }
        });
        return files;
    }

    private interface KeyVisitor {
        /** @param items for reading others of the same commit */
        void key(Key key, CommittedItems items) throws FsException;
    }

    /** Goes on in a later commit if blocks were used again. */
    private void forEachKey(Key first, Key last, int limit, KeyVisitor visitor) throws FsException {
        int count = 0;
        Key next = first;
        for (int attempt = 0; attempt < commits; attempt++) {
            try {
                Commit commit = Commit.of(superBlock(), new BtreeReader(logCache));
                try (CommittedItems keys = new CommittedItems(commit, fsCache, logCache, 1);
                        CommittedItems items = new CommittedItems(commit, fsCache, logCache, 0)) {
                    for (boolean more = keys.seek(next, last); more && count < limit; more = keys.next()) {
                        visitor.key(keys.key(), items);
                        count++;
                        next = keys.key().increment();
                    }
                }
                outlived.clear();
                return;
            } catch (StaleException e) {
                requireOutlived(e);
            }
        }
        throw new FsException(Errno.EAGAIN, "the volume changes faster than it can be read");
    }

    /** How often a read went on in a later commit because blocks had been used again. */
    long repeats() {
        return repeats;
    }

    private SuperBlock superBlock() throws FsException {
        SuperBlock superBlock = superBlocks.read();
        if (superBlock.fsid() != fsid()) {
            throw new FsException(
                    Errno.ESTALE,
                    "%s has another volume now: %016x instead of %016x"
                            .formatted(device.device().name(), superBlock.fsid(), fsid()));
        }
        fsCache.setTotalMetaBlocks(superBlock.totalMetaBlocks());
        logCache.setTotalMetaBlocks(superBlock.totalMetaBlocks());
        return superBlock;
    }

    /**
     * Returns if a block may have been used again.
     *
     * @throws FsException EIO if a younger super block leads to it, so that it was in use all the time; whatever a
     *     visitor has thrown
     */
    private void requireOutlived(StaleException stale) throws FsException {
        Failure last = failure;
        if (last == null || last.why != stale) {
            throw stale;
        }
        if (outlived.size() >= MAX_OUTLIVED) {
            outlived.clear();
        }
        if (!outlived.add(last.ref)) {
            throw new FsException(
                    Errno.EIO,
                    "the volume is damaged: " + stale.getMessage()
                            + ", and the present super block leads to it; unmount it everywhere, then 'scoutfs check'"
                            + " shows how far that goes",
                    stale);
        }
    }

    /** The device stays open. */
    @Override
    public void close() {
        fsCache.close();
        logCache.close();
        device.close();
    }
}

package org.scoutfs.catalog;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.scoutfs.block.BlockCache;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;
import org.scoutfs.format.SuperBlock;
import org.scoutfs.format.Types;
import org.scoutfs.format.Zones;

/**
 * Gives what one commit has, from a place on. Everything is read in the order of inode numbers, so that each leaf is
 * read once; changes in the order of the index, but each batch of them sorted by inode number. One thread.
 */
final class CommitReader {
    private static final Key LAST_CHANGE = Keys.metaSeqIndex(-1, -1);
    private static final Key LAST_ITEM = new Key(Zones.FS, -1, 255, -1, -1, 255);

    /** Leaves that are read ahead where all are wanted: enough that a disk is never idle. */
    private static final int READAHEAD_LEAVES = 8;

    /** Inodes whose leaves are read ahead where few are wanted. */
    private static final int READAHEAD_INODES = 16;

    /** Neighbours share leaves, so all inodes within this many numbers are read ahead too. */
    private static final int READAHEAD_NUMBERS = 256;

    private static final int NEIGHBOURS = 8;

    /** Inodes whose blocks in log trees are read before the first of them is given. */
    private static final int MAX_LOADED = 512;

    private final Commit commit;
    private final BlockCache fsCache;
    private final BlockCache logCache;
    private final ReadPlace place;
    private final EntryReader entries;
    private final CatalogSource.Visitor visitor;

    CommitReader(
            Commit commit,
            BlockCache fsCache,
            BlockCache logCache,
            ReadPlace place,
            EntryReader entries,
            CatalogSource.Visitor visitor) {
        this.commit = commit;
        this.fsCache = fsCache;
        this.logCache = logCache;
        this.place = place;
        this.entries = entries;
        this.visitor = visitor;
    }

    /**
     * Gives all that is missing to make this commit whole.
     *
     * @param batch index entries that are sorted at a time
     */
    void read(int batch) throws FsException, IOException {
        byte[] rules = quotaRules();
        place.begin(commit);
        if (!place.isScanning() || !scan()) {
            changes(new long[batch]);
        }
        byte[] superBlock = new byte[SuperBlock.SIZE];
        commit.superBlock().write(MemorySegment.ofArray(superBlock), 0);
        visitor.record(new CatalogRecord(0, CatalogRecord.Kind.VOLUME, 0, superBlock));
        visitor.record(new CatalogRecord(0, CatalogRecord.Kind.VOLUME, 1, rules));
    }

    private CommittedItems items(int readaheadLeaves) {
        return new CommittedItems(commit, fsCache, logCache, readaheadLeaves);
    }

    private InodeReader inodes(CommittedItems items) {
        return new InodeReader(items, entries, commit.superBlock().formatVersion(), visitor);
    }

    /** Returns whether all inodes are of this commit. */
    private boolean scan() throws FsException, IOException {
        try (CommittedItems items = items(READAHEAD_LEAVES)) {
            InodeReader inodes = inodes(items);
            boolean more = items.seek(Keys.inode(place.nextIno()), LAST_ITEM);
            while (more) {
                long ino = items.key().first();
                if (items.isAt(ino, Types.INODE)) {
                    inodes.give();
                }
                place.scanned(ino);
                more = ino != -1 && items.skipTo(Keys.inode(ino + 1));
            }
        }
        return place.endScan(commit);
    }

    private void changes(long[] inos) throws FsException, IOException {
        try (CommittedItems index = items(1);
                CommittedItems items = items(0)) {
            InodeReader inodes = inodes(items);
            boolean more = index.seek(place.next(), LAST_CHANGE);
            while (more) {
                Key last = index.key();
                int count = 0;
                while (more && count < inos.length) {
                    last = index.key();
                    if (!place.wasGiven(last.third(), last.second())) {
                        inos[count++] = last.third();
                    }
                    more = index.next();
                }
                Arrays.sort(inos, 0, count);
                give(inos, count, items, inodes);
                place.passed(last);
            }
        }
    }

    private void give(long[] inos, int count, CommittedItems items, InodeReader inodes)
            throws FsException, IOException {
        int ahead = 0;
        while (ahead < Math.min(READAHEAD_INODES, count)) {
            readahead(inos, ahead++, items);
        }
        // The last ones of a busy volume are those that change all the time. Giving one takes longer than the blocks of
        // the next may last.
        for (int i = 0; i < count && count <= MAX_LOADED; i++) {
            items.loadChanges(inos[i]);
        }
        for (int i = 0; i < count; i++) {
            while (ahead < count
                    && (ahead <= i + READAHEAD_INODES
                            || Long.compareUnsigned(inos[ahead] - inos[i], READAHEAD_NUMBERS) < 0)) {
                readahead(inos, ahead++, items);
            }
            if (items.seekInode(inos[i])) {
                place.give(inos[i], inodes.give());
            }
        }
    }

    /** Inodes with neighbouring numbers mostly share a leaf, so the first of them stands for all. */
    private static void readahead(long[] inos, int i, CommittedItems items) throws FsException {
        if (i == 0 || inos[i] / NEIGHBOURS != inos[i - 1] / NEIGHBOURS) {
            items.readahead(inos[i]);
        }
    }

    private byte[] quotaRules() throws FsException {
        ByteArrayOutputStream rules = new ByteArrayOutputStream();
        try (CommittedItems items = items(0)) {
            boolean more = items.seek(Keys.quotaRule(0, 0), Keys.quotaRule(-1, -1));
            while (more) {
                rules.writeBytes(items.value());
                more = items.next();
            }
        }
        return rules.toByteArray();
    }
}

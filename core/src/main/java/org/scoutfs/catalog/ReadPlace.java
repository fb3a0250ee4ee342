package org.scoutfs.catalog;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.scoutfs.format.BlockHeader;
import org.scoutfs.format.Key;
import org.scoutfs.format.Keys;

/**
 * How far a read has come, over all commits that it needed.
 *
 * <p>An inode with the same meta_seq is the same inode with the same entries, attributes and extents in every commit.
 * So what was given need not be given again as long as the index has the same entry for it. Entries up to the stable
 * seq of a commit are known to be all there are; of those behind it, some that were given are remembered. One thread.
 */
final class ReadPlace {
    /** Inodes that are remembered: some 10 MiB. */
    private static final int MAX_GIVEN = 1 << 17;

    /** First index entry that was not followed. */
    private Key next;

    /** Inodes that were given for index entries from {@link #next} on, and their meta_seq. */
    private final Map<Long, Long> given = new HashMap<>();

    /** Whether all inodes are still to be read in the order of their numbers, and from which one on. */
    private boolean scanning;

    private boolean resumed;
    private long nextIno;
    /** The super block that the first of them came from. */
    private @Nullable BlockHeader first;

    private long stableSeq;
    private long steps;

    /** @param afterSeq 0 for everything */
    ReadPlace(long afterSeq) {
        this.scanning = afterSeq == 0;
        this.next = behind(afterSeq);
    }

    /**
     * The place of a read of everything that has given the inodes below {@code nextIno}, with their changes up to
     * {@code seq}.
     */
    ReadPlace(long seq, long nextIno) {
        this.scanning = true;
        this.resumed = true;
        this.nextIno = nextIno;
        this.next = behind(seq);
    }

    private static Key behind(long seq) {
        return seq == -1 ? Keys.metaSeqIndex(-1, -1) : Keys.metaSeqIndex(seq + 1, 0);
    }

    /** What comes from now on is of this commit. */
    void begin(Commit commit) {
        stableSeq = commit.stableSeq();
        if (scanning && !resumed && (first == null || nextIno == 0)) {
            first = commit.superBlock().header();
            next = behind(stableSeq);
        }
    }

    boolean isScanning() {
        return scanning;
    }

    /** The first inode to look for while scanning. */
    long nextIno() {
        return nextIno;
    }

    /** An inode, and all before it, were given while scanning. */
    void scanned(long ino) {
        nextIno = ino + 1;
        steps++;
    }

    /** All inodes were given. What changed since the first commit is still to be read, if this is another one. */
    boolean endScan(Commit commit) {
        scanning = false;
        return commit.superBlock().header().equals(first);
    }

    /** The first index entry to follow. */
    Key next() {
        return next;
    }

    boolean wasGiven(long ino, long metaSeq) {
        Long known = given.get(ino);
        return known != null && known == metaSeq;
    }

    /** An inode was given for its index entry. */
    void give(long ino, long metaSeq) {
        if (given.size() < MAX_GIVEN) {
            given.put(ino, metaSeq);
        }
        steps++;
    }

    /** All index entries up to this one were followed. */
    void passed(Key entry) {
        next = Key.min(entry.increment(), behind(stableSeq));
        given.values().removeIf(seq -> Long.compareUnsigned(seq, next.second()) < 0);
    }

    /** All inodes that were changed up to this seq were given. */
    long seq() {
        return scanning ? 0 : next.second() - 1;
    }

    /** Grows with what was given. */
    long steps() {
        return steps;
    }
}

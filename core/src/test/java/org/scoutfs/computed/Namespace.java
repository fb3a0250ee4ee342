package org.scoutfs.computed;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.scoutfs.format.VolumeLayout;

/**
 * The numbers of a computed volume's inodes, seqs and data blocks. Directories of level 0 hold the files, those of each
 * level above a thousand directories, or fewer in the last one. The top level is the root. A <em>directory</em> without
 * a level is the number of one of level 0.
 */
public final class Namespace {
    public static final long MAX_FILES = 1_000_000_000_000L;
    static final int FAN_OUT = 1000;

    /** Only the last directory has it. */
    static final FileSlot.Attribute RARE = new FileSlot.Attribute("scoutfs.srch.rare", "");

    /** Of the directories above level 0. */
    static final long FIRST_SEQ = 1;

    /** Before the data blocks of each directory so many are free: what released files have left. */
    static final int DATA_GAP = 28;

    private static final int DATA_STRIDE = DATA_GAP + FileSlot.COUNT / 10;

    /** Transactions are not alone in taking seqs: locks do, too. */
    private static final int SEQ_STEP = 8;

    private static final List<byte[]> NAMES =
            IntStream.range(0, FAN_OUT).mapToObj(nr -> FileSlot.name("dir", nr)).toList();

    private final List<Long> counts = new ArrayList<>();
    private final long[] firstInos;
    private final long firstFileIno;

    Namespace(long files) {
        if (files < FileSlot.COUNT || files > MAX_FILES || files % FileSlot.COUNT != 0) {
            throw new IllegalArgumentException(files + " files, expected a multiple of 1000 from 1000 to 10^12");
        }
        counts.add(files / FileSlot.COUNT);
        do {
            counts.add(Math.ceilDiv(counts.getLast(), FAN_OUT));
        } while (counts.getLast() > 1);
        firstInos = new long[counts.size()];
        firstInos[top()] = VolumeLayout.ROOT_INO;
        long next = VolumeLayout.FIRST_INO;
        for (int level = top() - 1; level >= 0; level--) {
            firstInos[level] = next;
            next += count(level);
        }
        firstFileIno = nextGroup(next);
    }

    int top() {
        return counts.size() - 1;
    }

    long count(int level) {
        return counts.get(level);
    }

    public long directories() {
        return count(0);
    }

    long files() {
        return directories() * FileSlot.COUNT;
    }

    long inodes() {
        return files() + counts.stream().mapToLong(Long::longValue).sum();
    }

    /** The same on all levels. */
    static byte[] directoryName(long number) {
        return NAMES.get((int) (number % FAN_OUT));
    }

    public long directoryIno(int level, long number) {
        return firstInos[level] + number;
    }

    long fileIno(long directory, int slot) {
        return firstFileIno + directory * FileSlot.COUNT + slot;
    }

    long nextIno() {
        return nextGroup(fileIno(directories(), 0));
    }

    /** Of the transaction that made a directory and wrote its files. */
    long writtenSeq(long directory) {
        return FIRST_SEQ + (directory + 1) * SEQ_STEP;
    }

    /** Of the transaction that last changed the inodes of a directory's files. */
    long changedSeq(long directory) {
        return writtenSeq(directories() + directory);
    }

    public long lastSeq() {
        return changedSeq(directories() - 1);
    }

    /** Where the gap before a directory's data blocks begins. */
    long dataStart(long directory) {
        return VolumeLayout.FIRST_DATA_BLKNO + directory * DATA_STRIDE;
    }

    long dataBlkno(long directory, FileSlot online) {
        return dataStart(directory) + DATA_GAP + online.nr() / 10;
    }

    private static long nextGroup(long ino) {
        return Math.ceilDiv(ino, VolumeLayout.LOCK_GROUP_SIZE) * VolumeLayout.LOCK_GROUP_SIZE;
    }
}

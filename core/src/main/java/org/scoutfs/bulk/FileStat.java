package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import org.scoutfs.format.Le;
import org.scoutfs.format.Timespec;
import org.scoutfs.fs.Attributes;
import org.scoutfs.fs.Modes;

/**
 * Attributes of something in a tree, 88 bytes, little-endian.
 *
 * <pre>
 * off len field                     off len field
 *   0   4 mode                       48   8 size
 *   4   4 uid                        56   8 ino
 *   8   4 gid                        64   8 online blocks of 4 KiB
 *  12   4 rdev                       72   8 offline blocks of 4 KiB
 *  16   8 atime, seconds             80   8 project
 *  24   8 mtime, seconds
 *  32   4 atime, nanoseconds
 *  36   4 mtime, nanoseconds
 *  40   4 nlink
 *  44   4 0
 * </pre>
 *
 * @param mode type and permissions
 * @param rdev {@code (major << 20) | minor}
 */
public record FileStat(
        int mode,
        int uid,
        int gid,
        int rdev,
        Timespec atime,
        Timespec mtime,
        int nlink,
        long size,
        long ino,
        long onlineBlocks,
        long offlineBlocks,
        long project) {
    static final int SIZE = 88;

    private static final ValueLayout.OfLong WORD = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    public static final FileStat NONE = new FileStat(0, 0, 0, 0, Timespec.ZERO, Timespec.ZERO, 0, 0, 0, 0, 0, 0);

    static FileStat of(Attributes a) {
        return new FileStat(
                a.mode(),
                a.uid(),
                a.gid(),
                a.rdev(),
                a.atime(),
                a.mtime(),
                a.nlink(),
                a.size(),
                a.ino(),
                a.onlineBlocks(),
                a.offlineBlocks(),
                a.project());
    }

    /** Copies all words at once, because a short command pays much for each access to a segment. */
    static FileStat read(MemorySegment from, long at) {
        long[] words = new long[SIZE / Long.BYTES];
        MemorySegment.copy(from, WORD, at, words, 0, words.length);
        return new FileStat(
                (int) words[0],
                high(words[0]),
                (int) words[1],
                high(words[1]),
                new Timespec(words[2], (int) words[4]),
                new Timespec(words[3], high(words[4])),
                (int) words[5],
                words[6],
                words[7],
                words[8],
                words[9],
                words[10]);
    }

    private static int high(long word) {
        return (int) (word >>> Integer.SIZE);
    }

    void write(MemorySegment to, long at) {
        Le.put32(to, at, mode);
        Le.put32(to, at + 4, uid);
        Le.put32(to, at + 8, gid);
        Le.put32(to, at + 12, rdev);
        Le.put64(to, at + 16, atime.seconds());
        Le.put64(to, at + 24, mtime.seconds());
        Le.put32(to, at + 32, atime.nanos());
        Le.put32(to, at + 36, mtime.nanos());
        Le.put32(to, at + 40, nlink);
        Le.put32(to, at + 44, 0);
        Le.put64(to, at + 48, size);
        Le.put64(to, at + 56, ino);
        Le.put64(to, at + 64, onlineBlocks);
        Le.put64(to, at + 72, offlineBlocks);
        Le.put64(to, at + 80, project);
    }

    public FileStat withSize(long newSize) {
        return new FileStat(
                mode, uid, gid, rdev, atime, mtime, nlink, newSize, ino, onlineBlocks, offlineBlocks, project);
    }

    /** Of a file whose {@code onlineBlocks} were all blocks that it has. */
    public FileStat withOfflineBlocks(long offline) {
        return new FileStat(
                mode, uid, gid, rdev, atime, mtime, nlink, size, ino, onlineBlocks - offline, offline, project);
    }

    FileStat staged() {
        return new FileStat(
                mode, uid, gid, rdev, atime, mtime, nlink, size, ino, onlineBlocks + offlineBlocks, 0, project);
    }

    public int type() {
        return mode & Modes.S_IFMT;
    }

    public boolean isRegular() {
        return Modes.isRegular(mode);
    }

    public boolean isDirectory() {
        return Modes.isDirectory(mode);
    }

    public boolean isSymlink() {
        return Modes.isSymlink(mode);
    }
}

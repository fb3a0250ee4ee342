package org.scoutfs.format;

import java.lang.foreign.MemorySegment;

/**
 * Value of an inode item, 168 bytes, in format version 1 160 bytes, spec/format/inodes.md#inode-items. Mutable; belongs
 * to whoever created it and has no synchronisation.
 *
 * <pre>
 * off len field
 *   0   8 size
 *   8   8 meta_seq
 *  16   8 data_seq
 *  24   8 data_version
 *  32   8 online_blocks
 *  40   8 offline_blocks
 *  48   8 next_readdir_pos
 *  56   8 next_xattr_id
 *  64   8 version
 *  72   4 nlink
 *  76   4 uid
 *  80   4 gid
 *  84   4 mode
 *  88   4 rdev
 *  92   4 flags
 *  96  16 atime
 * 112  16 ctime
 * 128  16 mtime
 * 144  16 crtime
 * 160   8 proj               version 2
 * </pre>
 */
public final class InodeItem {
    /** Bytes in format version 2. */
    public static final int SIZE = 168;
    /** Bytes in format version 1; such values stay valid in a volume of version 2. */
    public static final int SIZE_V1 = 160;

    /** A truncate to {@code size} was begun: extents past it must be removed. */
    public static final int FLAG_TRUNCATE = 1;
    /** Contents and attributes are immutable; version 2. */
    public static final int FLAG_RETENTION = 2;

    private static final int FILE_SIZE = 0;
    private static final int META_SEQ = 8;
    private static final int DATA_SEQ = 16;
    private static final int DATA_VERSION = 24;
    private static final int ONLINE_BLOCKS = 32;
    private static final int OFFLINE_BLOCKS = 40;
    private static final int NEXT_READDIR_POS = 48;
    private static final int NEXT_XATTR_ID = 56;
    private static final int VERSION = 64;
    private static final int NLINK = 72;
    private static final int UID = 76;
    private static final int GID = 80;
    private static final int MODE = 84;
    private static final int RDEV = 88;
    private static final int FLAGS = 92;
    private static final int ATIME = 96;
    private static final int CTIME = 112;
    private static final int MTIME = 128;
    private static final int CRTIME = 144;
    private static final int PROJ = 160;

    private long size;
    private long metaSeq;
    private long dataSeq;
    private long dataVersion;
    private long onlineBlocks;
    private long offlineBlocks;
    private long nextReaddirPos;
    private long nextXattrId;
    private long version;
    private int nlink;
    private int uid;
    private int gid;
    private int mode;
    private int rdev;
    private int flags;
    private Timespec atime = Timespec.ZERO;
    private Timespec ctime = Timespec.ZERO;
    private Timespec mtime = Timespec.ZERO;
    private Timespec crtime = Timespec.ZERO;
    private long proj;

    /** An inode with all fields zero. */
    public InodeItem() {}

    /** Bytes of the values written in {@code formatVersion}. */
    public static int sizeFor(long formatVersion) {
        return formatVersion == 1 ? SIZE_V1 : SIZE;
    }

    /** Whether {@code length} is that of an inode value of any version. */
    public static boolean isSize(int length) {
        return length == SIZE || length == SIZE_V1;
    }

    /**
     * Reads the value of {@code length} bytes at {@code off}; fields that a shorter value lacks are zero.
     *
     * @throws IllegalArgumentException if the length is neither 160 nor 168
     */
    public static InodeItem read(MemorySegment seg, long off, int length) {
        checkLength(length);
        // One access to the segment is much faster than one for each field, until the second compiler has run.
        long[] words = Le.longs(seg, off, length / Long.BYTES);
        InodeItem inode = new InodeItem();
        inode.size = words[FILE_SIZE / Long.BYTES];
        inode.metaSeq = words[META_SEQ / Long.BYTES];
        inode.dataSeq = words[DATA_SEQ / Long.BYTES];
        inode.dataVersion = words[DATA_VERSION / Long.BYTES];
        inode.onlineBlocks = words[ONLINE_BLOCKS / Long.BYTES];
        inode.offlineBlocks = words[OFFLINE_BLOCKS / Long.BYTES];
        inode.nextReaddirPos = words[NEXT_READDIR_POS / Long.BYTES];
        inode.nextXattrId = words[NEXT_XATTR_ID / Long.BYTES];
        inode.version = words[VERSION / Long.BYTES];
        inode.nlink = get32(words, NLINK);
        inode.uid = get32(words, UID);
        inode.gid = get32(words, GID);
        inode.mode = get32(words, MODE);
        inode.rdev = get32(words, RDEV);
        inode.flags = get32(words, FLAGS);
        inode.atime = getTime(words, ATIME);
        inode.ctime = getTime(words, CTIME);
        inode.mtime = getTime(words, MTIME);
        inode.crtime = getTime(words, CRTIME);
        if (length == SIZE) {
            inode.proj = words[PROJ / Long.BYTES];
        }
        return inode;
    }

    /**
     * Stores {@code length} bytes.
     *
     * @throws IllegalArgumentException if the length is neither 160 nor 168
     */
    public void write(MemorySegment seg, long off, int length) {
        checkLength(length);
        long[] words = new long[length / Long.BYTES];
        words[FILE_SIZE / Long.BYTES] = size;
        words[META_SEQ / Long.BYTES] = metaSeq;
        words[DATA_SEQ / Long.BYTES] = dataSeq;
        words[DATA_VERSION / Long.BYTES] = dataVersion;
        words[ONLINE_BLOCKS / Long.BYTES] = onlineBlocks;
        words[OFFLINE_BLOCKS / Long.BYTES] = offlineBlocks;
        words[NEXT_READDIR_POS / Long.BYTES] = nextReaddirPos;
        words[NEXT_XATTR_ID / Long.BYTES] = nextXattrId;
        words[VERSION / Long.BYTES] = version;
        put32(words, NLINK, nlink);
        put32(words, UID, uid);
        put32(words, GID, gid);
        put32(words, MODE, mode);
        put32(words, RDEV, rdev);
        put32(words, FLAGS, flags);
        putTime(words, ATIME, atime);
        putTime(words, CTIME, ctime);
        putTime(words, MTIME, mtime);
        putTime(words, CRTIME, crtime);
        if (length == SIZE) {
            words[PROJ / Long.BYTES] = proj;
        }
        Le.putLongs(seg, off, words);
    }

    private static int get32(long[] words, int off) {
        return (int) (words[off / Long.BYTES] >>> off % Long.BYTES * Byte.SIZE);
    }

    private static void put32(long[] words, int off, int value) {
        words[off / Long.BYTES] |= Integer.toUnsignedLong(value) << off % Long.BYTES * Byte.SIZE;
    }

    private static Timespec getTime(long[] words, int off) {
        return new Timespec(words[off / Long.BYTES], get32(words, off + Long.BYTES));
    }

    private static void putTime(long[] words, int off, Timespec time) {
        words[off / Long.BYTES] = time.seconds();
        put32(words, off + Long.BYTES, time.nanos());
    }

    /** An independent copy. */
    public InodeItem copy() {
        InodeItem copy = new InodeItem();
        copy.size = size;
        copy.metaSeq = metaSeq;
        copy.dataSeq = dataSeq;
        copy.dataVersion = dataVersion;
        copy.onlineBlocks = onlineBlocks;
        copy.offlineBlocks = offlineBlocks;
        copy.nextReaddirPos = nextReaddirPos;
        copy.nextXattrId = nextXattrId;
        copy.version = version;
        copy.nlink = nlink;
        copy.uid = uid;
        copy.gid = gid;
        copy.mode = mode;
        copy.rdev = rdev;
        copy.flags = flags;
        copy.atime = atime;
        copy.ctime = ctime;
        copy.mtime = mtime;
        copy.crtime = crtime;
        copy.proj = proj;
        return copy;
    }

    /** Bytes; see the table of spec/format/inodes.md#inode-items for other than regular files. */
    public long size() {
        return size;
    }

    public void setSize(long value) {
        size = value;
    }

    /** Seq of the last transaction that changed the inode. */
    public long metaSeq() {
        return metaSeq;
    }

    public void setMetaSeq(long value) {
        metaSeq = value;
    }

    /** Seq of the last transaction that changed contents or size. */
    public long dataSeq() {
        return dataSeq;
    }

    public void setDataSeq(long value) {
        dataSeq = value;
    }

    /** Incremented whenever contents or size change. */
    public long dataVersion() {
        return dataVersion;
    }

    public void setDataVersion(long value) {
        dataVersion = value;
    }

    /** Mapped and written blocks of 4096 bytes. */
    public long onlineBlocks() {
        return onlineBlocks;
    }

    public void setOnlineBlocks(long value) {
        onlineBlocks = value;
    }

    /** Blocks of 4096 bytes whose contents are in an archive. */
    public long offlineBlocks() {
        return offlineBlocks;
    }

    public void setOfflineBlocks(long value) {
        offlineBlocks = value;
    }

    /** Directory: position of the next new entry. */
    public long nextReaddirPos() {
        return nextReaddirPos;
    }

    public void setNextReaddirPos(long value) {
        nextReaddirPos = value;
    }

    /** Id of the next new xattr. */
    public long nextXattrId() {
        return nextXattrId;
    }

    public void setNextXattrId(long value) {
        nextXattrId = value;
    }

    /** Change counter, incremented by each change. */
    public long version() {
        return version;
    }

    public void setVersion(long value) {
        version = value;
    }

    /** Links, unsigned; 0 = orphan. */
    public int nlink() {
        return nlink;
    }

    public void setNlink(int value) {
        nlink = value;
    }

    /** Owner, unsigned. */
    public int uid() {
        return uid;
    }

    public void setUid(int value) {
        uid = value;
    }

    /** Group, unsigned. */
    public int gid() {
        return gid;
    }

    public void setGid(int value) {
        gid = value;
    }

    /** {@code st_mode} with the file type bits. */
    public int mode() {
        return mode;
    }

    public void setMode(int value) {
        mode = value;
    }

    /** Device number {@code (major << 20) | minor}. */
    public int rdev() {
        return rdev;
    }

    public void setRdev(int value) {
        rdev = value;
    }

    /** {@link #FLAG_TRUNCATE}, {@link #FLAG_RETENTION}. */
    public int flags() {
        return flags;
    }

    public void setFlags(int value) {
        flags = value;
    }

    /** Last access. */
    public Timespec atime() {
        return atime;
    }

    public void setAtime(Timespec value) {
        atime = value;
    }

    /** Last change of the inode. */
    public Timespec ctime() {
        return ctime;
    }

    public void setCtime(Timespec value) {
        ctime = value;
    }

    /** Last change of the contents. */
    public Timespec mtime() {
        return mtime;
    }

    public void setMtime(Timespec value) {
        mtime = value;
    }

    /** Creation. */
    public Timespec crtime() {
        return crtime;
    }

    public void setCrtime(Timespec value) {
        crtime = value;
    }

    /** Project id; version 2, reads as 0 from a version 1 item. */
    public long proj() {
        return proj;
    }

    public void setProj(long value) {
        proj = value;
    }

    private static void checkLength(int length) {
        if (!isSize(length)) {
            throw new IllegalArgumentException("inode item of " + length + " bytes, expected 160 or 168");
        }
    }

    @Override
    public String toString() {
        return "InodeItem[mode=%o, nlink=%d, uid=%d, gid=%d, size=%d, flags=%x, metaSeq=%d, dataSeq=%d, version=%d]"
                .formatted(mode, nlink, uid, gid, size, flags, metaSeq, dataSeq, version);
    }
}

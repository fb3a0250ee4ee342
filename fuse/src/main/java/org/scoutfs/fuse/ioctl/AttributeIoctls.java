package org.scoutfs.fuse.ioctl;

import java.lang.foreign.MemorySegment;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;
import org.scoutfs.fs.Attributes;
import org.scoutfs.ioctl.IoctlEntries;
import org.scoutfs.vfs.ArchiveFiles;
import org.scoutfs.vfs.ArchiveFiles.AttrX;

/** Attributes of inodes beyond stat. */
final class AttributeIoctls {
    private static final int STAT_MORE_BYTES = 56;

    /** What a bit of the mask asks for and where it is in the structure. */
    private enum Field {
        META_SEQ(ArchiveFiles.ATTR_META_SEQ, 16, 24),
        DATA_SEQ(ArchiveFiles.ATTR_DATA_SEQ, 24, 32),
        DATA_VERSION(ArchiveFiles.ATTR_DATA_VERSION, 32, 40),
        ONLINE_BLOCKS(ArchiveFiles.ATTR_ONLINE_BLOCKS, 40, 48),
        OFFLINE_BLOCKS(ArchiveFiles.ATTR_OFFLINE_BLOCKS, 48, 56),
        CTIME(ArchiveFiles.ATTR_CTIME, 56, 68),
        CRTIME(ArchiveFiles.ATTR_CRTIME, 68, 80),
        SIZE(ArchiveFiles.ATTR_SIZE, 80, 88),
        RETENTION(ArchiveFiles.ATTR_RETENTION, 88, 96),
        PROJECT_ID(ArchiveFiles.ATTR_PROJECT_ID, 96, 104);

        final long bit;
        final int start;
        final int end;

        Field(long bit, int start, int end) {
            this.bit = bit;
            this.start = start;
            this.end = end;
        }
    }

    private AttributeIoctls() {}

    /**
     * {@code meta_seq@0 data_seq@8 data_version@16 online_blocks@24 offline_blocks@32 crtime_sec@40 crtime_nsec@48:u32
     * pad@52}.
     */
    static int statMore(IoctlCall c) throws FsException {
        Attributes a = c.vfs().getVersions(c.ino());
        MemorySegment out = c.replies(STAT_MORE_BYTES);
        Le.put64(out, 0, a.metaSeq());
        Le.put64(out, 8, a.dataSeq());
        Le.put64(out, 16, a.dataVersion());
        Le.put64(out, 24, a.onlineBlocks());
        Le.put64(out, 32, a.offlineBlocks());
        Le.put64(out, 40, a.crtime().seconds());
        Le.put32(out, 48, a.crtime().nanos());
        return 0;
    }

    /** {@code data_version@0 i_size@8 flags@16 ctime_sec@24 ctime_nsec@32:u32 crtime_nsec@36:u32 crtime_sec@40}. */
    static int setattrMore(IoctlCall c) throws FsException {
        c.files().setattrMore(c.who(), c.file(), c.u64(0), c.u64(8), c.u64(16), c.time(24, 32), c.time(40, 36));
        return 0;
    }

    /**
     * The structure is that of {@link IoctlEntries#ATTR_X_BYTES}. The command says that the caller only writes, so it
     * is stored in its memory, up to the last field that was asked for; what was not asked for stays.
     */
    static int getAttrX(IoctlCall c) throws FsException {
        long mask = c.u64(0);
        if (mask == 0) {
            return 0;
        }
        AttrX a = c.files().getAttrX(c.ino(), mask, c.u64(8));
        MemorySegment all = MemorySegment.ofArray(new byte[IoctlEntries.ATTR_X_BYTES]);
        IoctlEntries.putAttrX(all, a);
        MemorySegment out = c.copy();
        int end = 0;
        for (Field field : Field.values()) {
            if ((mask & field.bit) != 0) {
                MemorySegment.copy(all, field.start, out, field.start, field.end - field.start);
                end = field.end;
            }
        }
        c.memory().write(c.address(), out.asSlice(0, end));
        return 0;
    }

    /** The structure of {@link #getAttrX}. */
    static int setAttrX(IoctlCall c) throws FsException {
        c.files().setAttrX(c.who(), c.ino(), IoctlEntries.attrX(c.in()));
        return 0;
    }
}

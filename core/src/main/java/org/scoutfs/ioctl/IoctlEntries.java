package org.scoutfs.ioctl;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.scoutfs.format.Le;
import org.scoutfs.format.Timespec;
import org.scoutfs.vfs.ArchiveFiles.AttrX;
import org.scoutfs.vfs.ArchiveFiles.MappedExtent;
import org.scoutfs.vfs.ArchiveFiles.Waiting;
import org.scoutfs.vfs.ArchiveQueries.ReferringEntry;
import org.scoutfs.vfs.ArchiveQueries.SeqEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrIndexEntry;
import org.scoutfs.vfs.ArchiveQueries.XattrTotal;
import org.scoutfs.vfs.VolumeDetails.AllocEntry;

/**
 * What lies in the buffers of answers (spec/interfaces/ioctls.md#structures): how the mount stores each entry, in
 * memory that is zero, and how a command reads it. Numbers are 64 bits wide unless it says otherwise.
 */
public final class IoctlEntries {
    /** {@code id@0 blocks@8 type@16:u8 bits@17:u8}. */
    public static final int ALLOC_BYTES = 24;
    /** {@code ino@0 iblock@8 op@16:u8}. */
    public static final int WAITING_BYTES = 24;
    /** {@code major@0 ino@8 minor@16:u32}. */
    public static final int SEQ_BYTES = 24;
    /** {@code name[3]@0 total@24 count@32}. */
    public static final int TOTAL_BYTES = 40;
    /** {@code minor@0 ino@8 major@16:u8}. */
    public static final int INDEX_BYTES = 24;
    /** {@code logical@0 physical@8 length@16 reserved@24 flags@40:u32}, as of FIEMAP. */
    public static final int EXTENT_BYTES = 56;
    /**
     * {@code x_mask@0 x_flags@8 meta_seq@16 data_seq@24 data_version@32 online_blocks@40 offline_blocks@48 ctime_sec@56
     * ctime_nsec@64:u32 crtime_nsec@68:u32 crtime_sec@72 size@80 bits@88 project_id@96}.
     */
    public static final int ATTR_X_BYTES = 104;
    /**
     * Of an entry before its name: {@code dir_ino@0 dir_pos@8 ino@16 entry_bytes@24:u16 flags@26:u8 d_type@27:u8
     * name_len@28:u8 name@29}. The name ends with a NUL and is padded with zeros to a multiple of 16.
     */
    public static final int REFERRING_HEAD_BYTES = 29;

    private static final int REFERRING_ALIGN = 16;
    private static final int REFERRING_LAST = 1;

    private static final int ALLOC_META = 1;
    private static final int ALLOC_AVAIL = 2;

    private static final int EXTENT_LAST = 0x1;
    private static final int EXTENT_UNKNOWN = 0x2;
    private static final int EXTENT_DELALLOC = 0x4;
    private static final int EXTENT_UNWRITTEN = 0x800;

    private static final int RETENTION = 1;

    private IoctlEntries() {}

    public static void putAlloc(MemorySegment to, long at, AllocEntry entry) {
        Le.put64(to, at, entry.id());
        Le.put64(to, at + 8, entry.blocks());
        Le.put8(to, at + 17, (entry.meta() ? ALLOC_META : 0) | (entry.avail() ? ALLOC_AVAIL : 0));
    }

    public static AllocEntry alloc(MemorySegment s, long at) {
        int bits = Le.u8(s, at + 17);
        return new AllocEntry(Le.u64(s, at), Le.u64(s, at + 8), (bits & ALLOC_META) != 0, (bits & ALLOC_AVAIL) != 0);
    }

    public static void putWaiting(MemorySegment to, long at, Waiting entry) {
        Le.put64(to, at, entry.ino());
        Le.put64(to, at + 8, entry.block());
        Le.put8(to, at + 16, entry.ops());
    }

    public static Waiting waiting(MemorySegment s, long at) {
        return new Waiting(Le.u64(s, at), Le.u64(s, at + 8), Le.u8(s, at + 16));
    }

    public static void putSeq(MemorySegment to, long at, long seq, long ino) {
        Le.put64(to, at, seq);
        Le.put64(to, at + 8, ino);
    }

    public static SeqEntry seq(MemorySegment s, long at) {
        return new SeqEntry(Le.u64(s, at), Le.u64(s, at + 8));
    }

    public static void putTotal(MemorySegment to, long at, XattrTotal total) {
        Le.put64(to, at, total.a());
        Le.put64(to, at + 8, total.b());
        Le.put64(to, at + 16, total.c());
        Le.put64(to, at + 24, total.total());
        Le.put64(to, at + 32, total.count());
    }

    public static XattrTotal total(MemorySegment s, long at) {
        return new XattrTotal(
                Le.u64(s, at), Le.u64(s, at + 8), Le.u64(s, at + 16), Le.u64(s, at + 24), Le.u64(s, at + 32));
    }

    /** Also the positions in the order, which commands store. */
    public static void putIndex(MemorySegment to, long at, XattrIndexEntry entry) {
        Le.put64(to, at, entry.minor());
        Le.put64(to, at + 8, entry.ino());
        Le.put8(to, at + 16, entry.major());
    }

    public static XattrIndexEntry index(MemorySegment s, long at) {
        return new XattrIndexEntry(Le.u8(s, at + 16), Le.u64(s, at), Le.u64(s, at + 8));
    }

    public static void putExtent(MemorySegment to, long at, MappedExtent extent) {
        Le.put64(to, at, extent.logical());
        Le.put64(to, at + 8, extent.physical());
        Le.put64(to, at + 16, extent.length());
        int flags = extent.offline() ? EXTENT_UNKNOWN | EXTENT_DELALLOC : extent.unwritten() ? EXTENT_UNWRITTEN : 0;
        Le.put32(to, at + 40, flags | (extent.last() ? EXTENT_LAST : 0));
    }

    public static MappedExtent extent(MemorySegment s, long at) {
        int flags = Le.i32(s, at + 40);
        return new MappedExtent(
                Le.u64(s, at),
                Le.u64(s, at + 8),
                Le.u64(s, at + 16),
                (flags & EXTENT_UNKNOWN) != 0,
                (flags & EXTENT_UNWRITTEN) != 0,
                (flags & EXTENT_LAST) != 0);
    }

    /** Bytes of an entry with its name. */
    public static int referringBytes(ReferringEntry entry) {
        int plain = REFERRING_HEAD_BYTES + entry.name().length + 1;
        return (plain + REFERRING_ALIGN - 1) / REFERRING_ALIGN * REFERRING_ALIGN;
    }

    public static void putReferring(MemorySegment to, long at, ReferringEntry entry) {
        byte[] name = entry.name();
        Le.put64(to, at, entry.dirIno());
        Le.put64(to, at + 8, entry.dirPos());
        Le.put64(to, at + 16, entry.ino());
        Le.put16(to, at + 24, referringBytes(entry));
        Le.put8(to, at + 26, entry.last() ? REFERRING_LAST : 0);
        Le.put8(to, at + 27, entry.type());
        Le.put8(to, at + 28, name.length);
        MemorySegment.copy(name, 0, to, ValueLayout.JAVA_BYTE, at + REFERRING_HEAD_BYTES, name.length);
    }

    /** How far behind an entry the next one is. */
    public static int referringSize(MemorySegment s, long at) {
        return Le.u16(s, at + 24);
    }

    /** Bytes of the name, which may reach further than the memory. */
    public static int referringNameBytes(MemorySegment s, long at) {
        return Le.u8(s, at + 28);
    }

    public static ReferringEntry referring(MemorySegment s, long at) {
        return new ReferringEntry(
                Le.u64(s, at),
                Le.u64(s, at + 8),
                Le.u64(s, at + 16),
                Le.u8(s, at + 27),
                Le.bytes(s, at + REFERRING_HEAD_BYTES, referringNameBytes(s, at)),
                (Le.u8(s, at + 26) & REFERRING_LAST) != 0);
    }

    public static void putAttrX(MemorySegment to, AttrX x) {
        Le.put64(to, 0, x.mask());
        Le.put64(to, 8, x.flags());
        Le.put64(to, 16, x.metaSeq());
        Le.put64(to, 24, x.dataSeq());
        Le.put64(to, 32, x.dataVersion());
        Le.put64(to, 40, x.onlineBlocks());
        Le.put64(to, 48, x.offlineBlocks());
        Le.put64(to, 56, x.ctime().seconds());
        Le.put32(to, 64, x.ctime().nanos());
        Le.put32(to, 68, x.crtime().nanos());
        Le.put64(to, 72, x.crtime().seconds());
        Le.put64(to, 80, x.size());
        Le.put64(to, 88, x.retention() ? RETENTION : 0);
        Le.put64(to, 96, x.projectId());
    }

    public static AttrX attrX(MemorySegment s) {
        return new AttrX(
                Le.u64(s, 0),
                Le.u64(s, 8),
                Le.u64(s, 16),
                Le.u64(s, 24),
                Le.u64(s, 32),
                Le.u64(s, 40),
                Le.u64(s, 48),
                new Timespec(Le.u64(s, 56), Le.i32(s, 64)),
                new Timespec(Le.u64(s, 72), Le.i32(s, 68)),
                Le.u64(s, 80),
                (Le.u64(s, 88) & RETENTION) != 0,
                Le.u64(s, 96));
    }
}

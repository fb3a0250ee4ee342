package org.scoutfs.catalog;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.CorruptionException;
import org.scoutfs.format.InodeItem;
import org.scoutfs.format.Le;

/**
 * An inode with all that belongs to it alone.
 *
 * <pre>
 * fields, one behind the other, little-endian: type u8 @0   length u32 @1   bytes @5
 *   1 item     the inode item as the volume stores it
 *   2 xattr    length of the name u8, name, value; one field for each
 *   3 target   of a symbolic link
 *   4 runs     pairs of u64: first one, how many
 * </pre>
 *
 * @param xattrs with their tags, also those that getxattr(2) hides
 * @param target of a symbolic link, else null
 * @param runs of a regular file: where it has blocks of 4 KiB, online or not; null if it has no holes. Of a directory:
 *     which parts of its {@link CatalogEntries} there are; records of others are left from before
 */
public record CatalogInode(
        InodeItem item,
        List<Xattr> xattrs,
        byte @Nullable [] target,
        @Nullable List<Run> runs) {
    private static final int ITEM = 1;
    private static final int XATTR = 2;
    private static final int TARGET = 3;
    private static final int RUNS = 4;
    private static final int HEADER = 5;
    private static final int RUN_BYTES = 2 * Long.BYTES;

    /** An extended attribute as the volume stores it. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Xattr(byte[] name, byte[] value) {}

    /** Numbers that follow each other. */
    public record Run(long first, long count) {}

    public CatalogInode {
        xattrs = List.copyOf(xattrs);
        runs = runs == null ? null : List.copyOf(runs);
    }

    /** @param formatVersion of the volume */
    public byte[] encode(long formatVersion) {
        int itemBytes = InodeItem.sizeFor(formatVersion);
        int bytes = HEADER
                + itemBytes
                + (target == null ? 0 : HEADER + target.length)
                + (runs == null ? 0 : HEADER + runs.size() * RUN_BYTES);
        for (Xattr xattr : xattrs) {
            bytes = Math.addExact(bytes, HEADER + 1 + xattr.name.length + xattr.value.length);
        }
        ByteBuffer out = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
        out.put((byte) ITEM).putInt(itemBytes).position(HEADER + itemBytes);
        item.write(MemorySegment.ofArray(out.array()), HEADER, itemBytes);
        for (Xattr xattr : xattrs) {
            out.put((byte) XATTR).putInt(1 + xattr.name.length + xattr.value.length);
            out.put((byte) xattr.name.length).put(xattr.name).put(xattr.value);
        }
        if (target != null) {
            out.put((byte) TARGET).putInt(target.length).put(target);
        }
        if (runs != null) {
            out.put((byte) RUNS).putInt(runs.size() * RUN_BYTES);
            runs.forEach(run -> out.putLong(run.first).putLong(run.count));
        }
        return out.array();
    }

    /** @throws CorruptionException if these are not the bytes of an inode */
    public static CatalogInode decode(byte[] bytes) throws CorruptionException {
        MemorySegment all = MemorySegment.ofArray(bytes);
        InodeItem item = null;
        List<Xattr> xattrs = new ArrayList<>();
        byte[] target = null;
        List<Run> runs = null;
        try {
            for (long at = 0; at < bytes.length; ) {
                int type = Le.u8(all, at);
                int length = Math.toIntExact(Le.u32(all, at + 1));
                MemorySegment segment = all.asSlice(at + HEADER, length);
                switch (type) {
                    case ITEM -> item = InodeItem.read(segment, 0, length);
                    case XATTR -> {
                        int name = Le.u8(segment, 0);
                        xattrs.add(
                                new Xattr(Le.bytes(segment, 1, name), Le.bytes(segment, 1L + name, length - 1 - name)));
                    }
                    case TARGET -> target = Le.bytes(segment, 0, length);
                    case RUNS -> {
                        runs = new ArrayList<>();
                        for (int i = 0; i < length; i += RUN_BYTES) {
                            runs.add(new Run(Le.u64(segment, i), Le.u64(segment, i + Long.BYTES)));
                        }
                    }
                    default -> throw new CorruptionException("an inode in a catalog has a field of type " + type);
                }
                at += HEADER + length;
            }
        } catch (IndexOutOfBoundsException | IllegalArgumentException | ArithmeticException e) {
            throw new CorruptionException("an inode in a catalog is cut off or damaged: " + e.getMessage());
        }
        if (item == null) {
            throw new CorruptionException("an inode in a catalog has no item");
        }
        return new CatalogInode(item, xattrs, target, runs);
    }

    /** Reads only the item of an encoded inode, which is its first field. */
    public static InodeItem itemOf(byte[] bytes) throws CorruptionException {
        return InodeItem.read(MemorySegment.ofArray(bytes), HEADER, itemBytes(bytes));
    }

    private static int itemBytes(byte[] bytes) throws CorruptionException {
        int length = bytes.length < HEADER || bytes[0] != ITEM ? 0 : Le.i32(MemorySegment.ofArray(bytes), 1);
        if (!InodeItem.isSize(length) || length > bytes.length - HEADER) {
            throw new CorruptionException("an inode in a catalog does not begin with its item");
        }
        return length;
    }

    /** With the item of the latest format version, which holds all that earlier ones do. */
    public byte[] encode() {
        return encode(2);
    }

    /** Without attributes, target and runs. */
    public static CatalogInode of(InodeItem item) {
        return new CatalogInode(item, List.of(), null, null);
    }

    public CatalogInode withRuns(List<Run> other) {
        return new CatalogInode(item, xattrs, target, other);
    }

    public CatalogInode withItem(InodeItem other) {
        return new CatalogInode(other, xattrs, target, runs);
    }

    /** Of a regular file that gets other contents: the holes were those of the former ones. */
    public CatalogInode withoutHoles() {
        return new CatalogInode(item, xattrs, target, null);
    }

    public CatalogInode withXattrs(List<Xattr> others) {
        return new CatalogInode(item, others, target, runs);
    }
}

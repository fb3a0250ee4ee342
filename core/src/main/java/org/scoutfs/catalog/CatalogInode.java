package org.scoutfs.catalog;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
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
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        byte[] inode = new byte[InodeItem.sizeFor(formatVersion)];
        item.write(MemorySegment.ofArray(inode), 0, inode.length);
        put(out, ITEM, inode);
        for (Xattr xattr : xattrs) {
            byte[] field = new byte[1 + xattr.name.length + xattr.value.length];
            field[0] = (byte) xattr.name.length;
            System.arraycopy(xattr.name, 0, field, 1, xattr.name.length);
            System.arraycopy(xattr.value, 0, field, 1 + xattr.name.length, xattr.value.length);
            put(out, XATTR, field);
        }
        if (target != null) {
            put(out, TARGET, target);
        }
        if (runs != null) {
            long[] numbers = runs.stream()
                    .flatMapToLong(run -> LongStream.of(run.first, run.count))
                    .toArray();
            byte[] field = new byte[numbers.length * Long.BYTES];
            Le.putLongs(MemorySegment.ofArray(field), 0, numbers);
            put(out, RUNS, field);
        }
        return out.toByteArray();
    }

    private static void put(ByteArrayOutputStream out, int type, byte[] bytes) {
        byte[] header = new byte[HEADER];
        header[0] = (byte) type;
        Le.put32(MemorySegment.ofArray(header), 1, bytes.length);
        out.writeBytes(header);
        out.writeBytes(bytes);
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
                byte[] field = Le.bytes(all, at + HEADER, length);
                MemorySegment segment = MemorySegment.ofArray(field);
                switch (type) {
                    case ITEM -> item = InodeItem.read(segment, 0, length);
                    case XATTR -> {
                        int name = Le.u8(segment, 0);
                        xattrs.add(
                                new Xattr(Le.bytes(segment, 1, name), Le.bytes(segment, 1L + name, length - 1 - name)));
                    }
                    case TARGET -> target = field;
                    case RUNS -> {
                        runs = new ArrayList<>();
                        for (int i = 0; i < length; i += 2 * Long.BYTES) {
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

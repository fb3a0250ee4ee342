package org.scoutfs.bulk;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;

/**
 * Asks for files by their inode numbers, and for one extended attribute of theirs.
 *
 * <pre>
 * little-endian: length of the attribute's name u16 @0   name @2
 * for each file: ino u64 @0   version u64 @8   zero u16 @16
 * </pre>
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record FileRequest(byte[] attribute, List<Item> files) {
    private static final int ITEM_BYTES = 18;

    /**
     * One file.
     *
     * @param version of the contents that it must have to be released; 0 if it is only read
     */
    public record Item(long ino, long version) {
        /** For a file that is only read. */
        public Item(long ino) {
            this(ino, 0);
        }
    }

    public FileRequest {
        files = List.copyOf(files);
    }

    /** As bytes that live as long as an arena. */
    public MemorySegment write(Arena arena) {
        long at = Short.BYTES + (long) attribute.length;
        MemorySegment to = arena.allocate(at + (long) files.size() * ITEM_BYTES);
        Le.put16(to, 0, attribute.length);
        Le.putBytes(to, Short.BYTES, attribute);
        for (Item file : files) {
            Le.put64(to, at, file.ino);
            Le.put64(to, at + 8, file.version);
            at += ITEM_BYTES;
        }
        return to;
    }

    /** @throws FsException EINVAL if it is none */
    static FileRequest read(MemorySegment from) throws FsException {
        try {
            byte[] attribute = Le.bytes(from, Short.BYTES, Le.u16(from, 0));
            List<Item> files = new ArrayList<>();
            for (long at = Short.BYTES + (long) attribute.length; at < from.byteSize(); at += ITEM_BYTES) {
                MemorySegment item = from.asSlice(at, ITEM_BYTES);
                files.add(new Item(Le.u64(item, 0), Le.u64(item, 8)));
            }
            return new FileRequest(attribute, files);
        } catch (IndexOutOfBoundsException e) {
            throw new FsException(Errno.EINVAL, "a request for files is cut off", e);
        }
    }
}

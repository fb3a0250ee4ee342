package org.scoutfs.bulk;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.Le;

/**
 * One step through a tree, in a batch to the file system or from it.
 *
 * <pre>
 * off len field
 *   0   4 bytes of the whole entry
 *   4   1 kind
 *   5   1 1: its contents are complete
 *   6   2 bytes of the name
 *   8   4 bytes of extended attributes
 *  12   4 0, or an errno
 *  16  88 {@link FileStat}
 * 104     name, {@link Xattr}s, data
 * </pre>
 *
 * @param complete of a file: {@code data} is all that it has
 * @param errno of {@link Kind#FAILED}, else 0
 * @param data contents, the target of a symbolic link, or the path of the other name of a {@link Kind#LINK} from the
 *     directory that the caller has opened
 */
@SuppressWarnings("ArrayRecordComponent") // not compared
public record BulkEntry(
        Kind kind, boolean complete, int errno, byte[] name, FileStat stat, List<Xattr> xattrs, MemorySegment data) {
    public static final int HEADER = 16 + FileStat.SIZE;
    private static final byte[] NO_NAME = {};

    /** What is to be done, or was found. */
    public enum Kind {
        /** Into a directory, which is made if it is missing. */
        ENTER(0),
        LEAVE(1),
        /** A regular file with its contents. */
        FILE(2),
        /**
         * Contents of a regular file from {@link FileStat#size} on; it is made if it is missing, and gets its
         * attributes by {@link #SET} later.
         */
        DATA(3),
        /** Attributes of a directory or file that is there. */
        SET(4),
        SYMLINK(5),
        /** A device, fifo or socket. */
        SPECIAL(6),
        /** Another name for a file that is there. */
        LINK(7),
        /** Is the same there? Owner and permissions are put right if nothing else differs. */
        COMPARE(8),
        /** Anything but a directory. */
        REMOVE(9),
        /** Could not be read. */
        FAILED(10),
        /** A regular file with its contents, which gets its name when it is complete. EEXIST if the name is taken. */
        ADD(11),
        /**
         * Is this very file there, with one name and no other extended attributes? Its data is a data version u64, and
         * the SHA-256 of the contents, which is compared unless some of them are offline.
         */
        MATCH(12);

        private static final Kind[] ALL = values();

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        static Kind of(int number) throws FsException {
            if (number >= ALL.length || ALL[number].number != number) {
                throw new FsException(Errno.EINVAL);
            }
            return ALL[number];
        }
    }

    public static BulkEntry leave() {
        return of(Kind.LEAVE, NO_NAME);
    }

    public static BulkEntry enter(byte[] name) {
        return of(Kind.ENTER, name);
    }

    public static BulkEntry of(Kind kind, byte[] name) {
        return new BulkEntry(kind, false, 0, name, FileStat.NONE, List.of(), MemorySegment.NULL);
    }

    public static BulkEntry of(Kind kind, byte[] name, FileStat stat, List<Xattr> xattrs, MemorySegment data) {
        return new BulkEntry(kind, kind == Kind.FILE, 0, name, stat, xattrs, data);
    }

    static BulkEntry failed(byte[] name, Errno errno) {
        return new BulkEntry(Kind.FAILED, false, errno.number(), name, FileStat.NONE, List.of(), MemorySegment.NULL);
    }

    public long bytes() {
        return HEADER + name.length + xattrBytes() + data.byteSize();
    }

    private int xattrBytes() {
        int bytes = 0;
        for (Xattr xattr : xattrs) {
            bytes += xattr.bytes();
        }
        return bytes;
    }

    /** There must be room. @return where the next entry goes */
    public long write(MemorySegment to, long at) {
        int xattrBytes = xattrBytes();
        long bytes = HEADER + name.length + xattrBytes + data.byteSize();
        Le.put32(to, at, (int) bytes);
        Le.put8(to, at + 4, kind.number);
        Le.put8(to, at + 5, complete ? 1 : 0);
        Le.put16(to, at + 6, name.length);
        Le.put32(to, at + 8, xattrBytes);
        Le.put32(to, at + 12, errno);
        stat.write(to, at + 16);
        Le.putBytes(to, at + HEADER, name);
        long next = at + HEADER + name.length;
        for (Xattr xattr : xattrs) {
            next = xattr.write(to, next);
        }
        MemorySegment.copy(data, 0, to, next, data.byteSize());
        return at + bytes;
    }

    /** How many bytes the entry at this place has; EINVAL unless all of it is there. */
    public static int bytesAt(MemorySegment from, long at) throws FsException {
        long left = from.byteSize() - at;
        long bytes = left < HEADER ? 0 : Le.u32(from, at);
        if (bytes < HEADER || bytes > left || HEADER + Le.u16(from, at + 6) + Le.u32(from, at + 8) > bytes) {
            throw new FsException(Errno.EINVAL);
        }
        return (int) bytes;
    }

    /** The kind of the entry at this place. */
    public static Kind kindAt(MemorySegment from, long at) throws FsException {
        return Kind.of(Le.u8(from, at + 4));
    }

    /** The attributes of the entry at this place. */
    public static FileStat statAt(MemorySegment from, long at) {
        return FileStat.read(from, at + 16);
    }

    /** The entry at this place, of which all must be there. Its data stays where it is. */
    public static BulkEntry read(MemorySegment from, long at) throws FsException {
        int bytes = bytesAt(from, at);
        int name = Le.u16(from, at + 6);
        int xattrs = (int) Le.u32(from, at + 8);
        long data = at + HEADER + name + xattrs;
        return new BulkEntry(
                Kind.of(Le.u8(from, at + 4)),
                Le.u8(from, at + 5) != 0,
                Le.i32(from, at + 12),
                Le.bytes(from, at + HEADER, name),
                FileStat.read(from, at + 16),
                xattrs == 0 ? List.of() : Xattr.read(from.asSlice(at + HEADER + name, xattrs)),
                from.asSlice(data, at + bytes - data));
    }
}

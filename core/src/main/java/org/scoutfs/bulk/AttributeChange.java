package org.scoutfs.bulk;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;
import org.scoutfs.format.IndexMark;
import org.scoutfs.fs.Credentials;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.Vfs;

/**
 * Sets or removes an extended attribute of an inode.
 *
 * <pre>little-endian: ino u64   name (length u16, bytes)   1 to set or 0 to remove, u8   value (length u16, bytes)
 * </pre>
 *
 * @param value null to remove it, which is no error if it is missing
 */
public record AttributeChange(
        long ino, String name, @Nullable String value) {
    public static AttributeChange add(long ino, IndexMark mark) {
        return new AttributeChange(ino, mark.name(), "");
    }

    public static AttributeChange remove(long ino, IndexMark mark) {
        return remove(ino, mark.name());
    }

    public static AttributeChange remove(long ino, String name) {
        return new AttributeChange(ino, name, null);
    }

    public static byte[] encode(List<AttributeChange> changes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        changes.forEach(change -> change.write(out));
        return out.toByteArray();
    }

    void write(ByteArrayOutputStream out) {
        WireText.writeNumber(out, ino);
        WireText.write(out, name);
        out.write(value == null ? 0 : 1);
        WireText.write(out, value == null ? "" : value);
    }

    static AttributeChange read(ByteBuffer from) {
        long ino = from.getLong();
        String name = WireText.read(from);
        boolean sets = from.get() != 0;
        String value = WireText.read(from);
        return new AttributeChange(ino, name, sets ? value : null);
    }

    static List<AttributeChange> decode(MemorySegment in) throws FsException {
        ByteBuffer from = in.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
        List<AttributeChange> changes = new ArrayList<>();
        try {
            while (from.hasRemaining()) {
                changes.add(read(from));
            }
        } catch (BufferUnderflowException e) {
            throw new FsException(Errno.EINVAL, "a list of changes is cut off", e);
        }
        return changes;
    }

    /** Makes the change of an inode that is in use. */
    public void apply(Vfs vfs, Credentials who) throws FsException {
        try {
            if (value == null) {
                vfs.removexattr(who, ino, NameText.encode(name));
            } else {
                vfs.setxattr(who, ino, NameText.encode(name), NameText.encode(value), 0, false);
            }
        } catch (FsException e) {
            if (e.errno() != Errno.ENODATA) {
                throw e;
            }
        }
    }
}

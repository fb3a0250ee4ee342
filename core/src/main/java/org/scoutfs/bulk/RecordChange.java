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
import org.scoutfs.fs.Credentials;
import org.scoutfs.libc.NameText;
import org.scoutfs.vfs.Vfs;

/**
 * Sets an extended attribute, but only if it still has the value on which the caller has based its decision. So a
 * process that was suspended cannot undo what other processes have done meanwhile.
 *
 * <pre>
 * little-endian: ino u64   version u64   name   1 if there is a former value, else 0, u8   former value   value
 * each text is a length u16 and bytes
 * </pre>
 *
 * @param version the data version that the inode must have, or {@link #ANY_VERSION}
 * @param former the value that the attribute must have; null if it must not exist
 */
public record RecordChange(
        long ino, long version, String name, @Nullable String former, String value) {
    public static final long ANY_VERSION = -1;

    /** Creates a change that does not depend on the data version. */
    public RecordChange(long ino, String name, @Nullable String former, String value) {
        this(ino, ANY_VERSION, name, former, value);
    }

    public static byte[] encode(List<RecordChange> changes) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        changes.forEach(change -> change.write(out));
        return out.toByteArray();
    }

    void write(ByteArrayOutputStream out) {
        WireText.writeNumber(out, ino);
        WireText.writeNumber(out, version);
        WireText.write(out, name);
        out.write(former == null ? 0 : 1);
        WireText.write(out, former == null ? "" : former);
        WireText.write(out, value);
    }

    static RecordChange read(ByteBuffer from) {
        long ino = from.getLong();
        long version = from.getLong();
        String name = WireText.read(from);
        boolean exists = from.get() != 0;
        String former = WireText.read(from);
        return new RecordChange(ino, version, name, exists ? former : null, WireText.read(from));
    }

    static List<RecordChange> decode(MemorySegment in) throws FsException {
        ByteBuffer from = in.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
        List<RecordChange> changes = new ArrayList<>();
        try {
            while (from.hasRemaining()) {
                changes.add(read(from));
            }
        } catch (BufferUnderflowException e) {
            throw new FsException(Errno.EINVAL, "a list of records is cut off", e);
        }
        return changes;
    }

    /** Makes the change to an inode that is in use. Returns false if its data version or its attribute is another. */
    public boolean apply(Vfs vfs, Credentials who) throws FsException {
        return (version == ANY_VERSION || vfs.getVersions(ino).dataVersion() == version)
                && vfs.compareAndSetXattr(
                        who,
                        ino,
                        NameText.encode(name),
                        former == null ? null : NameText.encode(former),
                        NameText.encode(value));
    }
}

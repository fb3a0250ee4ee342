package org.scoutfs.bulk;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.scoutfs.error.Errno;
import org.scoutfs.error.FsException;

/**
 * The record of a new copy, with the marks that follow from it. One call sets both, so that they share a commit.
 *
 * <pre>
 * little-endian: {@link RecordChange}   1 if onlyIfBare, else 0, u8   number of marks u64   {@link AttributeChange}s
 * </pre>
 *
 * @param onlyIfBare whether the file must have none of the {@link FileFacts#attributes}, as a new file has. The caller
 *     then need not read the facts again
 * @param marks the changes to the same file that are made if it gets the record
 */
public record NewRecord(RecordChange change, boolean onlyIfBare, List<AttributeChange> marks) {
    private static final int USUAL_BYTES = 512;

    public NewRecord {
        marks = List.copyOf(marks);
        for (AttributeChange mark : marks) {
            if (mark.ino() != change.ino()) {
                throw new IllegalArgumentException("a mark of inode " + mark.ino() + " follows the record of another");
            }
        }
    }

    public long ino() {
        return change.ino();
    }

    public static byte[] encode(List<NewRecord> records) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(records.size() * USUAL_BYTES);
        for (NewRecord record : records) {
            record.change.write(out);
            out.write(record.onlyIfBare ? 1 : 0);
            WireText.writeNumber(out, record.marks.size());
            record.marks.forEach(mark -> mark.write(out));
        }
        return out.toByteArray();
    }

    static List<NewRecord> decode(MemorySegment in) throws FsException {
        ByteBuffer from = in.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
        List<NewRecord> records = new ArrayList<>();
        try {
            while (from.hasRemaining()) {
                RecordChange change = RecordChange.read(from);
                boolean onlyIfBare = from.get() != 0;
                List<AttributeChange> marks = new ArrayList<>();
                for (long left = from.getLong(); left != 0; left--) {
                    marks.add(AttributeChange.read(from));
                }
                records.add(new NewRecord(change, onlyIfBare, marks));
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new FsException(Errno.EINVAL, "a list of records is cut off or malformed", e);
        }
        return records;
    }
}
